using GitOpsOperator.EndToEnd.Tests.Etcd;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.TestKit.GitHub;

namespace GitOpsOperator.EndToEnd.Tests.Operations;

/// <summary>
/// Follows a pull request from its creation to the reported result, with a real operator process, Git and etcd. A fake GitHub server
/// validates requests against GitHub's published API description.
/// </summary>
public sealed class PullRequestTests
{
    private const int Grow = 7;
    private const int Nothing = 8;

    [GitHubFact]
    public async Task Resize_is_reviewed_merged_applied_and_reported_in_one_comment()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var forge = await FakeGitHub.StartAsync();
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), cancellationToken, forge: forge);
        await run.ResizeAsync(3, cancellationToken);

        var grow = await run.ProposeSizeAsync(Grow, 5, cancellationToken);
        forge.Open(Grow, grow);
        var nothing = await run.ProposeSizeAsync(Nothing, 0, cancellationToken);
        forge.Open(Nothing, nothing);

        await CommentAsync(forge, Grow, "add member orders-3 as a learner", cancellationToken);
        await CommentAsync(forge, Nothing, "clusters/orders.yaml:6", cancellationToken);
        await EventuallyAsync(
            "both statuses",
            () => forge.Statuses.Select(status => status.Commit).Intersect([grow, nothing]).Count() == 2,
            () => string.Join('\n', forge.Requests),
            cancellationToken
        );
        Assert.Equal("success", forge.Statuses.Last(status => status.Commit == grow).State);
        Assert.Equal("failure", forge.Statuses.Last(status => status.Commit == nothing).State);

        var merge = await run.MergeAsync(Grow, cancellationToken);
        forge.Merge(Grow, merge);
        await CommentAsync(forge, Grow, "In progress", cancellationToken);
        await run.ConvergedAsync(grow, 5, cancellationToken);
        await CommentAsync(forge, Grow, "**Done:", cancellationToken);

        Assert.Single(forge.CommentsBy(FakeGitHub.Login, Grow));
        Assert.Single(forge.CommentsBy(FakeGitHub.Login, Nothing));
        Assert.Equal(5, (await run.MembersAsync(cancellationToken)).Count(member => member is { Started: true, IsLearner: false }));
        Assert.Empty(forge.Faults);
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"{forge.Requests.Count} requests, "
                + $"{forge.Requests.Count(request => request.EndsWith(" 304", StringComparison.Ordinal))} of them unchanged"
        );
        await run.KeptItsPlansAsync(cancellationToken);
    }

    /// <summary>
    /// A member loses its data while GitHub is unavailable, so the pull request is merged with an outdated plan. The test holds two writes.
    /// The first hold makes the operator read the merge before it replaces the member. The second hold lets the test kill the operator
    /// during the replacement.
    /// </summary>
    [GitHubFact]
    public async Task Change_worse_than_reviewed_is_held_until_repair_even_across_an_operator_restart()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var forge = await FakeGitHub.StartAsync();
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), cancellationToken, forge: forge);
        await run.ResizeAsync(3, cancellationToken);
        await run.StartBusyWriterAsync(cancellationToken);
        forge.Open(Grow, await run.ProposeSizeAsync(Grow, 5, cancellationToken));
        await CommentAsync(forge, Grow, "add member orders-3 as a learner", cancellationToken);

        forge.Before = _ => new(503, """{"message":"away"}""", new() { ["Retry-After"] = "1" });
        using var replacing = await run.HoldAsync(HoldPoint.Before, "configmaps/orders-record", cancellationToken);
        await run.WipeAsync("orders-1", cancellationToken);
        await replacing.UntilHeldAsync(cancellationToken);
        var merge = await run.MergeAsync(Grow, cancellationToken);
        forge.Merge(Grow, merge);
        await EventuallyAsync(
            "the merge read",
            () => run.Lines.Any(line => line.Contains($"revision {merge}", StringComparison.Ordinal)),
            () => string.Join('\n', run.Lines),
            cancellationToken
        );

        using var starting = await run.HoldAsync(HoldPoint.Before, "statefulsets/orders-3", cancellationToken);
        replacing.Dispose();
        await starting.UntilHeldAsync(cancellationToken);
        forge.Before = _ => null;
        await CommentAsync(forge, Grow, "riskier since the review [worse-than-reviewed]", cancellationToken);
        var record = await run.KubectlAsync(
            ["get", "configmap", "orders-record", "-o", @"jsonpath={.data.record\.json}"],
            cancellationToken
        );
        using (var json = JsonDocument.Parse(record))
        {
            var held = json.RootElement.GetProperty("Record");
            Assert.Equal(3, held.GetProperty("Accepted").GetProperty("Spec").GetProperty("Size").GetInt32());
            Assert.Equal(5, held.GetProperty("Held").GetProperty("Spec").GetProperty("Size").GetInt32());
        }

        await run.KillOperatorAsync();
        starting.Dispose();
        run.StartOperator();
        await run.UntilAsync(
            "five members, one of them in place of the lost",
            status => status is { Phase: "Converged", HealthyVoters: 5, Blocked: null },
            cancellationToken
        );
        await CommentAsync(forge, Grow, "**Done:", cancellationToken);

        Assert.Empty(forge.Faults);
        await run.WritesAsync(200, cancellationToken);
        var account = await run.AccountAsync(cancellationToken);
        Assert.Empty(account.History.Lost(account.Stored));
    }

    /// <summary>Waits until any version of the operator's comment on a pull request contains the given text.</summary>
    private static Task CommentAsync(FakeGitHub forge, int number, string words, CancellationToken cancellationToken)
    {
        return EventuallyAsync(
            $"a comment on #{number} with '{words}'",
            () => Text().Contains(words, StringComparison.Ordinal),
            () => $"{Text()}\n{string.Join('\n', forge.Requests.TakeLast(20))}\n{string.Join('\n', forge.Faults)}",
            cancellationToken
        );

        string Text() => string.Join('\n', forge.Written.Where(comment => comment.Number == number).Select(comment => comment.Body));
    }

    private static Task EventuallyAsync(string expected, Func<bool> holds, Func<string> seen, CancellationToken cancellationToken) =>
        Eventually.TrueAsync(holds, () => $"There is not {expected}:\n{seen()}", cancellationToken);
}
