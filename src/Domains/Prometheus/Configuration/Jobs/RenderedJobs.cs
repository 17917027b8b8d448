using System.Runtime.CompilerServices;

namespace GitOpsOperator.Domains.Prometheus.Configuration.Jobs;

/// <summary>
/// Caches the rendered scrape jobs of one Prometheus, so that only changed monitors are rendered again. A cached job depends only on the
/// monitor's manifest and the Prometheus manifest. A cache entry is kept for as long as the monitor's manifest is in memory.
/// </summary>
internal sealed class RenderedJobs
{
    /// <summary>
    /// The maximum number of Prometheus instances whose jobs are cached. With more instances, rendering is slower but still correct.
    /// </summary>
    private const int MaxInstances = 32;

    private static readonly Lock CacheLock = new();
    private static ImmutableList<(JobCacheKey Key, RenderedJobs Jobs)> _recentInstances = [];

    private readonly ConditionalWeakTable<MonitorObject, CachedMonitor> _jobsByMonitor = [];
    private readonly ConditionalWeakTable<MonitorObject, string> _errorsByMonitor = [];
    private ImmutableArray<WeakReference<MarkedJobs>> _files = [];

    private RenderedJobs() { }

    public static RenderedJobs GetOrCreate(RenderingInput input)
    {
        var key = new JobCacheKey(input.Namespace, input.Name, input.Spec.ToString(), input.Version, input.Options, input.IsAgent);
        lock (CacheLock)
        {
            var jobs = _recentInstances.Find(instance => instance.Key == key).Jobs ?? new RenderedJobs();

            // Move the entry to the front, so that the least recently used entry is evicted first.
            var otherInstances = _recentInstances.Where(instance => instance.Key != key).Take(MaxInstances - 1);
            _recentInstances = [(key, jobs), .. otherInstances];
            return jobs;
        }
    }

    /// <summary>
    /// Returns the cached validation errors of a monitor for this Prometheus, or an empty string if the monitor is valid.
    /// </summary>
    public string GetOrComputeErrors(MonitorObject monitor, Func<MonitorObject, IEnumerable<string>> validate) =>
        _errorsByMonitor.GetValue(monitor, uncachedMonitor => string.Join("; ", validate(uncachedMonitor)));

    /// <inheritdoc cref="JobFiles.Distribute"/>
    public ImmutableArray<MarkedJobs> SplitIntoCachedFiles(ConfigSequence jobs, int minCount)
    {
        var previousFiles = _files.Select(GetFileOrNone).ToImmutableArray();
        var files = JobFiles.Distribute(jobs, minCount, previousFiles);
        _files = [.. files.Select(file => new WeakReference<MarkedJobs>(file))];
        return files;
    }

    private static MarkedJobs GetFileOrNone(WeakReference<MarkedJobs> reference) =>
        reference.TryGetTarget(out var file) ? file : MarkedJobs.None;

    /// <summary>
    /// Returns the scrape jobs of a monitor, rendering them on a cache miss. Jobs that use a Secret or ConfigMap are never cached, because
    /// the referenced value can change.
    /// </summary>
    public ImmutableArray<ConfigNode> GetOrRender(
        RenderingContext context,
        MonitorObject monitor,
        Func<RenderingContext, MonitorObject, IEnumerable<ConfigNode>> render
    )
    {
        if (_jobsByMonitor.TryGetValue(monitor, out var cachedMonitor))
        {
            context.AddNotes(cachedMonitor.Notes);
            return cachedMonitor.Jobs;
        }

        var initialNoteCount = context.NoteCount;
        var initialUseCount = context.UseCount;
        ImmutableArray<ConfigNode> jobs = [.. render(context, monitor)];
        var usesSecretOrConfigMap = context.UseCount != initialUseCount;
        if (!usesSecretOrConfigMap)
        {
            _jobsByMonitor.AddOrUpdate(monitor, new CachedMonitor(jobs, context.GetNotesSince(initialNoteCount)));
        }

        return jobs;
    }

    private sealed record JobCacheKey(
        string Namespace,
        string Name,
        string Spec,
        PrometheusVersion Version,
        RenderingOptions Options,
        bool IsAgent
    );

    private sealed record CachedMonitor(ImmutableArray<ConfigNode> Jobs, ImmutableArray<RenderingNote> Notes);
}
