using GitOpsOperator.Demo.Environments;
using GitOpsOperator.Sandbox.History;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>Runs etcdctl inside the sandbox's network, with the client certificates that the run currently uses.</summary>
internal sealed class EtcdClient(SandboxRun sandbox, string version)
{
    public string Program => Binaries.Etcdctl(version);

    private SandboxEnvironment Environment => sandbox.Environment;

    /// <summary>Sends a request through the client Service.</summary>
    public async Task<string> RunAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        await UntilServedAsync(cancellationToken);
        return await Environment.ExecuteAsync(Command(Environment.ClientService, arguments), cancellationToken);
    }

    /// <summary>Sends a request directly to one member.</summary>
    public Task<string> RunOnMemberAsync(string member, IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        var scheme = Environment.Certificates is null ? "http" : "https";
        return Environment.ExecuteAsync(Command($"{scheme}://{member}-0.orders-peers.default.svc:2379", arguments), cancellationToken);
    }

    /// <summary>Sends a request with the certificate from another Secret. The request may fail.</summary>
    public async Task<ProgramRun.Result> TryWithSecretAsync(
        string secret,
        IReadOnlyList<string> arguments,
        CancellationToken cancellationToken
    )
    {
        await UntilServedAsync(cancellationToken);
        var folder = await Environment.MountAsync(secret, cancellationToken);
        return await Environment.RunAsync(Command(Environment.ClientService, arguments, folder), cancellationToken);
    }

    /// <summary>Returns the index that a member has applied, or null if the member does not respond.</summary>
    public async Task<long?> ReadAppliedIndexAsync(string member, CancellationToken cancellationToken)
    {
        try
        {
            var line = await RunOnMemberAsync(member, ["endpoint", "status"], cancellationToken);
            return long.Parse(line.Split(", ")[8], CultureInfo.InvariantCulture);
        }
        catch (DemoFailedException)
        {
            return null;
        }
    }

    /// <summary>Reads the writer's keys from a cluster.</summary>
    public async Task<IReadOnlyDictionary<string, string>> ReadWrittenKeysAsync(string cluster, CancellationToken cancellationToken)
    {
        await UntilServedAsync(cluster, cancellationToken);
        var endpoint = Environment.ClientService.Replace("orders-client", $"{cluster}-client", StringComparison.Ordinal);
        string[] get = ["get", PutHistory.KeyPrefix, "--prefix", "-w", "json", "--command-timeout", "20s"];
        using var response = JsonDocument.Parse(await Environment.ExecuteAsync(Command(endpoint, get), cancellationToken));
        return response.RootElement.TryGetProperty("kvs", out var entries)
            ? entries.EnumerateArray().ToDictionary(entry => Text(entry, "key"), entry => Text(entry, "value"))
            : new Dictionary<string, string>();

        static string Text(JsonElement entry, string name) => Encoding.UTF8.GetString(entry.GetProperty(name).GetBytesFromBase64());
    }

    /// <summary>
    /// Waits until the client Service has an endpoint. A cluster can be healthy before the kubelet marks its pods ready, and old versions
    /// of etcdctl do not report that a name had no address.
    /// </summary>
    public Task UntilServedAsync(CancellationToken cancellationToken) => UntilServedAsync("orders", cancellationToken);

    private Task UntilServedAsync(string cluster, CancellationToken cancellationToken)
    {
        string[] get = ["get", "endpoints", $"{cluster}-client", "--ignore-not-found", "-o", "jsonpath={.subsets[*].addresses[*].ip}"];
        return sandbox.Watchdog.UntilAsync(
            $"a ready member behind the Service {cluster}-client",
            async token => await Environment.KubectlAsync(get, token) != "",
            cancellationToken
        );
    }

    private string[] Command(string endpoint, IReadOnlyList<string> arguments, string? certificates = null)
    {
        string[] tls = (certificates ?? Environment.Certificates) is { } folder
            ? [$"--cacert={folder}/ca.crt", $"--cert={folder}/tls.crt", $"--key={folder}/tls.key"]
            : [];
        return [Program, "--endpoints", endpoint, .. tls, .. arguments];
    }
}
