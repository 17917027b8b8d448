namespace GitOpsOperator.EndToEnd.Tests.Etcd.Failures;

/// <summary>
/// Tests three voters in which each voter cannot open a connection to the next one. Raft keeps working over the connections in the opposite
/// direction. All voters are therefore healthy, but each one rejects requests to add a member.
/// </summary>
public sealed partial class DisconnectedVotersTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Restart_of_one_disconnected_voter_lets_the_cluster_grow()
    {
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), Token);
        var before = await run.ResizeAsync(3, Token);
        string[] voters = [.. before.Members.Select(member => member.Name)];

        // The operator would replace a voter that needs more than the grace period to find its leader during this setup.
        await run.KillOperatorAsync();
        foreach (var (at, voter) in voters.Index())
        {
            await run.PartitionAsync(voter, $"{await run.AddressAsync(voters[(at + 1) % voters.Length], Token)}:2380", Token);
        }

        // Established connections survive the partition. Restart each voter to force it to reconnect.
        foreach (var voter in voters)
        {
            await run.KillAsync(voter, Token);
            await run.UntilRestartedAsync(voter, Token);
            await Eventually.SucceedsAsync(() => LacksOneAsync(run, voter), () => voter, Token);
        }

        run.StartOperator();

        // Start the writer after the restarts. Writes that are forwarded to a restarted leader can block its only incoming connections,
        // so that it never receives a heartbeat from the new leader.
        await run.StartWriterAsync(Token);
        var pods = await PodsAsync(run);
        var growing = EtcdRun.Now();
        var commit = await run.CommitSizeAsync(5, Token);
        var blockedStatus = await run.UntilAsync(
            "why no member is taken",
            status => status.CurrentStep?.Contains("voting members to reconnect", StringComparison.Ordinal) is true,
            Token
        );
        TestContext.Current.TestOutputHelper?.WriteLine(blockedStatus.CurrentStep!);
        Assert.Contains("orders-0 has no connection to orders-1", blockedStatus.CurrentStep, StringComparison.Ordinal);

        await run.ConvergedAsync(commit, 5, Token);
        Assert.Equal(2, (await PodsAsync(run)).Intersect(pods).Count());
        var account = await run.AccountAsync(Token);
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"grown after {(EtcdRun.Now() - growing) / 1000} s; acknowledged {account.History.Acknowledged}, unknown "
                + $"{account.History.Unknown}, longest pause {account.History.MaxPause()} ms"
        );
        Assert.Empty(account.History.Lost(account.Stored));
    }

    private static async Task LacksOneAsync(EtcdRun run, string voter)
    {
        var metrics = (await run.MetricsAsync([voter], Token)).GetValueOrDefault(voter, "");
        Assert.Contains("etcd_server_has_leader 1", metrics, StringComparison.Ordinal);
        Assert.Single(Inactive().Matches(metrics));
    }

    private static async Task<IEnumerable<string>> PodsAsync(EtcdRun run) =>
        (await run.IdentitiesAsync(Token)).Where(identity => identity.StartsWith("Pod/", StringComparison.Ordinal));

    [GeneratedRegex(@"^etcd_network_active_peers\{[^}]*\} 0", RegexOptions.Multiline)]
    private static partial Regex Inactive();
}
