namespace GitOpsOperator.EndToEnd.Tests.Etcd.Failures;

/// <summary>
/// Tests changes that prevent etcd from starting. Such a change must reach at most one member, and reverting it in Git must repair the
/// cluster.
/// </summary>
public sealed class FailedUpgradeTests
{
    /// <summary>A version whose image contains a different etcd release.</summary>
    private const string Mislabelled = "3.5.98";

    /// <summary>A version that has no image.</summary>
    private const string NowhereToBeFound = "3.5.97";

    private static string Good => Binaries.Etcd(Binaries.Newer);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>The operator tests a new version on a copy of the data before it changes any member.</summary>
    [Theory]
    [InlineData(1, Mislabelled, "another-version-answers", "contains etcd 3.4.")]
    [InlineData(3, NowhereToBeFound, "version-does-not-start", "3.5.97")]
    public Task Version_that_fails_to_start_is_rolled_out_to_no_member(int size, string version, string rule, string reason) =>
        StopsAsync(size, version, "", rule, reason, reached: 0);

    /// <summary>The operator cannot detect an invalid flag until a member restarts with it.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public Task Invalid_flag_stops_the_rollout_at_the_first_member(int size) =>
        StopsAsync(size, Good, "  options: {extraFlags: {cipher-suites: NONE}}", "update-failed", "cipher suite", reached: 1);

    private static async Task StopsAsync(int size, string version, string further, string rule, string reason, int reached)
    {
        var folder = Directory.CreateTempSubdirectory("mislabelled-").FullName;
        try
        {
            await using var run = await EtcdRun.StartAsync(
                Good,
                Token,
                binaries: Binaries.Mislabelled(folder, Mislabelled, Binaries.Etcd(Binaries.Old))
            );
            var names = (await run.ResizeAsync(size, Token)).Members.Select(member => member.Name).Order().ToArray();
            await run.StartWriterAsync(Token);
            var listed = await run.MembersAsync(Token);
            var before = await run.IdentitiesAsync(Token);

            await run.CommitAsync(size, version, Token, further);
            var stopped = await run.UntilAsync("a change that has stopped", status => status.Blocked?.Rule == rule, Token);

            Assert.Contains(reason, stopped.Blocked!.Reason, StringComparison.Ordinal);
            var after = await run.IdentitiesAsync(Token);
            Assert.Equal(
                reached,
                names.Count(name => before.Except(after).Any(item => item.StartsWith($"Pod/{name}-0=", StringComparison.Ordinal)))
            );
            if (size > reached)
            {
                // This linearizable read proves that the remaining members still have quorum.
                await run.EtcdctlAsync(["get", "anything"], Token);
            }

            await run.ConvergedAsync(await run.CommitAsync(size, Good, Token), size, Token);

            Assert.All(await run.VersionsAsync(names, Token), runs => Assert.Equal(Good, runs));
            Assert.Equal(listed, await run.MembersAsync(Token));
            var account = await run.AccountAsync(Token);
            TestContext.Current.TestOutputHelper?.WriteLine(
                $"acknowledged {account.History.Acknowledged}, unknown {account.History.Unknown}, {Good} to {version} and back, "
                    + $"size {size}: longest pause {account.History.MaxPause()} ms; {stopped.Blocked.Reason}"
            );
            Assert.Empty(account.History.Lost(account.Stored));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
