namespace GitOpsOperator.EndToEnd.Tests;

/// <summary>Who may read and write what, by etcd's own authentication, as git says.</summary>
public sealed class AuthTests
{
    private const string Tls = "  tls: {}";

    private const string Everybody = """
          tls: {}
          auth:
            users:
              - {name: client, roles: [root]}
              - {name: billing, roles: [billing]}
            roles:
              - {name: billing, permissions: [{prefix: /billing/}, {key: /shared, type: Read}]}
        """;

    private const string BillingAlone = """
          tls: {}
          auth:
            users: [{name: billing, roles: [billing]}]
            roles: [{name: billing, permissions: [{prefix: /billing/}]}]
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Users_and_roles_from_Git_are_enforced_without_losing_writes()
    {
        var version = Binaries.Etcd(Binaries.Newest);
        await using var run = await EtcdRun.StartAsync(version, Token);
        await run.ConvergedAsync(await run.CommitAsync(1, version, Token, Tls), 1, Token);
        await run.TakeCertificatesAsync(Token);
        await run.StartWriterAsync(Token);
        var sees = await run.CommitAsync(1, version, Token, BillingAlone);
        await run.UntilAsync(
            "clients not to be cut off",
            status => status.Revision == sees && status.Blocked?.Rule == "clients-cut-off",
            Token
        );

        await run.ConvergedAsync(await run.CommitAsync(1, version, Token, Everybody), 1, Token);
        Assert.Equal(0, await CodeAsync(run, "orders-user.billing", ["put", "/billing/a", "1"]));
        Assert.Equal(0, await CodeAsync(run, "orders-user.billing", ["get", "/shared"]));
        Assert.NotEqual(0, await CodeAsync(run, "orders-user.billing", ["put", "/shared", "1"]));
        Assert.NotEqual(0, await CodeAsync(run, "orders-user.billing", ["get", "/history/"]));

        // A member's own certificate is nobody's.
        Assert.NotEqual(0, await CodeAsync(run, "orders-tls-0", ["get", "/billing/a"]));

        var account = await run.AccountAsync(Token);
        Assert.Empty(account.History.Lost(account.Stored));
    }

    [Fact]
    public async Task Operator_resizes_with_auth_enabled_and_keeps_users_in_sync_with_Git()
    {
        var version = Binaries.Etcd(Binaries.Newest);
        await using var run = await EtcdRun.StartAsync(version, Token);
        await run.ConvergedAsync(await run.CommitAsync(1, version, Token, Everybody), 1, Token);
        await run.TakeCertificatesAsync(Token);
        await run.StartWriterAsync(Token);

        // Members are added, and promoted, by the user that this operator has.
        await run.ConvergedAsync(await run.CommitAsync(3, version, Token, Everybody), 3, Token);
        var account = await run.AccountAsync(Token);
        Assert.Empty(account.History.Lost(account.Stored));

        // What somebody changes by hand is changed back.
        await run.EtcdctlAsync(["user", "add", "mallory", "--no-password"], Token);
        await run.EtcdctlAsync(["role", "grant-permission", "billing", "readwrite", "/", "--prefix=true"], Token);
        await UntilAsync(run, ["user", "list"], users => !users.Contains("mallory", StringComparison.Ordinal));
        await UntilAsync(run, ["role", "get", "billing"], role => !role.Contains("[/, 0)", StringComparison.Ordinal));

        // The last of those without a user of their own is gone.
        await run.ConvergedAsync(await run.CommitAsync(3, version, Token, BillingAlone), 3, Token);
        Assert.NotEqual(0, await CodeAsync(run, "orders-client-tls", ["get", "/history/"]));
        Assert.Equal(0, await CodeAsync(run, "orders-user.billing", ["put", "/billing/a", "1"]));

        await run.ConvergedAsync(await run.CommitAsync(3, version, Token, Tls), 3, Token);
        Assert.Equal(0, await CodeAsync(run, "orders-client-tls", ["get", "/history/"]));
        Assert.Equal("", await run.SerialAsync("orders-user.billing", Token));

        // Where git says nothing of it, it is somebody's own affair, and members still change.
        await run.EtcdctlAsync(["auth", "enable"], Token);
        await run.ConvergedAsync(await run.CommitAsync(1, version, Token, Tls), 1, Token);
        Assert.NotEqual(0, await CodeAsync(run, "orders-client-tls", ["get", "/history/"]));
    }

    /// <summary>The operator's record says neither what a snapshot of another cluster holds, nor what stood in one that is gone.</summary>
    [Fact]
    public async Task Auth_is_disabled_without_users_in_Git_even_after_a_restore_or_record_loss()
    {
        var version = Binaries.Etcd(Binaries.Newest);
        await using var run = await EtcdRun.StartAsync(version, Token);
        await run.ConvergedAsync(await run.CommitAsync(1, version, Token, Everybody), 1, Token);
        await run.TakeCertificatesAsync(Token);
        await run.EtcdctlAsync(["put", "/shared", "with users"], Token);
        await run.SnapshotAsync("etcd/orders", Token);

        // In plain text nobody is a user, so nobody could switch authentication off.
        Assert.Equal("with users", await run.CopyAsync("open", "{file: snapshot-1.db, claim: orders-snapshots}", "/shared", Token));

        var anew = run.UntilHeardAsync(["rebuilding the missing record"], Token);
        await run.KubectlAsync(["delete", "configmap", "orders-record"], Token);
        await anew;
        Assert.NotEqual(0, await CodeAsync(run, "orders-tls-0", ["get", "/shared"]));
        await run.ConvergedAsync(await run.CommitAsync(1, version, Token, Tls), 1, Token);
        Assert.Equal(0, await CodeAsync(run, "orders-tls-0", ["get", "/shared"]));
    }

    /// <summary>What etcdctl returns to whoever connects with a Secret.</summary>
    private static async Task<int> CodeAsync(EtcdRun run, string secret, string[] arguments) =>
        (await run.EtcdctlWithAsync(secret, arguments, Token)).ExitCode;

    private static async Task UntilAsync(EtcdRun run, string[] question, Predicate<string> holds)
    {
        while (!holds(await run.EtcdctlAsync(question, Token)))
        {
            await Task.Delay(TimeSpan.FromSeconds(1), Token);
        }
    }
}
