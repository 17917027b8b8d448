using System.Text;
using k8s;
using k8s.Models;

namespace GitOpsOperator.EndToEnd.Tests.Verdicts;

/// <summary>The service that clients received during one change.</summary>
internal sealed record ServiceRecord(TimeSpan AllowedPause)
{
    public int Attempts { get; init; }

    /// <summary>The longest time from a failed attempt to a later one, without a success in between.</summary>
    public TimeSpan LongestPause { get; init; }

    public string? LastError { get; init; }

    /// <summary>Whether a shard had no ready pod at some point.</summary>
    public bool HadNoReadyPod { get; init; }

    public bool HasLostKey { get; init; }

    public bool WasInterrupted => HadNoReadyPod || LongestPause > AllowedPause;

    public override string ToString() =>
        $"{(HadNoReadyPod ? "no ready pod" : "a ready pod throughout")}, and a pause of {LongestPause.TotalSeconds:0.0} s "
        + $"in {Attempts} attempts (last error: {LastError ?? "none"})";
}

/// <summary>
/// Uses a cluster with etcdctl, valkey-cli or curl while it changes. A restart can be shorter than the time between two attempts, so a
/// watch also checks every state of the pods.
/// </summary>
internal sealed class ServiceProbe : IAsyncDisposable
{
    private const string StoredKey = "stored-before";
    private const string StoredValue = "kept";
    private const string PodSelector = "controller-revision-hash";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>The time for a new leader or primary to take over on a busy machine.</summary>
    private static readonly TimeSpan Handover = TimeSpan.FromSeconds(5);

    private readonly VerdictRun _run;
    private readonly string _namespace;
    private readonly ClusterShape _shape;
    private readonly CancellationTokenSource _stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
    private readonly Lock _lock = new();
    private readonly Dictionary<string, V1Pod> _pods = [];
    private Task[] _loops = [];
    private string[] _client = [];
    private ServiceRecord _record;
    private long _lastSuccessStart;

    private ServiceProbe(VerdictRun run, string namespaceName, ClusterShape shape)
    {
        (_run, _namespace, _shape) = (run, namespaceName, shape);
        _record = new(shape.StoresKeys ? Handover : TimeSpan.Zero);
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Waits until all pods are ready, stores a key, and starts the first period.</summary>
    public static async Task<ServiceProbe> StartAsync(VerdictRun run, string namespaceName, ClusterShape shape)
    {
        var probe = new ServiceProbe(run, namespaceName, shape);
        var pods = await run.Sandbox.Watchdog.PollAsync(
            "ready pods",
            token => run.Client.CoreV1.ListNamespacedPodAsync(namespaceName, labelSelector: PodSelector, cancellationToken: token),
            list => list.Items.Count(IsReady) == shape.Size * shape.Shards,
            Token
        );
        foreach (var pod in pods.Items)
        {
            probe._pods[pod.Uid()] = pod;
        }

        if (shape.StoresKeys)
        {
            probe._client = await probe.CreateClientCommandAsync();
            await run.Sandbox.Watchdog.PollAsync(
                "a stored key",
                token => probe.WriteAsync(StoredKey, token),
                error => error is null,
                Token
            );
        }

        probe._loops = [probe.WatchPodsAsync(pods.ResourceVersion(), probe._stop.Token), probe.SendRequestsAsync(probe._stop.Token)];
        return probe;
    }

    /// <summary>Waits for one more successful attempt, which also reads the stored key, and starts a new period.</summary>
    public async Task<ServiceRecord> FinishPeriodAsync()
    {
        var end = TimeProvider.System.GetTimestamp();
        await _run.Sandbox.Watchdog.UntilAsync(
            "a response to a client",
            _ => Task.FromResult(Volatile.Read(ref _lastSuccessStart) > end || _loops.Any(loop => loop.IsCompleted)),
            Token
        );
        if (_loops.FirstOrDefault(loop => loop.IsCompleted) is { } endedLoop)
        {
            await endedLoop;
            Assert.Fail("The probe has stopped early.");
        }

        lock (_lock)
        {
            var finished = _record;
            _record = new(finished.AllowedPause);
            return finished;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();

        // FinishPeriodAsync reports every error that precedes the cancellation.
        await Task.WhenAll(_loops).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private static bool IsReady(V1Pod pod) =>
        pod.DeletionTimestamp() is null && pod.Status.Conditions?.Any(condition => condition is { Type: "Ready", Status: "True" }) == true;

    private async Task WatchPodsAsync(string resourceVersion, CancellationToken cancellationToken)
    {
        var changes = _run.Client.CoreV1.WatchListNamespacedPodAsync(
            _namespace,
            labelSelector: PodSelector,
            resourceVersion: resourceVersion,
            cancellationToken: cancellationToken
        );
        await foreach (var (type, pod) in changes)
        {
            lock (_lock)
            {
                _pods[pod.Uid()] = pod;
                if (type == WatchEventType.Deleted)
                {
                    _pods.Remove(pod.Uid());
                }

                if (Enumerable.Range(0, _shape.Shards).Any(shard => ListReadyAddresses(shard) is []))
                {
                    _record = _record with { HadNoReadyPod = true };
                }
            }
        }
    }

    private async Task SendRequestsAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Interval);
        long? firstFailure = null;
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            var start = TimeProvider.System.GetTimestamp();
            var error = _shape.StoresKeys ? await WriteAndReadAsync(cancellationToken) : await QueryShardsAsync(cancellationToken);
            firstFailure = error is null ? null : firstFailure ?? start;
            var pause = TimeProvider.System.GetElapsedTime(firstFailure ?? start, start);
            lock (_lock)
            {
                _record = _record with
                {
                    Attempts = _record.Attempts + 1,
                    LongestPause = pause > _record.LongestPause ? pause : _record.LongestPause,
                    LastError = error ?? _record.LastError,
                };
            }

            if (error is null)
            {
                Volatile.Write(ref _lastSuccessStart, start);
            }
        }
    }

