namespace GitOpsOperator.Operator.Tests.Repositories;

/// <summary>Runs a complete operator that requires signed commits. The mirror's tests cover which signatures are accepted.</summary>
public sealed class SignedRepositoryTests
{
    [Fact]
    [Tier(Tier.Test)]
    public async Task Unsigned_commit_is_not_applied_and_is_named_in_the_error()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await world.StartOperatorAsync("operator", configure: configuration =>
            configuration.Repositories.Single().Verify = new() { Keys = world.Write("signers", "") }
        );
        var state = OperatorWorld.State(host);
        await OperatorWorld.UntilAsync(() => Task.FromResult(state.Repositories["platform"].IsPolled), "it was polled");

        var known = state.Repositories["platform"];

        Assert.Contains($"commit {world.Head[..12]}", known.Report.Error, StringComparison.Ordinal);
        Assert.Contains("signature is missing", known.Report.Error, StringComparison.Ordinal);
        Assert.Null(known.Applied);
        Assert.Empty(state.Clusters.All);
    }
}
