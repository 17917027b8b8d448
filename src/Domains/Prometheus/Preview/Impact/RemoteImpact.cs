using GitOpsOperator.Preview.Impact;

namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>Finds the series that remote write or a Thanos sidecar would no longer provide to rules elsewhere.</summary>
internal sealed class RemoteImpact(ScrapeChange change, TraceRequest request, ServerEvidence server)
{
    private const int MaxNamedMetrics = 3;

    /// <summary>Matches the bounds to which Prometheus 3 adds a fraction or an exponent.</summary>
    private const string ReformattedBounds = "-?([0-9]+|0[.]0000.*)";

    private static readonly WriteQueue Sidecar = new("the Thanos sidecar", []);

    /// <summary>With a longer interval, the ranges of common rules no longer contain two samples.</summary>
    private static readonly TimeSpan MaxInterval = TimeSpan.FromMinutes(2);

    private readonly List<AlertLoss> _losses = [];

    private List<WriteQueue> Destinations =>
        field ??= request.Change.Before.HasThanosSidecar ? [.. change.QueuesBefore, Sidecar] : change.QueuesBefore;

    /// <param name="impact">The changed targets, or null if they have not been read.</param>
    public async Task<List<AlertLoss>> ListLossesAsync(ScrapeImpact? impact, CancellationToken cancellationToken)
    {
        if (Destinations.Count == 0)
        {
            return [];
        }

        try
        {
            var editedQueues = CompareDestinations();
            CompareRulesAndLabels();
            foreach (var (before, after) in editedQueues)
            {
                await CompareRelabelingAsync(before, after, cancellationToken);
            }

            if (change.Before.Count > 0)
            {
                CompareTargets(impact ?? await ScrapeImpact.ReadAsync(change, request, server, cancellationToken));
            }

            if (request.Change.Tracer is AlertTracer { UpgradesToVersion3: true } && !request.Change.Before.NeedsVersion3)
            {
                await CompareBoundsAsync(cancellationToken);
            }
        }
        catch (Exception error) when (error is QueryException or RelabelingException)
        {
            // An agent answers no query, so this is no failure of the server.
            _losses.Add(AlertLoss.MayNotFire($"the forwarded series may change, and {error.Message}"));
        }

        return
        [
            .. from loss in _losses
            group loss by loss.Cause into losses
            select losses.First() with
            {
                Alert = "remote alerts",
                Exports = [.. losses.SelectMany(item => item.Exports)],
            },
        ];
    }

    /// <returns>Both versions of each queue whose relabeling changes.</returns>
    private List<(WriteQueue Before, WriteQueue After)> CompareDestinations()
    {
        if (request.Change is { Before.HasThanosSidecar: true, After.HasThanosSidecar: false })
        {
            ReportTotalLoss($"{Sidecar.Title} is removed");
        }

        var editedQueues = new List<(WriteQueue, WriteQueue)>();
        var successors = change.QueuesAfter.ExceptBy(change.QueuesBefore.Select(queue => queue.Text), queue => queue.Text).ToList();
        var predecessors = change.QueuesBefore.ExceptBy(change.QueuesAfter.Select(queue => queue.Text), queue => queue.Text);
        foreach (var before in predecessors.OrderByDescending(queue => successors.Exists(successor => successor.Url == queue.Url)))
        {
            if (successors.MaxBy(successor => successor.Url == before.Url) is not { } after)
            {
                ReportTotalLoss($"{before.Title} is removed");
                continue;
            }

            successors.Remove(after);
            _losses.AddRange(
                after.FindUnpredictableField(before) is { } name ? [AlertLoss.MayNotFire($"{before.Title} changes {name}")] : []
            );
            editedQueues.AddRange(
                after.Rules.Select(rule => rule.Text).SequenceEqual(before.Rules.Select(rule => rule.Text)) ? [] : [(before, after)]
            );
        }

        return editedQueues;
    }

    private void CompareRulesAndLabels()
    {
        var (before, after) = (request.Change.Before, request.Change.After);
        var oldMetrics = before.Recordings.Select(rule => rule.Metric).ToList();
        var removedMetrics = oldMetrics.Except(after.Recordings.Select(rule => rule.Metric)).ToList();
        var editedMetrics = oldMetrics.Intersect(request.Change.ChangedMetrics).Except(removedMetrics).ToList();
        ReportMetrics(Destinations, removedMetrics, metrics => $"no rule records {JoinNames(metrics)}", isCertain: true);
        ReportMetrics(Destinations, editedMetrics, metrics => $"the recording rules of {JoinNames(metrics)} change", isCertain: false);
        _losses.AddRange(
            before
                .ExternalLabels.Except(after.ExternalLabels)
                .Select(label => AlertLoss.MayNotFire($"the external label \"{label.Key}\" changes"))
        );
    }

    private async Task CompareBoundsAsync(CancellationToken cancellationToken)
    {
        string[] selectors = [$"{{le=~\"{ReformattedBounds}\"}}", $"{{quantile=~\"{ReformattedBounds}\"}}"];
        var metrics = (await server.ListMetricsAsync(selectors, cancellationToken)).Order(StringComparer.Ordinal).ToList();
        if (CreateExport(Destinations, metrics, isCertain: false, job: null) is { } export)
        {
            var cause = $"Prometheus 3 stores le and quantile of {JoinNames(export.Metrics)} as floats";
            _losses.Add(AlertLoss.MayNotFire(cause) with { Exports = [export with { ChangesOnlyBounds = true }] });
        }
    }

