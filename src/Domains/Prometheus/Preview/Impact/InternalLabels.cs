using static GitOpsOperator.Domains.Prometheus.Preview.Impact.ScrapeJob;

namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>Applies labels such as <c>__scrape_interval__</c>, with which relabeling overrides a job's fields for one target.</summary>
internal static class InternalLabels
{
    public static bool Contains(string name) => name.StartsWith("__", StringComparison.Ordinal);

    public static TargetChange Apply(TargetChange target, AlertLabels oldLabels, AlertLabels newLabels)
    {
        TimeSpan ReadDuration(string name) => PrometheusDuration.TryParse(newLabels.Find(name), out var duration) ? duration : default;

        var (title, interval, timeout) = (target.After.Title, ReadDuration(IntervalLabel), ReadDuration(TimeoutLabel));
        if (timeout == TimeSpan.Zero || timeout > interval)
        {
            var cause = $"{title} gives a target an invalid {IntervalLabel} or {TimeoutLabel}. The timeout must not exceed the interval";
            return target with { Loss = new(Certainty.Certain, cause) };
        }

        var doubts =
            from name in newLabels.KnownValues.Keys
            where IsSetting(name) && oldLabels.Find(name) != newLabels.Find(name)
            where name is TimeoutLabel ? timeout < target.After.Timeout : name is not IntervalLabel
            select new LossCause(Certainty.Possible, $"{title} changes {name}, which only a scrape can test");
        var knowsInterval = target.Target.Interval > TimeSpan.Zero;
        return target with { NewInterval = knowsInterval ? interval : target.NewInterval, Loss = target.Loss ?? doubts.FirstOrDefault() };
    }

    private static bool IsSetting(string name) =>
        Contains(name) && name.EndsWith("__", StringComparison.Ordinal) && !name.StartsWith("__tmp", StringComparison.Ordinal);
}
