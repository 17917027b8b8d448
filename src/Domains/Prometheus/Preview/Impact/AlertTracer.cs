using GitOpsOperator.Preview.Impact;

namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>Follows the series of a Prometheus from their targets to its alerts. It queries only what a change can affect.</summary>
/// <param name="restrictToTenant">Restricts a selector to the series that a rule may read, or throws <see cref="QueryException"/>.</param>
/// <param name="compareJobs">Returns the changed scrape jobs, or null if the server's configuration is unknown.</param>
internal sealed class AlertTracer(
    IQueryTransport transport,
    Func<AlertRule, string, string> restrictToTenant,
    Func<ScrapeChange?> compareJobs
) : IAlertTracer
{
    private readonly Lazy<ScrapeChange?> _scrapeChange = new(compareJobs);

    public bool AddsTargets => UpgradesToVersion3 || _scrapeChange.Value?.AddsTargets == true;

    /// <summary>True if the change divides the targets among several shards in a new way.</summary>
    public bool SplitsTargets { get; init; }

    public bool UpgradesToVersion3 { get; init; }

    public async Task<TraceResult> TraceAsync(TraceRequest request, QueryBudget budget, CancellationToken cancellationToken)
    {
        var result = new TraceResult();
        var server = new ServerEvidence(new(transport, budget), budget, transport.Shards);
        var existingAlerts = request.Change.Pairs.Where(pair => pair.IsKept).ToList();
        var change = _scrapeChange.Value;
        var changedJobs = change?.Before.Count > 0 || (change?.After.Count > 0 && RuleGraph.HasJoins(request.Change.After)) ? change : null;
        ScrapeImpact? impact = null;
        async Task<List<AlertLoss>> ListRemoteLossesAsync() =>
            change is null ? [] : await new RemoteImpact(change, request, server).ListLossesAsync(impact, cancellationToken);

        if (existingAlerts.Count == 0)
        {
            result.Losses.AddRange(await ListRemoteLossesAsync());
            return result;
        }

        var upgrade = UpgradesToVersion3 ? new UpgradeImpact(request.Change.After) : null;

        // Until the changed targets are known, every alert that reads a series is at stake.
        var alertsAtStake = existingAlerts.Where(pair => ExpressionAnalysis.Analyze(pair.Rule!.Expression)?.Selectors.IsEmpty != true);
        try
        {
            impact = changedJobs is null
                ? ScrapeImpact.None
                : await ScrapeImpact.ReadAsync(changedJobs, request, server, cancellationToken);
            var rules = new RuleGraph(request.Change, selector => impact.MayAffect(selector) || upgrade?.MayAffect(selector) == true);
            alertsAtStake = [.. rules.ListAffectedAlerts()];
            List<RulePair> tracedAlerts = [.. alertsAtStake.Union(request.RoutedRules)];
            if (tracedAlerts.Count > 0)
            {
                var tracing = new SeriesTracing(request, server, impact, rules, restrictToTenant)
                {
                    AddsTargets = AddsTargets,
                    CanListTargets = change is not null,
                    Upgrade = upgrade,
                };
                await tracing.RunAsync(tracedAlerts, result, cancellationToken);
            }
            else if (request.NeedsFiringAlerts && budget.RefusalReason is null)
            {
                result.Firing.AddRange(await server.ListFiringAlertsAsync(cancellationToken));
            }
        }
        catch (Exception error) when (error is QueryException or RelabelingException)
        {
            result = new() { Failure = (error as QueryException)?.Failure ?? new(ReplayFailureKind.NotReplayed, error.Message) };
            result.Losses.AddRange(alertsAtStake.Select(pair => AlertLoss.MayNotFire(error.Message) with { Alert = pair.Title }));
        }

        result.Losses.AddRange(await ListRemoteLossesAsync());
        result.Losses.AddRange(upgrade?.ListInvalidAlerts(existingAlerts) ?? []);
        if (SplitsTargets)
        {
            result.Losses.AddRange(await new ShardImpact(request.Change, server, restrictToTenant).ListLossesAsync(cancellationToken));
        }

        return result;
    }
}
