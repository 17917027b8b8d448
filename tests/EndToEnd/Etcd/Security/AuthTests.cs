namespace GitOpsOperator.EndToEnd.Tests.Etcd.Security;

/// <summary>Tests that etcd enforces the users and roles that are declared in Git.</summary>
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

        // A member's certificate does not belong to any etcd user.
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

        // The operator must add and promote members as its own etcd user.
        await run.ConvergedAsync(await run.CommitAsync(3, version, Token, Everybody), 3, Token);
        var account = await run.AccountAsync(Token);
        Assert.Empty(account.History.Lost(account.Stored));

        // The operator reverts manual changes to declared roles, and keeps the users and roles that an application creates.
        await run.EtcdctlAsync(["user", "add", "tenant:secret"], Token);
        await run.EtcdctlAsync(["role", "add", "tenant"], Token);
        await run.EtcdctlAsync(["role", "grant-permission", "tenant", "readwrite", "/tenant/", "--prefix=true"], Token);
        await run.EtcdctlAsync(["user", "grant-role", "tenant", "tenant"], Token);
        await run.EtcdctlAsync(["role", "grant-permission", "billing", "readwrite", "/", "--prefix=true"], Token);
        await UntilAsync(run, ["role", "get", "billing"], role => !role.Contains("[/, 0)", StringComparison.Ordinal));

        // Remove the user "client", which all applications without their own user share.
        await run.ConvergedAsync(await run.CommitAsync(3, version, Token, BillingAlone), 3, Token);
        Assert.NotEqual(0, await CodeAsync(run, "orders-client-tls", ["get", "/history/"]));
        Assert.Equal(0, await CodeAsync(run, "orders-user.billing", ["put", "/billing/a", "1"]));
        Assert.Equal(0, await CodeAsync(run, "orders-client-tls", ["--user=tenant:secret", "put", "/tenant/a", "1"]));
        Assert.Contains("tenant (tenant)", (await run.TryOperatorAsync(["diff", "etcd/orders"], Token)).Output, StringComparison.Ordinal);

        await run.ConvergedAsync(await run.CommitAsync(3, version, Token, Tls), 3, Token);
        Assert.Equal(0, await CodeAsync(run, "orders-client-tls", ["get", "/history/"]));
        Assert.Equal("", await run.SerialAsync("orders-user.billing", Token));

        // If the manifest has no auth section, the operator leaves manually enabled authentication unchanged. Resizing must still work.
        await run.EtcdctlAsync(["auth", "enable"], Token);
        await run.ConvergedAsync(await run.CommitAsync(1, version, Token, Tls), 1, Token);
        Assert.NotEqual(0, await CodeAsync(run, "orders-client-tls", ["get", "/history/"]));
    }

    /// <summary>
    /// The operator cannot rely on its record here. The record does not describe the users in another cluster's snapshot, and a rebuilt
    /// record lacks the previous auth state.
    /// </summary>
    [Fact]
    public async Task Auth_is_disabled_without_users_in_Git_even_after_a_restore_or_record_loss()
    {
        var version = Binaries.Etcd(Binaries.Newest);
        await using var run = await EtcdRun.StartAsync(version, Token);
        await run.ConvergedAsync(await run.CommitAsync(1, version, Token, Everybody), 1, Token);
        await run.TakeCertificatesAsync(Token);
        await run.EtcdctlAsync(["put", "/shared", "with users"], Token);
        await run.SnapshotAsync("etcd/orders", Token);

        // The copy has no TLS, so clients cannot authenticate as a user. Authentication could not be disabled after the copy has started.
        Assert.Equal("with users", await run.CopyAsync("open", "{file: snapshot-1.db, claim: orders-snapshots}", "/shared", Token));

        var anew = run.UntilHeardAsync(["rebuilding the missing record"], Token);
        await run.KubectlAsync(["delete", "configmap", "orders-record"], Token);
        await anew;
        Assert.NotEqual(0, await CodeAsync(run, "orders-tls-0", ["get", "/shared"]));
        await run.ConvergedAsync(await run.CommitAsync(1, version, Token, Tls), 1, Token);
        Assert.Equal(0, await CodeAsync(run, "orders-tls-0", ["get", "/shared"]));
    }

    /// <summary>Runs etcdctl with the certificate from a Secret, and returns the exit code.</summary>
    private static async Task<int> CodeAsync(EtcdRun run, string secret, string[] arguments) =>
        (await run.EtcdctlWithAsync(secret, arguments, Token)).ExitCode;

    private static async Task UntilAsync(EtcdRun run, string[] query, Predicate<string> holds)
    {
        while (!holds(await run.EtcdctlAsync(query, Token)))
        {
            await Task.Delay(TimeSpan.FromSeconds(1), Token);
        }
    }
}
