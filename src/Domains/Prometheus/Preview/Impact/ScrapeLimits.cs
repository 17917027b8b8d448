using System.Text;
using GitOpsOperator.Monitoring.Spec;

namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>Finds the targets that exceed a limit after a change. Prometheus then rejects their whole scrape.</summary>
internal sealed class ScrapeLimits(ServerEvidence server, NewTargets newTargets)
{
    /// <summary>Checking a label limit needs every series of a job.</summary>
    private const int MaxJobsWithLabelLimits = 20;

    private const string ScrapedSamples = "scrape_samples_scraped";
    private const string KeptSamples = "scrape_samples_post_metric_relabeling";

    private static readonly (string Field, Func<AlertLabels, int> Measure)[] LabelLimits =
    [
        ("label_limit", labels => labels.KnownValues.Count),
        ("label_name_length_limit", labels => labels.KnownValues.Keys.Max(Encoding.UTF8.GetByteCount)),
        ("label_value_length_limit", labels => labels.KnownValues.Values.Max(Encoding.UTF8.GetByteCount)),
    ];

    public async Task<List<TargetChange>> MarkFailuresAsync(List<TargetChange> changes, CancellationToken cancellationToken)
    {
        var workingTargets = changes.FindAll(target => target is { Loss: null, Target.IsUp: true });
        var sampleCounts = workingTargets.Exists(target => NeedsSampleCheck(target) || IsLowered(target, "body_size_limit"))
            ? await server.QueryAsync($"{{__name__=~\"{ScrapedSamples}|{KeptSamples}\"}}", cancellationToken)
            : [];
        var countsByLabels = sampleCounts.ToLookup(sample => sample.Labels.ToKey(), sample => (double?)sample.Value);
        var labelJobs = workingTargets
            .Where(NeedsLabelCheck)
            .Select(target => $"{{job={ServerEvidence.Quote(target.Job)}}}")
            .Distinct()
            .ToList();
        var series = labelJobs.Count is > 0 and <= MaxJobsWithLabelLimits
            ? await server.QueryAsync(string.Join(" or on(job) ", labelJobs), cancellationToken)
            : [];
        var seriesByTarget = series.ToLookup(sample => sample.Labels.ToKey(["job", "instance"]), sample => sample.Labels);
        var exceedsTargetLimit = new Dictionary<ScrapeJob, bool?>();
        foreach (var targets in changes.Where(target => target.Loss is null).GroupBy(target => target.After))
        {
            exceedsTargetLimit[targets.Key] = await ExceedsTargetLimitAsync([.. targets], cancellationToken);
        }

        LossCause? FindFailure(TargetChange target)
        {
            double? Count(string metric) => countsByLabels[target.Target.Labels.With(Selector.NameLabel, metric).ToKey()].Max();

            var isTooSlow = target.After.Timeout < target.Before.Timeout && target.Target.ScrapeTime > target.After.Timeout;
            return ToCause(target, "scrape_timeout", isTooSlow)
                ?? ToCause(target, "target_limit", exceedsTargetLimit[target.After])
                ?? ToCause(target, "sample_limit", NeedsSampleCheck(target) ? ExceedsSampleLimit(target, Count) : false)
                ?? ToCause(target, "body_size_limit", IsLowered(target, "body_size_limit") ? ExceedsBodySize(target, Count) : false)
                ?? CheckLabelLimits(target, seriesByTarget[target.Target.Labels.ToKey(["job", "instance"])]);
        }

        return changes.ConvertAll(target =>
            target is { Loss: null, Target.IsUp: true } ? target with { Failure = FindFailure(target) } : target
        );
    }

    /// <param name="keptTargets">The current targets that one job scrapes after the change.</param>
    private async Task<bool?> ExceedsTargetLimitAsync(List<TargetChange> keptTargets, CancellationToken cancellationToken)
    {
        var (before, after) = (keptTargets[0].Before, keptTargets[0].After);
        var limit = ReadLimit(after, "target_limit") * server.ShardCount;
        var (count, isComplete) =
            limit >= double.MaxValue || after.SelectsSameTargets(before)
                ? (0, true)
                : await newTargets.CountAsync(before, after, cancellationToken);
        var isExceeded = Math.Max(count, keptTargets.Count) > limit;
        return isExceeded || isComplete ? isExceeded : null;
    }

    /// <param name="isExceeded">Null if the evidence cannot decide.</param>
    private static LossCause? ToCause(TargetChange target, string field, bool? isExceeded) =>
        isExceeded switch
        {
            true => new(Certainty.Certain, $"a target of {target.After.Title} exceeds {field}, so its scrapes fail"),
            null => new(Certainty.Possible, $"a target of {target.After.Title} may exceed {field}"),
            _ => null,
        };

    /// <summary>The limit applies after metric relabeling. The samples that the old rules drop are not stored.</summary>
    private static bool? ExceedsSampleLimit(TargetChange target, Func<string, double?> count)
    {
        var maxCount = count(target.Relabeling.MayAddSeries ? ScrapedSamples : KeptSamples);
        var isExact = target.Relabeling.MayAddSeries ? !target.After.MetricRules.Any(rule => rule.IsFilter) : !target.Relabeling.AddsFilter;
        var fits = maxCount <= ReadLimit(target.After, "sample_limit");
        return fits || (isExact && maxCount is not null) ? !fits : null;
    }

    /// <summary>Prometheus does not report the size by default, so only a limit far from any usual size of a sample is decided.</summary>
    private static bool? ExceedsBodySize(TargetChange target, Func<string, double?> count) =>
        (ReadLimit(target.After, "body_size_limit") / count(ScrapedSamples)) switch
        {
            < 8 => true,
            > 1024 => false,
            _ => null,
        };

    private static LossCause? CheckLabelLimits(TargetChange target, IEnumerable<AlertLabels> storedLabels)
    {
        var series = NeedsLabelCheck(target) ? storedLabels.Select(labels => target.Predict(labels)).ToList() : null;
        return (
            from limit in series is null ? [] : LabelLimits
            let max = ReadLimit(target.After, limit.Field)
            where max < double.MaxValue
            select ToCause(
                target,
                limit.Field,
                series!.Count == 0 ? null : series.Exists(item => item.NewLabels is { } labels && limit.Measure(labels) > max)
            )
        ).FirstOrDefault(cause => cause is not null);
    }

    private static bool NeedsSampleCheck(TargetChange target) => MayBeReached(target, "sample_limit", target.Relabeling.MayAddSeries);

    private static bool NeedsLabelCheck(TargetChange target) =>
        LabelLimits.Any(limit => MayBeReached(target, limit.Field, target.RewritesLabels));

    private static bool MayBeReached(TargetChange target, string field, bool mayGrow) =>
        IsLowered(target, field) || (mayGrow && ReadLimit(target.After, field) < double.MaxValue);

    private static bool IsLowered(TargetChange target, string field) => ReadLimit(target.After, field) < ReadLimit(target.Before, field);

    /// <summary>A limit of 0 means no limit.</summary>
    private static double ReadLimit(ScrapeJob job, string field) =>
        job.GetText(field) is { } text && (long.TryParse(text, out var limit) || PrometheusSize.TryParse(text, out limit)) && limit > 0
            ? limit
            : double.MaxValue;
}
