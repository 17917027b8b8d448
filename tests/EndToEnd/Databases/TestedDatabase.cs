using System.Text;
using GitOpsOperator.EndToEnd.Tests.Valkey;

namespace GitOpsOperator.EndToEnd.Tests.Databases;

/// <summary>An etcd or a Valkey with one member, named "carts" in the namespace "shop", as its user sees it.</summary>
/// <param name="domain">Either "etcd" or "valkey".</param>
internal sealed class TestedDatabase(ValkeyRun run, string domain) : IAsyncDisposable
{
    public ValkeyRun Run => run;

    public bool IsEtcd => domain == "etcd";

    /// <summary>The prefix of the names of the cluster's objects.</summary>
    public string Prefix => IsEtcd ? "carts" : "valkey-carts";

    public BackupCommands Backups => new(run.Sandbox.Environment.Kubeconfig, $"{domain}/shop/carts", ValkeyRun.Token);

    private string StatusPath => $"status/shop/{(IsEtcd ? "carts" : "valkey-carts")}.yaml";

    public static async Task<TestedDatabase> StartAsync(string domain)
    {
        var database = new TestedDatabase(await ValkeyRun.StartAsync(), domain);
        await database.Run.KubectlAsync("create", "namespace", "shop");
        return database;
    }

    /// <summary>Commits a manifest, and waits until the cluster converges or is stopped by the given rule.</summary>
    /// <param name="annotation">An annotation as YAML.</param>
    /// <param name="fields">Additional lines of the spec.</param>
    public async Task<StatusFile> CommitAsync(string[] fields, string annotation = "", string? rule = null)
    {
        var (kind, version) = IsEtcd ? ("EtcdCluster", Binaries.Etcd(Binaries.Newer)) : ("Valkey", Binaries.FindLatest("valkey-server"));
        var commit = await run.PushAsync(
            $$$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: {{{kind}}}
            metadata: {name: carts, namespace: shop, annotations: { {{{annotation}}} }}
            spec:
              size: 1
              version: {{{version}}}
              storage: {size: 1Gi}
              resources: {limits: {memory: 1Gi}}
              {{{string.Join("\n  ", fields)}}}
            """
        );
        return await WaitAsync(rule ?? "convergence", status =>
            status.Revision == commit && (rule is null ? status.Phase == "Converged" : status.Blocked?.Rule == rule)
        );
    }

    public async Task<StatusFile> WaitAsync(string expected, Predicate<StatusFile> isReached) =>
        StatusFile.Parse(
            await run.Sandbox.UntilFileAsync(
                StatusPath,
                expected,
                text => text is not null && isReached(StatusFile.Parse(text)),
                ValkeyRun.Token
            )
        );

    public Task<string> KubectlAsync(params string[] arguments) => run.KubectlAsync(["-n", "shop", .. arguments]);

    public Task WriteAsync(string value) => SendAsync(IsEtcd ? "put" : "SET", "cart", value);

    public Task<string> ReadAsync() => IsEtcd ? SendAsync("get", "cart", "--print-value-only") : SendAsync("GET", "cart");

    public ValueTask DisposeAsync() => run.DisposeAsync();

    private async Task<string> SendAsync(params string[] command) =>
        (await run.Sandbox.Environment.ExecuteAsync([.. await CreateClientCommandAsync(), .. command], ValkeyRun.Token)).Trim();

    private async Task<string[]> CreateClientCommandAsync()
    {
        if (IsEtcd)
        {
            return [Binaries.Etcdctl(Binaries.Etcd(Binaries.Newer)), "--endpoints", "http://carts-client.shop.svc:2379"];
        }

        var encodedPassword = await KubectlAsync("get", "secret", "valkey-carts-auth", "-o", "jsonpath={.data.password}");
        var password = Encoding.UTF8.GetString(Convert.FromBase64String(encodedPassword));
        return [run.Sandbox.Environment.ValkeyCli!, "-h", "valkey-carts.shop.svc", "-a", password, "--no-auth-warning"];
    }
}
