namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>What a change does to one target that the server scrapes now.</summary>
/// <param name="After">The job that scrapes the target after the change. For a lost target, this is the old job.</param>
/// <param name="NewLabels">The target's labels after the change.</param>
internal sealed record TargetChange(
    LiveTarget Target,
    ScrapeJob Before,
    ScrapeJob After,
    AlertLabels NewLabels,
    MetricRelabeling Relabeling
)
{
    private const string ExportedPrefix = "exported_";

    /// <summary>Prometheus writes these series itself, also for a failed scrape, and does not relabel them.</summary>
    private static readonly HashSet<string> ReportMetrics =
    [
        "up",
        "scrape_duration_seconds",
        "scrape_samples_scraped",
        "scrape_samples_post_metric_relabeling",
        "scrape_series_added",
        "scrape_timeout_seconds",
        "scrape_sample_limit",
        "scrape_body_size_bytes",
    ];

    /// <summary>The reason why the server no longer scrapes the target, or may get other series from it. Null if it remains.</summary>
    public LossCause? Loss { get; init; }

    /// <summary>The reason why the target's scrapes fail after the change, or null.</summary>
    public LossCause? Failure { get; init; }

    /// <summary>A relabeling rule can override the job's interval.</summary>
    public TimeSpan NewInterval { get; init; } = Target.Interval == Before.Interval ? After.Interval : Target.Interval;

    /// <summary>True if another path of the same exporter has equal labels, so that a series can come from either.</summary>
    public bool SharesLabels { get; init; }

    /// <summary>True if the target exists only in the stored series.</summary>
    public bool IsFormer { get; init; }

    /// <summary>True if the new job scrapes the target in addition to the old job.</summary>
    public bool IsCopy { get; init; }

    public string Job => Target.Labels.Find("job")!;

    public bool RewritesLabels =>
        Relabeling.RewritesLabels
        || Before.HonorsLabels != After.HonorsLabels
        || (NewLabels != Target.Labels && NewLabels.ToKey() != Target.Labels.ToKey());

    /// <summary>True if the change can affect the series of every metric.</summary>
    public bool AffectsAllSeries => Loss is not null || Failure is not null || RewritesLabels;

    /// <summary>Returns what the change does to one series of the target.</summary>
    public StoredSeries Predict(AlertLabels storedLabels, bool isAssumed = false)
    {
        var series = new StoredSeries(storedLabels)
        {
            Rate = new(Target.Interval, Before.Title),
            NewRate = new(NewInterval, After.Title),
            IsAssumed = isAssumed,
            CopyCause = IsCopy ? $"{After.Title} scrapes a target of {Before.Title} a second time" : null,
        };

        var metric = series.Labels.Find(Selector.NameLabel)!;
        var isReport = ReportMetrics.Contains(metric);
        var loss = Loss ?? (isReport && Failure?.Certainty != Certainty.Possible ? null : Failure);
        if (loss is not null)
        {
            (series.NewLabels, series.Cause) = (null, loss);
        }
        else if (isReport)
        {
            series.NewLabels = ReplaceTargetLabels(series.Labels, honoredBefore: false, honorsAfter: false);
            var change = MetricRelabeling.DescribeDifference(series.Labels, series.NewLabels, After.Title);
            (series.Cause, series.Failure) = (change is null ? null : new(Certainty.Certain, change), metric == "up" ? Failure : null);
        }
        else
        {
            var labels = ReplaceTargetLabels(series.Labels, Before.HonorsLabels, After.HonorsLabels);
            (series.NewLabels, series.Cause) = Relabeling.Apply(series, labels, NewLabels);
        }

        series.Cause = SharesLabels && series.Cause is { } cause ? cause with { Certainty = Certainty.Possible } : series.Cause;
        return series;
    }

    /// <summary>If the exporter and the target set the same label, the exporter's wins only with <c>honor_labels</c>.</summary>
    private AlertLabels ReplaceTargetLabels(AlertLabels labels, bool honoredBefore, bool honorsAfter)
    {
        foreach (var name in Target.Labels.KnownValues.Keys.Union(NewLabels.KnownValues.Keys))
        {
            var (oldValue, newValue, storedValue) = (Target.Labels.Find(name)!, NewLabels.Find(name)!, labels.Find(name)!);
            if (oldValue == newValue && honoredBefore == honorsAfter)
            {
                continue;
            }

            var wasRenamed = oldValue != "" && !honoredBefore;
            var exporterValue =
                wasRenamed ? labels.Find(ExportedPrefix + name)!
                : storedValue == oldValue ? ""
                : storedValue;
            labels = wasRenamed ? labels.Without([ExportedPrefix + name]) : labels;
            labels = exporterValue switch
            {
                "" => labels.With(name, newValue),
                _ when honorsAfter || newValue == "" => labels.With(name, exporterValue),
                _ => labels.With(name, newValue).With(ExportedPrefix + name, exporterValue),
            };
        }

        return labels;
    }
}
