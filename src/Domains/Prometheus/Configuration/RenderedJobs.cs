using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// Jobs of monitors as one Prometheus was last given them. A monitor's own document and that of the Prometheus are all that they are made
/// of, so of ten thousand monitors only those that have changed are rendered again. They are kept for as long as the documents are.
/// </summary>
internal sealed class RenderedJobs
{
    /// <summary>The number of Prometheus whose jobs are cached. Jobs of further ones are rendered again, which only takes longer.</summary>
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

            // The one that was asked for last is forgotten last.
            _known = [known, .. _known.Where(one => one.Basis != basis).Take(Most - 1)];
            return known.Jobs;
        }
    }

    /// <summary>What is wrong with a monitor for this Prometheus; empty where nothing is. It is looked for once.</summary>
    public string FaultsOf(MonitorObject monitor, Func<MonitorObject, IEnumerable<string>> find) =>
        _faults.GetValue(monitor, one => string.Join("; ", find(one)));

    /// <summary>
    /// The files that these jobs are in, where one Secret cannot hold them. One whose jobs are the same as last time is not put together
    /// again, for as long as anybody has it.
    /// </summary>
    /// <inheritdoc cref="JobFiles.Distribute"/>
    public ImmutableArray<MarkedJobs> Divide(ConfigSequence jobs, int atLeast)
    {
        var before = _files.Select(file => file.TryGetTarget(out var known) ? known : MarkedJobs.None).ToImmutableArray();
        var files = JobFiles.Distribute(jobs, atLeast, before);
        _files = [.. files.Select(file => new WeakReference<MarkedJobs>(file))];
        return files;
    }

    /// <summary>Renders what is not known. What needs a Secret is never kept: its value may be another one the next time.</summary>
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
