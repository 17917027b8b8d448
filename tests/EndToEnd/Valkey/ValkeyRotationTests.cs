using System.Security.Cryptography.X509Certificates;
using GitOpsOperator.Reconcile.Members;

namespace GitOpsOperator.EndToEnd.Tests.Valkey;

public sealed class ValkeyRotationTests
{
    private const string Certificate = "valkey-carts-certificate";
    private const string Connection = "valkey-carts-connection";

    /// <summary>Each writer opens 25 connections a second, and reads its CAs only when it starts.</summary>
    [Fact]
    public async Task CA_rotation_cuts_off_neither_clients_nor_replicas_and_restarts_no_pod()
    {
        await using var run = await ValkeyRun.StartAsync();
        await using var follower = new ValkeyClient(run.Sandbox.Environment, "carts", ValkeyRun.Token);
        await run.CommitAsync(run.Carts.WriteManifest(3, fields: "tls: {}"));
        await CreateConnectionSecretAsync(run);
        await run.UseTlsAsync(run.Carts);
        await run.Carts.StartWritingAsync();
        var pods = await ListPodsAsync();
        var oldCa = Assert.Single(await ReadCasAsync(Certificate));

        // A client that has only the old CA keeps working throughout the overlap.
        await run.CommitAsync(run.Carts.WriteManifest(3, fields: "tls: {rotate: first}"));
        await run.WaitForTextAsync(run.Carts.StatusPath, "FormerAuthorityTrusted");
        await run.WaitUntilAsync("both CAs", async () => (await ReadCasAsync(Connection)).Length == 2);
        await run.CommitAsync(run.Carts.WriteManifest(3, fields: "tls: {rotate: first, duration: 30d}"));
        await run.WaitUntilAsync("the renewal", async () => await ServeStoredCertificateAsync(run.Carts));
        Assert.Empty(await run.Carts.FindLostWritesAsync());

        follower.TrustFile = Path.Combine(run.Sandbox.Folder, "both.crt");
        await File.WriteAllTextAsync(follower.TrustFile, await run.ReadSecretAsync(Connection, "ca.crt"), ValkeyRun.Token);
        await run.Carts.StopWritingAsync();
        await follower.SendAsync("DEL", "writes");
        await follower.StartWritingAsync();

        await run.CommitAsync(run.Carts.WriteManifest(3, fields: "tls: {rotate: first, duration: 30d, overlap: 0s}"));
        var newCa = Assert.Single(await ReadCasAsync(Certificate));
        Assert.NotEqual(oldCa, newCa);
        await run.WaitUntilAsync("only the new CA", async () => (await ReadCasAsync(Connection)).SequenceEqual([newCa]));
        Assert.DoesNotContain(
            "former.key",
            await run.KubectlAsync("get", "secret", "valkey-carts-ca", "-o", "jsonpath={.data}"),
            StringComparison.Ordinal
        );
        Assert.InRange(follower.MeasureLongestPause(start: 1), TimeSpan.Zero, TimeSpan.FromSeconds(5));

        // Established links would survive any certificate, so the replicas must connect again.
        await follower.AdministerAsync(0, "CLIENT", "KILL", "TYPE", "replica");
        await run.UseTlsAsync(follower);
        await run.WaitUntilAsync("both replicas", async () =>
            (await follower.SendAsync("INFO", "replication")).AsSpan().Count("state=online") == 2
        );
        Assert.Empty(await follower.FindLostWritesAsync());
        Assert.Equal(pods, await ListPodsAsync());

        Task<string> ListPodsAsync() => run.KubectlAsync("get", "pods", "-o", "jsonpath={.items[*].metadata.uid} {..restartCount}");

        async Task<string[]> ReadCasAsync(string secret) =>
            [.. TrustBundle.Read(await run.ReadSecretAsync(secret, "ca.crt")).Select(ca => ca.KeyId)];

        async Task<bool> ServeStoredCertificateAsync(ValkeyClient client)
        {
            using var stored = X509Certificate2.CreateFromPem(await run.ReadSecretAsync(Certificate, "tls.crt"));
            return (await client.SendAsync("INFO", "tls")).Contains(stored.SerialNumber, StringComparison.Ordinal);
        }
    }

    /// <summary>A cluster in Git has such a Secret if it has moved there from an applied object.</summary>
    private static async Task CreateConnectionSecretAsync(ValkeyRun run)
    {
        var owner = await run.KubectlAsync("get", "secret", Certificate, "-o", @"jsonpath={.metadata.labels.gitops-operator\.dev/owner}");
        await run.KubectlAsync("create", "secret", "generic", Connection, "--from-literal=uri=outdated");
        await run.KubectlAsync("label", "secret", Connection, $"gitops-operator.dev/owner={owner}", "gitops-operator.dev/cluster=carts");
    }
}
