namespace GitOpsOperator.EndToEnd.Tests.Etcd.Failures;

/// <summary>Kills the operator at every write of each change (<see cref="CrashAtEveryWrite"/>).</summary>
[Tier(Tier.Nightly)]
public sealed class CrashAtBoundariesTests
{
    private const string Replace = "replace";
    private const string Encrypt = "encrypt";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static TheoryData<string> Changes => ["grow", "shrink", "upgrade", Replace, Encrypt];

    [Theory]
    [MemberData(nameof(Changes))]
    public async Task Change_completes_after_a_crash_at_any_write(string change)
    {
        var how = change is Replace or Encrypt ? ChangeInProgress.All["idle"] : ChangeInProgress.All[change];
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), Token);
        var before = await run.ResizeAsync(how.From, Token);
        await run.StartWriterAsync(Token);

        using var walk = await run.WalkAsync(Token);
        var commit =
            change == Replace
                ? before.Revision
                : await run.CommitAsync(
                    how.To,
                    Binaries.Etcd(how.Upgrades ? Binaries.Newest : Binaries.Newer),
                    Token,
                    change == Encrypt ? "  tls: {client: {mode: Allowed}}" : ""
                );
        if (change == Replace)
        {
            await run.WipeAsync("orders-1", Token);
        }

        var after = await walk.UntilAsync(
            token =>
                run.UntilAsync(
                    $"the end of {change}",
                    status =>
                        status.Phase == "Converged"
                        && status.Revision == commit
                        && status.HealthyVoters == how.To
                        && status.Members.Count == how.To
                        && (change != Replace || status.Members.All(member => member.Name != "orders-1")),
                    token
                ),
            Token
        );
        await how.IsDoneAsync(run, after, Token);
        if (change == Encrypt)
        {
            Assert.All(await run.AddressesAsync(Token), address => Assert.StartsWith("https://", address, StringComparison.Ordinal));
        }

        var account = await run.AccountAsync(Token);
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"acknowledged {account.History.Acknowledged}, unknown {account.History.Unknown}, longest pause "
                + $"{account.History.MaxPause()} ms"
        );
        Assert.Empty(account.History.Lost(account.Stored));
    }
}