    /// <returns>The error, or null.</returns>
    private async Task<string?> WriteAndReadAsync(CancellationToken cancellationToken)
    {
        if (await WriteAsync("probe", cancellationToken) is { } error)
        {
            return error;
        }

        string[] get = _shape.Kind == "etcd" ? ["get", StoredKey, "--print-value-only"] : ["GET", StoredKey];
        var result = await RunAsync([.. _client, .. get], cancellationToken);
        if (result.ExitCode == 0 && result.Output.Trim() != StoredValue)
        {
            lock (_lock)
            {
                _record = _record with { HasLostKey = true };
            }
        }

        return FindError(result);
    }

    /// <returns>The error, or null.</returns>
    private async Task<string?> WriteAsync(string key, CancellationToken cancellationToken) =>
        FindError(await RunAsync([.. _client, _shape.Kind == "etcd" ? "put" : "SET", key, StoredValue], cancellationToken));

    /// <returns>The error of a shard in which no ready replica responds, or null.</returns>
    private async Task<string?> QueryShardsAsync(CancellationToken cancellationToken)
    {
        var endpoint = _shape.Kind switch
        {
            "alertmanager" => "9093/api/v2/alerts",
            "prometheus" => "9090/api/v1/query?query=1",
            _ => "9090/-/ready",
        };
        string[] curl = ["curl", "--fail", "--silent", "--show-error", "--noproxy", "*"];
        for (var shard = 0; shard < _shape.Shards; shard++)
        {
            var error = $"shard {shard} has no ready pod";
            foreach (var address in ListReadyAddresses(shard).TakeWhile(_ => error is not null))
            {
                error = FindError(await RunAsync([.. curl, $"http://{address}:{endpoint}"], cancellationToken));
            }

            if (error is not null)
            {
                return error;
            }
        }

        return null;
    }

    private List<string> ListReadyAddresses(int shard)
    {
        lock (_lock)
        {
            return
            [
                .. _pods
                    .Values.Where(pod => IsReady(pod) && (pod.GetLabel("operator.prometheus.io/shard") ?? "0") == $"{shard}")
                    .Select(pod => pod.Status.PodIP),
            ];
        }
    }

    private async Task<string[]> CreateClientCommandAsync()
    {
        if (_shape.Kind == "etcd")
        {
            return [Binaries.Etcdctl(Binaries.Etcd(Binaries.Newer)), $"--endpoints=http://{_shape.Name}-client.{_namespace}.svc:2379"];
        }

        var secret = await _run.Client.CoreV1.ReadNamespacedSecretAsync($"valkey-{_shape.Name}-auth", _namespace, cancellationToken: Token);
        var password = Encoding.UTF8.GetString(secret.Data["password"]);

        // With -e, an error reply such as READONLY sets the exit code.
        return
        [
            _run.Sandbox.Environment.ValkeyCli!,
            "-e",
            "-h",
            $"valkey-{_shape.Name}.{_namespace}.svc",
            "--no-auth-warning",
            "--pass",
            password,
        ];
    }

    private Task<ProgramRun.Result> RunAsync(string[] command, CancellationToken cancellationToken) =>
        _run.Sandbox.Environment.RunAsync(["timeout", "3", .. command], cancellationToken);

    private static string? FindError(ProgramRun.Result result) =>
        result.ExitCode == 0 ? null : $"exit code {result.ExitCode} {result.Error.Trim().Split('\n')[^1]}";
}
