using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using GitOpsOperator.Sandbox.Launch;

namespace GitOpsOperator.Demo.Environments;

/// <summary>Uses a Valkey in the sandbox as an application or an administrator would.</summary>
internal sealed class ValkeyClient(SandboxEnvironment environment, string name, CancellationToken cancellationToken) : IAsyncDisposable
{
    private readonly ConcurrentQueue<AcknowledgedWrite> _writes = [];
    private BackgroundProgram? _writer;

    public string File => $"clusters/{name}.yaml";

    public string StatusPath => $"status/default/valkey-{name}.yaml";

    public IReadOnlyCollection<AcknowledgedWrite> Writes => _writes;

    /// <summary>The file with the CAs that the client trusts, or null if it connects without TLS.</summary>
    public string? TrustFile { get; set; }

    private string[] TrustArguments => TrustFile is null ? [] : ["--cacert", TrustFile];

    private string Service => $"valkey-{name}.default.svc";

    /// <param name="fields">Fields of the spec that add to the defaults or replace them, in YAML's flow style.</param>
    public string WriteManifest(int size, string memory = "256Mi", params string[] fields)
    {
        string[] defaults = [$"size: {size}", "version: 9.1.0", "storage: {size: 1Gi}", $"resources: {{limits: {{memory: {memory}}}}}"];
        return $"apiVersion: gitops-operator.dev/v1alpha1\nkind: Valkey\nmetadata:\n  name: {name}\nspec:\n"
            + string.Concat(fields.UnionBy(defaults, line => line.Split(':')[0]).Select(line => $"  {line}\n"));
    }

    public string GetPod(int index) => $"valkey-{name}-{index}-0";

    public string GetHost(int index) => $"{GetPod(index)}.valkey-{name}-peers.default.svc";

    public async Task<int> FindPrimaryAsync()
    {
        var member = await environment.KubectlAsync(
            ["get", "service", $"valkey-{name}", "-o", @"jsonpath={.spec.selector.gitops-operator\.dev/member}"],
            cancellationToken
        );
        return int.Parse(member.Split('-')[^1], CultureInfo.InvariantCulture);
    }

    public async Task<string> SendAsync(params string[] command) =>
        await SendAsAsync("default", await ReadPasswordAsync("password"), command);

    public Task<string> SendAsAsync(string user, string password, params string[] command) => RunCliAsync(Service, user, password, command);

    public async Task<string> AdministerAsync(int index, params string[] command) =>
        await RunCliAsync(GetHost(index), "operator", await ReadPasswordAsync("internal-password"), command);

    public async Task StartWritingAsync()
    {
        _writer = environment.StartSandboxCommand(
            ["valkey-write", "--host", Service, "--password", await ReadPasswordAsync("password"), .. TrustArguments],
            RecordWrite
        );
        await WaitForWritesAsync();
    }

    /// <exception cref="DemoFailedException">The cluster accepts no writes.</exception>
    public async Task WaitForWritesAsync()
    {
        using var deadline = new CancellationTokenSource(GitContext.StepDeadline);
        for (var expected = _writes.Count + 10; _writes.Count < expected; await Task.Delay(50, cancellationToken))
        {
            if (deadline.IsCancellationRequested)
            {
                throw new DemoFailedException($"Valkey {name} has accepted no writes for {GitContext.StepDeadline.TotalSeconds} s");
            }
        }
    }

    public async Task<List<AcknowledgedWrite>> FindLostWritesAsync()
    {
        await WaitForWritesAsync();
        var acknowledged = _writes.ToList();
        return [.. acknowledged.ExceptBy((await SendAsync("SMEMBERS", "writes")).Split('\n'), write => write.Value)];
    }

    /// <param name="start">The number of writes before the period.</param>
    public TimeSpan MeasureLongestPause(int start) => AcknowledgedWrite.MeasureLongestPause([.. _writes.Skip(start - 1)]);

    public ValueTask StopWritingAsync() => Interlocked.Exchange(ref _writer, null)?.DisposeAsync() ?? ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => StopWritingAsync();

    private void RecordWrite(string line)
    {
        if (AcknowledgedWrite.Parse(line) is { } write)
        {
            _writes.Enqueue(write);
        }
    }

    private async Task<string> RunCliAsync(string host, string user, string password, string[] command)
    {
        string[] transport = TrustFile is null ? [] : ["--tls", "-p", "6380", .. TrustArguments];
        string[] login = ["-h", host, "--user", user, "--pass", password, "--no-auth-warning"];
        return (await environment.ExecuteAsync([environment.ValkeyCli!, .. transport, .. login, .. command], cancellationToken)).Trim();
    }

    private async Task<string> ReadPasswordAsync(string key) =>
        Encoding.UTF8.GetString(
            Convert.FromBase64String(
                await environment.KubectlAsync(
                    ["get", "secret", $"valkey-{name}-auth", "-o", $"jsonpath={{.data.{key}}}"],
                    cancellationToken
                )
            )
        );
}
