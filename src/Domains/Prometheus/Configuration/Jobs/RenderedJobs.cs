using System.Runtime.CompilerServices;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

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
    private static ImmutableList<(JobCacheKey Key, RenderedJobs Jobs)> _instances = [];

    private readonly ConditionalWeakTable<MonitorObject, Entry> _entries = [];
    private readonly ConditionalWeakTable<MonitorObject, string> _errors = [];
    private ImmutableArray<WeakReference<MarkedJobs>> _files = [];

    private RenderedJobs() { }

    public static RenderedJobs Create(RenderingInput input)
    {
        var key = new JobCacheKey(input.Namespace, input.Name, input.Spec.ToString(), input.Version, input.Options, input.IsAgent);
        lock (CacheLock)
        {
            var jobs = _instances.Find(item => item.Key == key).Jobs ?? new RenderedJobs();

            // Move the entry to the front, so that the least recently used entry is evicted first.
            _instances = [(key, jobs), .. _instances.Where(item => item.Key != key).Take(MaxInstances - 1)];
            return jobs;
        }
    }

    /// <summary>
    /// Returns the cached validation errors of a monitor for this Prometheus, or an empty string if the monitor is valid.
    /// </summary>
    public string FindErrors(MonitorObject monitor, Func<MonitorObject, IEnumerable<string>> find) =>
        _errors.GetValue(monitor, item => string.Join("; ", find(item)));

    /// <inheritdoc cref="JobFiles.Distribute"/>
    public ImmutableArray<MarkedJobs> SplitIntoFiles(ConfigSequence jobs, int minCount)
    {
        var before = _files.Select(file => file.TryGetTarget(out var target) ? target : MarkedJobs.None).ToImmutableArray();
        var files = JobFiles.Distribute(jobs, minCount, before);
        _files = [.. files.Select(file => new WeakReference<MarkedJobs>(file))];
        return files;
    }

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
        if (_entries.TryGetValue(monitor, out var entry))
        {
            context.AddNotes(entry.Notes);
            return entry.Jobs;
        }

        var (noteCount, useCount) = context.Counts;
        ImmutableArray<ConfigNode> jobs = [.. render(context, monitor)];
        if (context.Counts.Uses == useCount)
        {
            _entries.AddOrUpdate(monitor, new(jobs, context.GetNotesSince(noteCount)));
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

    private sealed record Entry(ImmutableArray<ConfigNode> Jobs, ImmutableArray<RenderingNote> Notes);
}
