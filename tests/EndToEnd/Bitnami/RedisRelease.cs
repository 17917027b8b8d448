using GitOpsOperator.EndToEnd.Tests.Valkey;

namespace GitOpsOperator.EndToEnd.Tests.Bitnami;

/// <summary>Runs servers with the names and settings that Bitnami's Redis and Valkey charts use by default.</summary>
/// <param name="name">The name of the chart and of the release: redis or valkey.</param>
internal sealed class RedisRelease(ValkeyRun run, string name)
{
    public const string Password = "chart-Pa55word";

    private string Image => name == "redis" ? "redis:8.8.0" : "valkey:9.1.0";

    public string GetHost(string pod) => $"{pod}.{name}-headless.default.svc.cluster.local";

    public async Task InstallWithReplicaAsync(string primaryRole)
    {
        var primary = $"{name}-{primaryRole}-0";
        await ApplyAsync(
            RenderSharedObjects(),
            RenderService($"{name}-{primaryRole}", primaryRole, 6379),
            RenderService($"{name}-replicas", "replica", 6379),
            RenderServer(primary, primaryRole, primary: null),
            RenderServer($"{name}-replicas-0", "replica", primary)
        );
        await WaitForTextAsync("state=online", $"{name}-{primaryRole}.default.svc", "INFO", "replication");
    }

    /// <summary>The chart's Sentinels are sidecars. These have their own pods, because they must start after the primary.</summary>
    public async Task InstallWithSentinelAsync()
    {
        var primary = $"{name}-node-0";
        await ApplyAsync([
            RenderSharedObjects(),
            RenderService(name, "sentinel", 26379),
            .. Enumerable.Range(0, 3).Select(index => RenderServer($"{name}-node-{index}", "node", index == 0 ? null : primary)),
        ]);
        await WaitForTextAsync("connected_slaves:2", GetHost(primary), "INFO", "replication");
        await ApplyAsync([.. Enumerable.Range(0, 3).Select(index => RenderSentinel($"{name}-sentinel-{index}", primary))]);
        await WaitForTextAsync("slaves=2,sentinels=3", GetHost($"{name}-sentinel-0"), "-p", "26379", "INFO", "sentinel");
    }

    public Task UninstallAsync() => run.KubectlAsync("delete", "pods,services,secrets", "-l", $"release={name}");

    /// <summary>Logs in with the release's password and no user name. Returns the client's error if it cannot connect.</summary>
    public async Task<string> SendAsync(string host, params string[] arguments)
    {
        var environment = run.Sandbox.Environment;
        string[] client = [environment.ValkeyCli!, "-h", host, "-a", Password, "--no-auth-warning", .. arguments];
        return (await environment.ExecuteAsync(["sh", "-c", "timeout 5 \"$@\" 2>&1 || true", "sh", .. client], ValkeyRun.Token)).Trim();
    }

    public Task WaitForTextAsync(string text, string host, params string[] arguments) =>
        run.WaitUntilAsync($"{text} from {host}", async () => (await SendAsync(host, arguments)).Contains(text, StringComparison.Ordinal));

    private string RenderSharedObjects() =>
        $$"""
            apiVersion: v1
            kind: Secret
            metadata: {name: {{name}}, labels: {release: {{name}}} }
            data: { {{name}}-password: {{Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes(Password))}} }
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: {{name}}-headless, labels: {release: {{name}}} }
            spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {release: {{name}}}, ports: [{port: 6379}]}
            """;

    private string RenderService(string service, string component, int port) =>
        $$"""
            apiVersion: v1
            kind: Service
            metadata: {name: {{service}}, labels: {release: {{name}}} }
            spec: {selector: {release: {{name}}, component: {{component}}}, ports: [{port: {{port}}}]}
            """;

    private string RenderServer(string pod, string component, string? primary) =>
        RenderPod(
            pod,
            component,
            flags: [],
            $"requirepass {Password}",
            $"masterauth {Password}",
            "appendonly yes",
            "save \"\"",
            "rename-command FLUSHDB \"\"",
            "rename-command FLUSHALL \"\"",
            $"replica-announce-ip {GetHost(pod)}",
            primary is null ? "" : $"replicaof {GetHost(primary)} 6379"
        );

    private string RenderSentinel(string pod, string primary) =>
        RenderPod(
            pod,
            "sentinel",
            flags: ["--sentinel"],
            "port 26379",
            $"requirepass {Password}",
            "sentinel resolve-hostnames yes",
            "sentinel announce-hostnames yes",
            $"sentinel announce-ip {GetHost(pod)}",
            $"sentinel monitor mymaster {GetHost(primary)} 6379 2",
            $"sentinel auth-pass mymaster {Password}",
            "sentinel down-after-milliseconds mymaster 60000",
            "sentinel failover-timeout mymaster 180000",
            "sentinel parallel-syncs mymaster 1"
        );

    /// <summary>The configuration is on a writable volume, because Sentinel rewrites its own file and those of the servers.</summary>
    private string RenderPod(string pod, string component, string[] flags, params string[] settings)
    {
        string[] writeFile = ["/bin/sh", "-c", "printf '%s\\n' \"$@\" >/data/server.conf", "sh", "dir /data", .. settings];
        string[] server = [$"{name}-server", "/data/server.conf", .. flags];
        return $$"""
            apiVersion: v1
            kind: Pod
            metadata: {name: {{pod}}, labels: {release: {{name}}, component: {{component}}} }
            spec:
              hostname: {{pod}}
              subdomain: {{name}}-headless
              initContainers:
                - name: config
                  image: valkey:9.1.0
                  command: {{JsonSerializer.Serialize(writeFile)}}
                  volumeMounts: [{name: data, mountPath: /data}]
              containers:
                - name: server
                  image: {{Image}}
                  command: {{JsonSerializer.Serialize(server)}}
                  volumeMounts: [{name: data, mountPath: /data}]
              volumes: [{name: data, emptyDir: {} }]
            """;
    }

    private async Task ApplyAsync(params string[] objects)
    {
        var file = Path.Combine(run.Sandbox.Folder, "release.yaml");
        await File.WriteAllTextAsync(file, string.Join("\n---\n", objects), ValkeyRun.Token);
        await run.KubectlAsync("apply", "-f", file);
    }
}
