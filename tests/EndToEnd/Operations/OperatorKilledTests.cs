using GitOpsOperator.EndToEnd.Tests.Etcd;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.EndToEnd.Tests.Operations;

/// <summary>
/// Kills the operator with SIGKILL while it waits for the response to a specific write, so that the crash occurs exactly between two steps.
/// Each test first queries etcd and Kubernetes to confirm that the previous step has taken effect and the next step has not.
/// </summary>
public sealed partial class OperatorKilledTests
{
    private const string Record = "configmaps/orders-record";
    private const string Boot = "configmaps/orders-3-boot";
    private const string StatefulSet = "statefulsets/orders-3";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public Task Crash_after_recording_the_join_intent_still_adds_exactly_two_members() =>
        KilledAsync(
            async (run, commit) =>
            {
                // The operator first writes the record to accept the commit. Skip writes until the record contains the join intent.
                while (true)
                {
                    using var hold = await run.HoldAsync(HoldPoint.After, Record, Token);
                    await commit();
                    await hold.UntilHeldAsync(Token);
                    using var record = JsonDocument.Parse(
                        await run.KubectlAsync(["get", "configmap", "orders-record", "-o", @"jsonpath={.data.record\.json}"], Token)
                    );
                    var intent = record.RootElement.GetProperty("Record").GetProperty("Intent");
                    if (intent.ValueKind == JsonValueKind.Object)
                    {
                        Assert.Equal(3, intent.GetProperty("Index").GetInt32());
                        Assert.Equal(3, (await run.MembersAsync(Token)).Count);
                        await run.KillOperatorAsync();
                        return intent.GetRawText().ReplaceLineEndings(" ");
                    }
                }
            }
        );

    [Fact]
    public Task Crash_after_adding_a_learner_still_adds_exactly_two_members() =>
        KilledAsync(
            async (run, commit) =>
            {
                using var hold = await run.HoldAsync(HoldPoint.Before, Boot, Token);
                await commit();
                await hold.UntilHeldAsync(Token);
                var added = Assert.Single(await run.MembersAsync(Token), member => member.IsLearner);
                Assert.False(added.Started);
                Assert.DoesNotContain(
                    "orders-3",
                    await run.KubectlAsync(["get", "statefulsets", "-o", "name"], Token),
                    StringComparison.Ordinal
                );
                await run.KillOperatorAsync();
                return added.ToString();
            }
        );

    [Fact]
    public Task Crash_after_creating_the_StatefulSet_still_adds_exactly_two_members() =>
        KilledAsync(
            async (run, commit) =>
            {
                using var hold = await run.HoldAsync(HoldPoint.After, StatefulSet, Token);
                await commit();
                await hold.UntilHeldAsync(Token);
                var created = await run.KubectlAsync(
                    ["get", "statefulset", "orders-3", "-o", "jsonpath={.metadata.name} of generation {.metadata.generation}"],
                    Token
                );
                Assert.Single(await run.MembersAsync(Token), member => member.IsLearner);
                await run.KillOperatorAsync();
                return created;
            }
        );

    [Fact]
    public Task Crash_before_promoting_a_learner_still_adds_exactly_two_members() =>
        KilledAsync(
            async (run, commit) =>
            {
                using var hold = await run.HoldAsync(HoldPoint.After, Boot, Token);
                await commit();
                await hold.UntilHeldAsync(Token);

                // Sealing is the next write to this ConfigMap and the last write before the promotion. The learner catches up while that
                // write is held.
                using var seal = await run.HoldAsync(HoldPoint.After, Boot, Token);
                hold.Dispose();
                await seal.UntilHeldAsync(Token);
                await run.UntilCaughtUpAsync("orders-3", Token);
                var learner = Assert.Single(await run.MembersAsync(Token), member => member.IsLearner);
                Assert.True(learner.Started);
                await run.KillOperatorAsync();
                return $"{learner}, caught up";
            }
        );

    private static async Task KilledAsync(Func<EtcdRun, Func<Task>, Task<string>> killAsync)
    {
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), Token);
        await run.ResizeAsync(3, Token);
        await run.StartBusyWriterAsync(Token);
        var before = await AddsAsync(run, 3);

        string? commit = null;
        var at = await killAsync(run, async () => commit ??= await run.CommitSizeAsync(5, Token));
        TestContext.Current.TestOutputHelper?.WriteLine($"killed at: {at}");
        run.StartOperator();
        var status = await run.ConvergedAsync(commit!, 5, Token);

        Assert.Equal(["orders-0", "orders-1", "orders-2", "orders-3", "orders-4"], status.Members.Select(member => member.Name).Order());
        Assert.Equal(2, await AddsAsync(run, 5) - before);
        await run.WritesAsync(200, Token);
        var account = await run.AccountAsync(Token);
        Assert.Empty(account.History.Lost(account.Stored));
    }

    /// <summary>
    /// Counts all learners that were ever added. Only the member that received a request logs it, so the method reads every member's log.
    /// </summary>
    private static async Task<int> AddsAsync(EtcdRun run, int size)
    {
        var logs = await Task.WhenAll(Enumerable.Range(0, size).Select(index => run.LogAsync($"orders-{index}", Token)));
        return logs.Sum(log => AddedLearner().Count(log));
    }

    [GeneratedRegex("\"raft-conf-change\":\"ConfChangeAddLearnerNode\"")]
    private static partial Regex AddedLearner();
}
