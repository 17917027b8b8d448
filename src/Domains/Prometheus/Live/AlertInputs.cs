namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>The samples that an alert reads, also through recording rules.</summary>
/// <param name="Range">How far back the alert reads.</param>
/// <param name="Delay">The time that a new sample needs to pass through the recording rules.</param>
/// <param name="RequiredSelectors">The selectors of the scraped series without which a condition of the alert has no result.</param>
internal sealed record AlertInputs(TimeSpan Range, TimeSpan Delay, ImmutableArray<string> RequiredSelectors)
{
    /// <summary>The longest range that a rollout lets a new replica fill, as in <c>rate(errors[5m])</c>.</summary>
    public static readonly TimeSpan CommonRange = TimeSpan.FromMinutes(5);

    public static readonly AlertInputs Unknown = new(CommonRange, TimeSpan.Zero, []) { IsComparable = false };

    /// <summary>False if the expression cannot be analyzed, or reads other alerts, which may differ between the replicas.</summary>
    public bool IsComparable { get; init; } = true;

    /// <summary>False if the alert keeps firing without any target, like a watchdog or a single <c>absent()</c>.</summary>
    public bool NeedsSeries { get; init; } = true;

    /// <summary>The time to wait for samples. A few minutes add too little to a range of hours to be worth the wait.</summary>
    public TimeSpan FillTime => Delay + (Range < TimeSpan.FromHours(1) ? new[] { Range, CommonRange }.Min() : TimeSpan.Zero);

    public static AlertInputs Combine(IReadOnlyCollection<AlertInputs> parts) =>
        new(
            parts.Select(part => part.Range).DefaultIfEmpty().Max(),
            parts.Select(part => part.Delay).DefaultIfEmpty().Max(),
            [.. parts.SelectMany(part => part.RequiredSelectors).Distinct()]
        )
        {
            IsComparable = parts.All(part => part.IsComparable),
            NeedsSeries = parts.Count > 1 || parts.Any(part => part.NeedsSeries),
        };
}

internal delegate AlertInputs ReadAlertInputs(LoadedAlertRule rule, LoadedWork work);
