using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Reconcile.Health;

namespace GitOpsOperator.Monitoring.Health;

/// <summary>
/// Samples a group of replicas at a limited rate, and gives them one result. A group is a single replica, or a whole cluster if
/// <see cref="IHealthProbe.SendsAsCluster"/> is true. A reconcile pass and a plan may observe the group concurrently.
/// </summary>
internal sealed class GroupTracker(IHealthProbe probe, TimeProvider time)
{
    /// <summary>The shortest time between samples. With the default resync interval, every second reconcile pass takes a sample.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(25);

    /// <summary>The shortest time between samples while a rollout may be waiting for the result.</summary>
    private static readonly TimeSpan PendingInterval = TimeSpan.FromSeconds(5);

    /// <summary>How long samples may fail before the results become unknown.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(60);

    /// <summary>The age from which a configuration needs no settling. The margin allows for clock skew between nodes.</summary>
    private static readonly TimeSpan SettledAge = TimeSpan.FromMinutes(5);

    private readonly Lock _gate = new();
    private readonly long _createdAt = time.GetTimestamp();
    private readonly GroupCounters _counters = new();
    private Dictionary<HealthCheck, CheckTracker> _checks = [];
    private ImmutableArray<HealthResult> _results = [];
    private string? _configuration;
    private TimeSpan _loadedAt;
    private TimeSpan? _requestedAt;

    /// <summary>The time of each requested pod's last sample, or null if the pod has not responded yet.</summary>
    private Dictionary<string, TimeSpan?> _sampledAt = [];
    private bool _hasSample;
    private long _requestCount;

    public TimeSpan IdleTime
    {
        get
        {
            lock (_gate)
            {
                return Now - _requestedAt.GetValueOrDefault();
            }
        }
    }

    private TimeSpan Now => time.GetElapsedTime(_createdAt);

    public static bool IsStopped(ReplicaLive replica) => replica is { Running: false } or { Terminating: true } or { Server.Ready: false };

    public static bool CanSample(ReplicaLive replica) => !IsStopped(replica) && replica is { Server.IsAssumed: false, Address: not null };

    /// <summary>Returns the results of the replicas that can be sampled, by pod UID.</summary>
    public async Task<Dictionary<string, ImmutableArray<HealthResult>>> ObserveAsync(
        List<ReplicaLive> replicas,
        CancellationToken cancellationToken
    )
    {
        var serving = replicas.FindAll(CanSample);
        var configurations = serving.Select(replica => probe.IdentifyConfiguration(replica.Server!)).Distinct();
        var requestNumber = BeginRequest(string.Join('\n', configurations.Order(StringComparer.Ordinal)), serving);
        if (requestNumber is not null)
        {
            var samples = await Task.WhenAll(serving.Select(pod => probe.SampleAsync(pod.Address!, pod.Server!, cancellationToken)));
            var responses = serving.Zip(samples).Where(pair => pair.Second is not null);
            var samplesByPod = responses.ToDictionary(pair => pair.First.PodUid, pair => pair.Second!);
            RecordSamples(requestNumber.Value, replicas.ConvertAll(replica => replica.PodUid), samplesByPod);
        }

        return serving.ToDictionary(replica => replica.PodUid, replica => ListResults(replica.PodUid));
    }

    /// <summary>Returns the number of a new request, or null if the last sample is recent enough.</summary>
    private long? BeginRequest(string configuration, List<ReplicaLive> serving)
    {
        lock (_gate)
        {
            var now = Now;
            var interval = _results.Any(result => result.IsPending) ? PendingInterval : Interval;
            var isRecent = now - _requestedAt < interval;
            if (configuration != _configuration)
            {
                _configuration = configuration;
                _loadedAt = now;
            }
            else if (isRecent && serving.TrueForAll(replica => _sampledAt.ContainsKey(replica.PodUid)))
            {
                return null;
            }

            _requestedAt = now;
            _sampledAt = serving.ToDictionary(replica => replica.PodUid, replica => _sampledAt.GetValueOrDefault(replica.PodUid));
            return ++_requestCount;
        }
    }

    private void RecordSamples(long request, List<string> pods, Dictionary<string, HealthSample> samples)
    {
        lock (_gate)
        {
            // A response that a later request has overtaken would look like a counter reset.
            if (request != _requestCount || samples.Count == 0)
            {
                return;
            }

            var now = Now;
            var lastReload = samples.Values.Max(sample => sample.LoadedAt);
            if (!_hasSample && time.GetUtcNow().ToUnixTimeSeconds() - lastReload >= SettledAge.TotalSeconds)
            {
                _loadedAt = now - SettledAge;
            }

            foreach (var pod in samples.Keys)
            {
                _sampledAt[pod] = now;
            }

            _hasSample = true;
            var checks = _counters.RecordSamples(pods, samples);
            _checks = checks.ToDictionary(sample => sample.Check, sample => _checks.GetValueOrDefault(sample.Check) ?? new(sample.Check));
            _results = [.. checks.Select(sample => _checks[sample.Check].Update(sample, now, _loadedAt, probe.SettleTime))];
        }
    }

    private ImmutableArray<HealthResult> ListResults(string pod)
    {
        lock (_gate)
        {
            var now = Now;
            var isRecentlyLoaded = now - _loadedAt < CheckTracker.MaxEvidenceWait;
            if (_sampledAt.GetValueOrDefault(pod) is not { } sampledAt || now - sampledAt > MaxAge)
            {
                return [.. probe.Checks.Select(check => new HealthResult(check, []) { IsObserved = false, IsSettling = isRecentlyLoaded })];
            }

            return sampledAt < _loadedAt ? [.. _results.Select(result => result with { IsSettling = true })] : _results;
        }
    }
}
