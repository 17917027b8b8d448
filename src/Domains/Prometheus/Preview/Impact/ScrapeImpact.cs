using GitOpsOperator.Preview.Impact;

namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>The changed targets of a server. It decides which selectors they can affect, so that only those need a query.</summary>
internal sealed class ScrapeImpact
{
    private const int MaxListedJobs = 20;

    /// <summary>One target for each combination of a job and the kind of its change, by the label <c>job</c>.</summary>
    private readonly ILookup<string, TargetChange> _samplesByJob;
    private readonly List<TargetChange> _rewrittenSamples;
    private readonly TimeSpan _maxNewInterval;

    /// <summary>The metrics of the rewritten jobs.</summary>
    private HashSet<string> _metrics = [];

    /// <summary>The metrics that those jobs may store under another job's name, as a Pushgateway does.</summary>
    private HashSet<string> _renamedJobMetrics = [];

    private ScrapeImpact(List<TargetChange> targets)
    {
        Targets = targets.FindAll(target => IsRewritten(target) || target.NewInterval != target.Target.Interval);
        var samples = Targets.DistinctBy(target => (target.Job, target.Relabeling, target.AffectsAllSeries, target.NewInterval)).ToList();
        _samplesByJob = samples.ToLookup(target => target.Job);
        _rewrittenSamples = samples.FindAll(IsRewritten);
        _maxNewInterval = Targets.Where(IsSlower).Select(target => target.NewInterval).DefaultIfEmpty().Max();
        OverridingTargets = Targets.FindAll(target => target.Before.MayOverride("job") || target.Before.MayOverride("instance"));
    }

    public static ScrapeImpact None { get; } = new([]);

    public List<TargetChange> Targets { get; }

    /// <summary>The targets whose series can have another job or instance than the target.</summary>
    public List<TargetChange> OverridingTargets { get; }

    /// <summary>The metrics that the rewritten jobs may store.</summary>
    public IEnumerable<string> Metrics => _metrics.Union(_renamedJobMetrics);

    public static async Task<ScrapeImpact> ReadAsync(
        ScrapeChange change,
        TraceRequest request,
        ServerEvidence server,
        CancellationToken cancellationToken
    )
    {
        var targets = await new TargetPrediction(change, request, server).PredictAsync(cancellationToken);
        var newTargets = new NewTargets(change, server);
        var copies = RuleGraph.HasJoins(request.Change.After) ? await newTargets.FindCopiesAsync(targets, cancellationToken) : [];
        var impact = new ScrapeImpact([
            .. await new ScrapeLimits(server, newTargets).MarkFailuresAsync(targets, cancellationToken),
            .. copies,
        ]);
        async Task<HashSet<string>> ListMetricsAsync(IEnumerable<string> selectors) =>
            selectors.Distinct().ToList() switch
            {
                [] => [],
                var list => await server.ListMetricsAsync(list.Count > MaxListedJobs ? [] : list, cancellationToken),
            };

        impact._metrics = await ListMetricsAsync(impact._rewrittenSamples.Select(target => $"{{job={ServerEvidence.Quote(target.Job)}}}"));
        impact._renamedJobMetrics = await ListMetricsAsync(impact.OverridingTargets.Where(IsRewritten).Select(SelectSeriesOfOtherJobs));
        return impact;
    }

    public bool MayAffect(Selector selector)
    {
        var samples = selector.Job is { } job ? _samplesByJob[job] : _samplesByJob.SelectMany(targets => targets);
        var isTooSlow = selector.MaxInterval <= _maxNewInterval && samples.Concat(OverridingTargets).Any(IsSlower);
        var mayHaveSeries = selector.Metric is null || selector.Job is not null || ListPossibleJobs(selector.Metric).Any();
        var mayHaveRenamedSeries = selector.Metric is null ? _renamedJobMetrics.Count > 0 : _renamedJobMetrics.Contains(selector.Metric);
        var candidates = (mayHaveSeries ? samples : []).Concat(mayHaveRenamedSeries ? OverridingTargets : []);
        return isTooSlow || candidates.Any(target => target.AffectsAllSeries || target.Relabeling.MayAffect(selector.Metric));
    }

    /// <summary>Lists the changed jobs that may export a metric. A new rule that drops it by name suggests that its job does.</summary>
    public IEnumerable<string> ListPossibleJobs(string metric) =>
        _rewrittenSamples
            .Where(target => _metrics.Contains(metric) || target.Relabeling.DropsByName(metric))
            .Select(target => target.Job)
            .Distinct();

    /// <summary>Returns the changed job that has had series of a metric, or null if the index does not show which job that is.</summary>
    public string? FindJobWithHistory(string metric) =>
        _metrics.Contains(metric) && _rewrittenSamples.DistinctBy(target => target.Job).ToList() is [var only] ? only.Job : null;

    private static string SelectSeriesOfOtherJobs(TargetChange target)
    {
        var matchers =
            from label in target.Target.Labels.Without(["job", "instance", "namespace", "pod", "node"]).KnownValues
            where !target.Before.MetricRules.Any(rule => rule.MayWrite(label.Key)) && label.Key.All(IsNameCharacter)
            select $",{label.Key}={ServerEvidence.Quote(label.Value)}";
        return $"{{__name__!=\"\",job!={ServerEvidence.Quote(target.Job)}{string.Concat(matchers)}}}";
    }

    public static bool IsNameCharacter(char character) => char.IsAsciiLetterOrDigit(character) || character == '_';

    private static bool IsRewritten(TargetChange target) => target.AffectsAllSeries || target.Relabeling.AddsFilter;

    private static bool IsSlower(TargetChange target) => target.NewInterval > target.Target.Interval;
}
