namespace GitOpsOperator.EndToEnd.Tests.Etcd.Lifecycle;

/// <summary>Upgrades real etcd members while a client writes to them.</summary>
public sealed partial class UpgradeTests
{
    /// <summary>
    /// The longest allowed pause in writes. It equals two default election timeouts, the time that etcd may need to replace a lost leader.
    /// An upgrade loses no leader, but clients must reconnect to another member and the machine may be busy.
    /// </summary>
    private const long MaxPauseMilliseconds = 2 * 1000;

    [Theory]
    [InlineData(Binaries.Old, Binaries.Newer, 1)]
    [InlineData(Binaries.Old, Binaries.Newer, 3)]
    [InlineData(Binaries.Newer, Binaries.Newest, 1)]
    [InlineData(Binaries.Newer, Binaries.Newest, 3)]
    [InlineData(Binaries.Old, Binaries.Newer, 5)]
    [InlineData(Binaries.Newer, Binaries.Newest, 5)]
    public async Task Upgrade_restarts_each_member_as_a_follower_and_loses_no_acknowledged_write(string from, string to, int size)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var old = Binaries.Etcd(from);
        var @new = Binaries.Etcd(to);
        await using var run = await EtcdRun.StartAsync(old, cancellationToken);
        var before = await run.ResizeAsync(size, cancellationToken);
        await run.StartBusyWriterAsync(cancellationToken);
        var names = before.Members.Select(member => member.Name).Order().ToArray();
        Assert.Equal(
            size switch
            {
                1 => [1],
                3 => [1, 1, 1],
                _ => [1, 2, 2],
            },
            await run.MembersByNodeAsync(names, cancellationToken)
        );
        var listed = await run.MembersAsync(cancellationToken);
        Assert.All(await run.VersionsAsync(names, cancellationToken), version => Assert.Equal(old, version));

        var after = await run.ConvergedAsync(await run.CommitAsync(size, @new, cancellationToken), size, cancellationToken);

        Assert.All(await run.VersionsAsync(names, cancellationToken), version => Assert.Equal(@new, version));
        Assert.Equal(listed, await run.MembersAsync(cancellationToken));
        Assert.Equal(names, after.Members.Select(member => member.Name).Order());
        var message = Assert.Single(after.Conditions, condition => condition.Type == "SnapshotKept").Message;
        Assert.Matches($"etcd {Regex.Escape(@new)} was ready after [0-9]+ s and reported [0-9]+ keys? at revision [0-9]+$", message);
        var kept = message.Split(' ')[0];
        Assert.True(await run.RevisionOfSnapshotAsync(kept, old, cancellationToken) > 1, "the snapshot holds nothing");
        Assert.Equal(names, Restarts(run).Order());
        await run.WritesAsync(size == 1 ? 20 : 200, cancellationToken);
        var account = await run.AccountAsync(cancellationToken);
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"acknowledged {account.History.Acknowledged}, unknown {account.History.Unknown}, {old} to {@new}, size {size}: "
                + $"longest pause {account.History.MaxPause()} ms"
        );
        Assert.Empty(account.History.Lost(account.Stored));
        if (size >= 3)
        {
            // Each member's log must show that it stopped as a follower. Counting transfers or checking the initial leader would be
            // unreliable, because a busy machine can trigger additional elections.
            foreach (var name in names)
            {
                Assert.Single(StoppedAsFollower().Matches(await run.LogAsync(name, cancellationToken)));
            }

            Assert.True(
                account.History.MaxPause() <= MaxPauseMilliseconds,
                $"no write was acknowledged for {account.History.MaxPause()} ms"
            );
        }
    }

    /// <summary>The members in the order in which the operator restarted them.</summary>
    private static IEnumerable<string> Restarts(EtcdRun run) =>
        run.Lines.Select(line => Restart().Match(line)).Where(match => match.Success).Select(match => match.Groups[1].Value).Distinct();

    [GeneratedRegex("restart (orders-[0-9]+) with [0-9.]+(?!.*not complete yet)")]
    private static partial Regex Restart();

    /// <summary>Matches the line that etcd logs when a follower shuts down. A leader tries to transfer leadership instead.</summary>
    [GeneratedRegex("skipped leadership transfer; local server is not leader")]
    private static partial Regex StoppedAsFollower();
}
