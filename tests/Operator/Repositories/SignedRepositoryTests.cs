using GitOpsOperator.Operator.Tests.Running;

namespace GitOpsOperator.Operator.Tests.Repositories;

/// <summary>What becomes of a whole operator where its configuration asks for signatures; which count is tried with the mirror.</summary>
public sealed class SignedRepositoryTests
{
    [Fact]
    [Tier(Tier.Test)]
    public async Task Nothing_is_made_of_a_commit_that_is_not_signed_and_the_error_names_it()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await world.StartOperatorAsync(
            "operator",
            configure: configuration => configuration.Repositories.Single().Verify = new() { Keys = world.Write("signers", "") }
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