    private async Task CompareRelabelingAsync(WriteQueue before, WriteQueue after, CancellationToken cancellationToken)
    {
        var sentMetrics = (await server.ListMetricsAsync([], cancellationToken))
            .Where(before.MaySend)
            .Order(StringComparer.Ordinal)
            .ToList();
        var droppedMetrics = sentMetrics.FindAll(metric => !after.MaySend(metric));
        if (droppedMetrics.Count > 0 && droppedMetrics.Count == sentMetrics.Count)
        {
            ReportTotalLoss(
                $"{before.Title} drops every metric",
                new LostExport([before.Url], droppedMetrics, ImmutableDictionary<string, string>.Empty, true)
            );
            return;
        }

        ReportMetrics([before], droppedMetrics, metrics => $"{before.Title} drops {JoinNames(metrics)}", isCertain: true);
        _losses.AddRange(after.HasUnpredictableRule(before) ? [AlertLoss.MayNotFire($"{before.Title} changes its relabeling")] : []);
    }

    private void CompareTargets(ScrapeImpact impact)
    {
        var targets = impact.Targets.FindAll(target => !target.IsCopy);
        var lostTargets = targets.FindAll(target => target is { IsFormer: false, Loss.Certainty: not Certainty.Possible });
        if (lostTargets.Count > 0 && lostTargets.Count == server.KnownTargets?.Count)
        {
            ReportTotalLoss("the server loses all of its current targets");
        }

        var samples = targets.DistinctBy(target =>
            (target.Job, target.Relabeling, target.Loss ?? target.Failure, LosesLabel(target), IsSlowed(target))
        );
        foreach (var target in samples)
        {
            CompareTarget(target, [.. impact.Metrics.Order(StringComparer.Ordinal)]);
        }
    }

    private void CompareTarget(TargetChange target, List<string> metrics)
    {
        if (IsSlowed(target))
        {
            _losses.Add(AlertLoss.MayNotFire($"{target.After.Title} yields fewer samples"));
        }

        var affectsAllMetrics = target.Loss is not null || target.Failure is not null || LosesLabel(target);
        var affectedMetrics = affectsAllMetrics ? metrics : metrics.FindAll(target.Relabeling.MayAffect);
        string Describe(IReadOnlyList<string> sentMetrics) =>
            sentMetrics
                .Select(metric => target.Predict(target.Target.Labels.With(Selector.NameLabel, metric), isAssumed: true).Cause?.Text)
                .FirstOrDefault(cause => cause is not null)
            ?? $"{target.After.Title} changes how it relabels series";

        var isCertain = affectsAllMetrics
            ? (target.Loss ?? target.Failure)?.Certainty == Certainty.Certain
            : affectedMetrics.TrueForAll(target.Relabeling.RejectsName);
        var job = target.Before.MayOverride("job") ? null : target.Job;
        ReportMetrics(Destinations, affectedMetrics, Describe, isCertain, job);

        // A server may forward the results of its recording rules without their inputs.
        var recordings = new LostExport([], affectedMetrics, ToLabels(job), isCertain).FindRecordings(request.Change.Before);
        ReportMetrics(Destinations, [.. recordings.Select(rule => rule.Metric)], _ => Describe(affectedMetrics), isCertain: false);
    }

    private void ReportMetrics(
        List<WriteQueue> destinations,
        List<string> metrics,
        Func<IReadOnlyList<string>, string> describe,
        bool isCertain,
        string? job = null
    )
    {
        if (CreateExport(destinations, metrics, isCertain, job) is { } export)
        {
            _losses.Add(AlertLoss.MayNotFire(describe(export.Metrics)) with { Exports = [export] });
        }
    }

    /// <returns>Null if no destination receives any of the metrics.</returns>
    private static LostExport? CreateExport(List<WriteQueue> destinations, List<string> metrics, bool isCertain, string? job)
    {
        var affectedDestinations = destinations.FindAll(destination => metrics.Exists(destination.MaySend));
        var sentMetrics = metrics.FindAll(metric => affectedDestinations.Exists(destination => destination.MaySend(metric)));
        return sentMetrics is [] ? null : new(affectedDestinations.ConvertAll(queue => queue.Url), sentMetrics, ToLabels(job), isCertain);
    }

    private static Dictionary<string, string> ToLabels(string? job) => job is null ? [] : new() { ["job"] = job };

    private void ReportTotalLoss(string cause, params LostExport[] exports) =>
        _losses.Add(new(AlertLossKind.AtRisk, "would lose all samples", cause) { Exports = exports });

    private static bool LosesLabel(TargetChange target) =>
        target.Before.HonorsLabels != target.After.HonorsLabels
        || target.Target.Labels.KnownValues.Except(target.NewLabels.KnownValues).Any();

    private static bool IsSlowed(TargetChange target) => target.NewInterval > target.Target.Interval && target.NewInterval > MaxInterval;

    private static string JoinNames(IReadOnlyList<string> metrics) => PreviewMessages.JoinNames(metrics, MaxNamedMetrics);
}
