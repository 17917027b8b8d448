namespace GitOpsOperator.EndToEnd.Tests.Valkey;

public sealed class ConnectionSecretTests
{
    private const string Secret = "valkey-carts-connection";
    private const string Host = "valkey-carts.default.svc";

    /// <summary>A cluster that has moved from an applied object to Git has such a Secret.</summary>
    [Fact]
    public async Task Cluster_in_Git_gets_no_Secret_but_an_existing_one_follows_its_password_and_TLS()
    {
        await using var run = await ValkeyRun.StartAsync();
        await run.CommitAsync(run.Carts.WriteManifest(1));
        Assert.Equal("secret/valkey-carts-auth", (await run.KubectlAsync("get", "secrets", "-o", "name")).Trim());
        var pod = await ReadPodUidAsync(run);

        var owner = await run.KubectlAsync(
            "get",
            "secret/valkey-carts-auth",
            "-o",
            @"jsonpath={.metadata.labels.gitops-operator\.dev/owner}"
        );
        await run.KubectlAsync("create", "secret", "generic", Secret, "--from-literal=uri=outdated");
        await run.KubectlAsync("label", "secret", Secret, $"gitops-operator.dev/owner={owner}", "gitops-operator.dev/cluster=carts");
        await run.PatchSecretAsync("valkey-carts-auth", ("password", "new@/"), ("previous-password", "old"));
        await WaitForUriAsync(run, $"redis://default:new%40%2F@{Host}:6379");
        Assert.Equal("PONG", await run.Carts.SendAsAsync("default", await run.ReadSecretAsync(Secret, "password"), "PING"));
        Assert.Equal(pod, await ReadPodUidAsync(run));

        await run.KubectlAsync("create", "secret", "generic", "own", "--from-literal=password=own");
        await run.CommitAsync(run.Carts.WriteManifest(1, fields: ["auth: {secretName: own}", "tls: {client: {mode: Allowed}}"]));
        await WaitForUriAsync(run, $"redis://default:own@{Host}:6379");
        Assert.Equal(await run.ReadSecretAsync("valkey-carts-certificate", "ca.crt"), await run.ReadSecretAsync(Secret, "ca.crt"));

        await run.CommitAsync(
            run.Carts.WriteManifest(
                2,
                fields: ["auth: {secretName: own}", "tls: {client: {mode: Allowed}}", "clientService: {replicasName: reads}"]
            )
        );
        await run.WaitUntilAsync("the replicas' host", async () =>
            await run.ReadSecretAsync(Secret, "replicasHost") == "reads.default.svc"
        );
    }

    [Fact]
    public async Task Applied_clusters_get_a_Secret_that_returns_with_their_objects_and_overwrites_no_other()
    {
        await using var run = await ValkeyRun.StartAsync(hasAppliedObjects: true);
        var file = Path.Combine(run.Sandbox.Folder, "applied.yaml");
        var etcd = $$$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: locks}
            spec: {size: 1, version: {{{run.Sandbox.Environment.EtcdReleases[^1]}}}, storage: {size: 1Gi}, tls: {} }
            """;
        await File.WriteAllTextAsync(file, $"{run.Carts.WriteManifest(1)}---\n{etcd}", ValkeyRun.Token);
        // The operator claims an object only after it has checked that Git does not define the cluster.
        await using var other = new ValkeyClient(run.Sandbox.Environment, "other", ValkeyRun.Token);
        await run.CommitAsync(other.WriteManifest(1), client: other);
        await run.KubectlAsync("create", "secret", "generic", Secret, "--from-literal=uri=foreign");

        // The Valkey is not ready while its Secret belongs to another owner.
        await run.KubectlAsync("apply", "-f", file);
        await WaitForOutputAsync("locks-connection", "get", "secrets");
        Assert.Equal("https://locks-client.default.svc:2379", await run.ReadSecretAsync("locks-connection", "endpoints"));
        Assert.Equal("locks-client-tls", await run.ReadSecretAsync("locks-connection", "certificateSecret"));
        await WaitForOutputAsync("ConnectionSecretFailed", "get", "events");
        Assert.Equal("foreign", await run.ReadSecretAsync(Secret, "uri"));

        await run.KubectlAsync("delete", "secret", Secret);
        await ApplyAsync();
        var uri = $"redis://default:{await run.ReadSecretAsync("valkey-carts-auth", "password")}@{Host}:6379";
        Assert.Equal(uri, await run.ReadSecretAsync(Secret, "uri"));

        await run.KubectlAsync("delete", "-f", file);
        await run.WaitUntilAsync("the deletion of both Secrets", async () =>
            !(await run.KubectlAsync("get", "secrets")).Contains("-connection", StringComparison.Ordinal)
        );
        await ApplyAsync();
        Assert.Equal(uri, await run.ReadSecretAsync(Secret, "uri"));
        Assert.Equal("PONG", await run.Carts.SendAsAsync("default", await run.ReadSecretAsync(Secret, "password"), "PING"));

        async Task ApplyAsync()
        {
            await run.KubectlAsync("apply", "-f", file);
            await run.KubectlAsync("wait", "--for=condition=Ready", TestWaitLimit.Argument, "-f", file);
        }

        Task WaitForOutputAsync(string expected, params string[] arguments) =>
            run.WaitUntilAsync(expected, async () => (await run.KubectlAsync(arguments)).Contains(expected, StringComparison.Ordinal));
    }

    private static Task<string> ReadPodUidAsync(ValkeyRun run) =>
        run.KubectlAsync("get", "pod", run.Carts.GetPod(0), "-o", "jsonpath={.metadata.uid}");

    private static Task WaitForUriAsync(ValkeyRun run, string uri) =>
        run.WaitUntilAsync(uri, async () => await run.ReadSecretAsync(Secret, "uri") == uri);
}
