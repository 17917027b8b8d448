namespace GitOpsOperator.EndToEnd.Tests.Etcd.Failures;

/// <summary>
/// Pauses or partitions a member temporarily, during each kind of change and in an idle cluster. The change must complete after the member
/// recovers, and no acknowledged write may be lost. The API server holds a step's write, so the fault always takes effect before the step
/// finishes. All of these tests are slow.
/// </summary>
public sealed class DisturbedChangeTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static IEnumerable<TheoryDataRow<string, string, bool>> Cases =>
        (
            from injectedFault in (string[])["stop", "partition"]
            from change in ChangeInProgress.All.Keys
            from leader in (bool[])[true, false]
            select new TheoryDataRow<string, string, bool>(injectedFault, change, leader)
        ).SampleCovering(row => (row.Data.Item1, row.Data.Item3), row => row.Data.Item2);

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Change_completes_after_a_disrupted_member_recovers(string injectedFault, string change, bool leader)
    {
        var how = ChangeInProgress.All[change];
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), Token);
        var before = await run.ResizeAsync(how.From, Token);
        await run.StartBusyWriterAsync(Token);

        // The fault never targets the member that the current step changes.
        var victim = how.Victim(before, leader);

        var commit = await how.DisturbAsync(run, before.Revision, () => run.FaultAsync(injectedFault, victim, Token), Token);
        var effective = EtcdRun.Now();
        await run.UntilAsync(
            $"{victim} does not answer",
            status => status.Members.Any(member => member.Name == victim && !member.Healthy),
            Token
        );
        await run.FaultAsync(injectedFault == "stop" ? "continue" : "heal", victim, Token);
        var healed = EtcdRun.Now();
        var after = await run.ConvergedAsync(commit, how.To, Token);
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"{injectedFault} of {victim} during {change}: in effect at {effective}, healed at {healed}, "
                + $"the change was over by {EtcdRun.Now()}"
        );

        await how.IsDoneAsync(run, after, Token);
        var account = await run.AccountAsync(Token);
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"acknowledged {account.History.Acknowledged}, unknown {account.History.Unknown}, longest pause "
                + $"{account.History.MaxPause()} ms"
        );
        Assert.Empty(account.History.Lost(account.Stored));
        Assert.True(account.History.InFlightBetween(effective, healed), "no write was in flight during the fault");
    }

    public static IEnumerable<TheoryDataRow<string, string>> Losses =>
        (
            from injectedFault in (string[])["kill", "wipe"]
            from change in ChangeInProgress.All.Keys
            select new TheoryDataRow<string, string>(injectedFault, change)
        ).SampleCovering(row => row.Data.Item1, row => row.Data.Item2);

    /// <summary>
    /// The <c>kill</c> fault terminates the leader, which then restarts. The <c>wipe</c> fault also deletes the data of its target, a
    /// follower, so the operator must replace that member.
    /// </summary>
    [Theory]
    [MemberData(nameof(Losses))]
    public async Task Change_completes_when_a_member_is_killed_or_loses_its_data(string injectedFault, string change)
    {
        var how = ChangeInProgress.All[change];
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), Token);
        var before = await run.ResizeAsync(how.From, Token);
        await run.StartBusyWriterAsync(Token);
        var victim = how.Victim(before, injectedFault == "kill");

        var effective = EtcdRun.Now();
        var commit = await how.DisturbAsync(run, before.Revision, () => run.FaultAsync(injectedFault, victim, Token), Token);
        if (injectedFault == "kill" && change == "idle")
        {
            await run.UntilRestartedAsync(victim, Token);
        }

        var after = await run.UntilAsync(
            $"{how.To} voters, {injectedFault} of {victim}",
            status =>
                status.Phase == "Converged"
                && status.Revision == commit
                && status.HealthyVoters == how.To
                && status.Members.Count == how.To
                && (injectedFault == "kill" || status.Members.All(member => member.Name != victim)),
            Token
        );

        await how.IsDoneAsync(run, after, Token);
        var account = await run.AccountAsync(Token);
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"{injectedFault} of {victim} during {change}: acknowledged {account.History.Acknowledged}, unknown "
                + $"{account.History.Unknown}, longest pause {account.History.MaxPause()} ms"
        );
        Assert.Empty(account.History.Lost(account.Stored));
        Assert.True(account.History.InFlightBetween(effective, EtcdRun.Now()), "no write was in flight when the member was lost");
    }
}
