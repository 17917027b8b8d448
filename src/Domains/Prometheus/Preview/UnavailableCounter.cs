using GitOpsOperator.Reconcile.Preview;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>Reports every count as unknown, for a Prometheus that cannot be queried.</summary>
/// <param name="reason">The reason, as a clause.</param>
internal sealed class UnavailableCounter(string reason) : ISeriesCounter
{
    public static string Explain(string reason) => $"some series were not checked, because {reason}";

    public static SeriesPreview Describe(string reason) => new(null, null) { Notes = [Explain(reason)] };

    public Task<SeriesPreview> CountAsync(
        AlertRule rule,
        AlertRule? formerRule,
        IReadOnlySet<string> recordedMetrics,
        QueryBudget budget,
        CancellationToken cancellationToken
    ) => Task.FromResult(Describe(reason));
}
