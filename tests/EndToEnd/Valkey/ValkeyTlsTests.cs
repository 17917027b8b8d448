using GitOpsOperator.Reconcile.Members.Certificates;

namespace GitOpsOperator.EndToEnd.Tests.Valkey;

public sealed class ValkeyTlsTests
{
    private const string Allowed = "tls: {client: {mode: Allowed}}";

    [Fact]
    public async Task Enabling_renewing_and_disabling_TLS_lose_no_write()
    {
        await using var run = await ValkeyRun.StartAsync();
        await using var encrypted = new ValkeyClient(run.Sandbox.Environment, "carts", ValkeyRun.Token);
        await run.CommitAsync(run.Carts.WriteManifest(3));
        await run.Carts.StartWritingAsync();

        await run.CommitAsync(run.Carts.WriteManifest(3, fields: Allowed));
        await run.UseTlsAsync(encrypted);
        await encrypted.StartWritingAsync();
        Assert.Equal(2, (await encrypted.SendAsync("INFO", "replication")).AsSpan().Count("port=6380,state=online"));

        var draft = Path.Combine(run.Sandbox.Folder, "required.yaml");
        await File.WriteAllTextAsync(draft, run.Carts.WriteManifest(3, fields: "tls: {}"), ValkeyRun.Token);
        await run.WaitUntilAsync("the count of plaintext clients", async () =>
            (await run.Sandbox.Environment.PlanAsync([draft], ValkeyRun.Token)).Output.Contains(
                "still has 1 client connection",
                StringComparison.Ordinal
            )
        );

        await run.CommitAsync(run.Carts.WriteManifest(3, fields: "tls: {}"));
        Assert.Equal("port\n0", await encrypted.AdministerAsync(0, "CONFIG", "GET", "port"));
        await run.CommitAsync(run.Carts.WriteManifest(3), "clients-cut-off");

        var before = await ReadServerAsync(encrypted);
        await run.CommitAsync(run.Carts.WriteManifest(3, fields: "tls: {duration: 30d}"));
        await run.WaitUntilAsync("the new certificate", async () => (await ReadServerAsync(encrypted)).Serial != before.Serial);
        Assert.Equal(before.RunId, (await ReadServerAsync(encrypted)).RunId);

        await run.CommitAsync(run.Carts.WriteManifest(3, fields: Allowed));
        Assert.Empty(await encrypted.FindLostWritesAsync());
        await run.CommitAsync(run.Carts.WriteManifest(3));
        Assert.Empty(await run.Carts.FindLostWritesAsync());
    }

    [Fact]
    public async Task Own_certificate_is_checked_before_the_members_get_it()
    {
        await using var run = await ValkeyRun.StartAsync();
        var manifest = run.Carts.WriteManifest(2, fields: "tls: {certificates: {memberSecret: own}}");
        await run.CommitAsync(manifest, "valkey-certificate");
        await run.KubectlAsync("create", "secret", "generic", "own");
        await StoreCertificateAsync(run);
        await run.WaitAsync(rule: null);
        await run.UseTlsAsync(run.Carts);
        await run.Carts.SendAsync("SET", "cart", "full");

        await run.PatchSecretAsync("own", ("tls.key", "damaged"));
        await run.WaitAsync("valkey-certificate");
        await run.InjectAsync("delete", 1);
        await run.WaitUntilAsync("the replica", HasReplicaAsync);

        var before = await ReadServerAsync(run.Carts);
        await StoreCertificateAsync(run);
        await run.WaitAsync(rule: null);
        await run.UseTlsAsync(run.Carts);
        await run.WaitUntilAsync("the other CA", async () => (await ReadServerAsync(run.Carts)).Serial != before.Serial);
        await run.CommitAsync(ValkeyRun.Annotate(manifest, "restart", $"\"{TimeProvider.System.GetUtcNow():s}Z\""));
        Assert.Equal("full", await run.Carts.SendAsync("GET", "cart"));

        async Task<bool> HasReplicaAsync() =>
            (await run.Carts.SendAsync("INFO", "replication")).Contains("state=online", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Suspended_cluster_gets_a_renewed_certificate()
    {
        const string Tls = "tls: {certificates: {memberSecret: own}}";
        await using var run = await ValkeyRun.StartAsync();
        await run.KubectlAsync("create", "secret", "generic", "own");
        await StoreCertificateAsync(run);
        await run.CommitAsync(run.Carts.WriteManifest(1, fields: Tls));
        await run.CommitAsync(run.Carts.WriteManifest(1, fields: [Tls, "suspend: true"]), "valkey-suspended");

        await StoreCertificateAsync(run);

        var renewed = await run.ReadSecretAsync("own", "tls.crt");
        await run.WaitUntilAsync("the renewal", async () => await run.ReadSecretAsync("valkey-carts-certificate", "tls.crt") == renewed);
    }

    private static Task<string> StoreCertificateAsync(ValkeyRun run)
    {
        var now = TimeProvider.System.GetUtcNow();
        var authority = CertificateAuthority.Create("company", $"{now.Ticks}", now);
        var pair = CertificateAuthority.Issue(authority, new("carts", ["valkey-carts.default.svc"]), TimeSpan.FromDays(1), now);
        return run.PatchSecretAsync("own", ("tls.crt", pair.Certificate), ("tls.key", pair.Key), ("ca.crt", authority.Certificate));
    }

    private static async Task<(string RunId, string Serial)> ReadServerAsync(ValkeyClient client)
    {
        var lines = (await client.SendAsync("INFO", "server", "tls")).Split('\n');
        return (Find("run_id:"), Find("tls_server_cert_serial:"));

        string Find(string prefix) => lines.Single(line => line.StartsWith(prefix, StringComparison.Ordinal));
    }
}
