namespace GitOpsOperator.EndToEnd.Tests.Applied;

internal sealed class AppliedEtcd(AppliedRun run, string name, string space = "default") : TestedCluster(run, "etcdcluster", name, space)
{
    private static string Version => Binaries.FindLatest("etcd");

    protected override string Selector => $"app.kubernetes.io/name=etcd,app.kubernetes.io/instance={Name}";

    public override string WriteManifest(params string[] fields) =>
        FormatManifest(
            "gitops-operator.dev/v1alpha1",
            "EtcdCluster",
            ["size: 1", $"version: {Version}", "storage: {size: 1Gi}", "resources: {limits: {memory: 256Mi}}"],
            fields
        );

    /// <summary>Runs etcdctl once. The client knows only the connection Secret.</summary>
    public async Task<string> SendAsync(params string[] command)
    {
        var secret = await Run.ReadSecretAsync(Namespace, $"{Name}-connection");
        return await Run.ExecuteAsync([Binaries.Etcdctl(Version), "--endpoints", secret["endpoints"], .. command]);
    }

    public Task<string> GetAsync(string key) => SendAsync("get", key, "--print-value-only");

    public override async Task AssertAppliedAsync(int size, string memory = "256Mi")
    {
        await base.AssertAppliedAsync(size, memory);

        // A cluster in Git has no connection Secret.
        var table = await Run.ExecuteAsync(Binaries.Etcdctl(Version), $"--endpoints={Name}-client.{Namespace}.svc:2379", "member", "list");

        // The second column is the member's state, and the last column reports whether it is a learner.
        var members = table.Split('\n').Select(line => line.Split(", "));
        Assert.Equal(Enumerable.Repeat("started false", size), members.Select(columns => $"{columns[1]} {columns[^1]}"));
    }
}
