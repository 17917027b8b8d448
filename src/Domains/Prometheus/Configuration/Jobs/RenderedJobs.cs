using System.Collections.Immutable;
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
    private const int Most = 32;

    private static readonly Lock Change = new();
    private static ImmutableList<(Basis Basis, RenderedJobs Jobs)> _known = [];

    private readonly ConditionalWeakTable<MonitorObject, Entry> _entries = [];
    private readonly ConditionalWeakTable<MonitorObject, string> _faults = [];
    private ImmutableArray<WeakReference<MarkedJobs>> _files = [];

    private RenderedJobs() { }

    public static RenderedJobs Create(RenderingInput input)
    {
        var basis = new Basis(input.Namespace, input.Name, input.Spec.ToString(), input.Version, input.Options, input.IsAgent);
        lock (Change)
        {
            var known = _known.Find(one => one.Basis == basis);
            known = known.Jobs is null ? (basis, new()) : known;

            // Move the entry to the front, so that the least recently used entry is evicted first.
            _known = [known, .. _known.Where(one => one.Basis != basis).Take(Most - 1)];
            return known.Jobs;
        }
    }

    /// <summary>
    /// Returns the cached validation errors of a monitor for this Prometheus, or an empty string if the monitor is valid.
    /// </summary>
    public string FindErrors(MonitorObject monitor, Func<MonitorObject, IEnumerable<string>> find) =>
        _faults.GetValue(monitor, one => string.Join("; ", find(one)));

    /// <summary>
    /// Distributes the scrape jobs across files if the jobs do not fit into one Secret. A file from the previous call is reused if the file
    /// is still in memory and its jobs have not changed.
    /// </summary>
    /// <inheritdoc cref="JobFiles.Distribute"/>
    public ImmutableArray<MarkedJobs> Divide(ConfigSequence jobs, int atLeast)
    {
        var before = _files.Select(file => file.TryGetTarget(out var known) ? known : MarkedJobs.None).ToImmutableArray();
        var files = JobFiles.Distribute(jobs, atLeast, before);
        _files = [.. files.Select(file => new WeakReference<MarkedJobs>(file))];
        return files;
    }

    /// <summary>
    /// Returns the scrape jobs of a monitor, rendering them on a cache miss. Jobs that use a Secret or ConfigMap are never cached, because
    /// the referenced value can change.
    /// </summary>
    public ImmutableArray<ConfigNode> Get(
        RenderingContext context,
        MonitorObject monitor,
        Func<RenderingContext, MonitorObject, IEnumerable<ConfigNode>> render
    )
    {
        if (_entries.TryGetValue(monitor, out var known))
        {
            context.Add(known.Notes);
            return known.Jobs;
        }

        var (notes, uses) = context.Left;
        ImmutableArray<ConfigNode> jobs = [.. render(context, monitor)];
        if (context.Left.Uses == uses)
        {
            _entries.AddOrUpdate(monitor, new(jobs, context.NotesSince(notes)));
        }

        return jobs;
    }

    private sealed record Basis(
        string Namespace,
        string Name,
        string Spec,
        PrometheusVersion Version,
        RenderingOptions Options,
        bool IsAgent
    );

    private sealed record Entry(ImmutableArray<ConfigNode> Jobs, ImmutableArray<RenderingNote> Notes);
}
