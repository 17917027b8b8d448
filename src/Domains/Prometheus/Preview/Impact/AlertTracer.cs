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
    private static readonly AlertLoss LossUntilRestart = new(
        AlertLossKind.Outage,
        "would not work until the pods restart",
        "Prometheus 2 loads the new rule first, so a matcher must accept both forms, as in le=~\"1|1.0\""
    );

    private readonly Lazy<ScrapeChange?> _scrapeChange = new(compareJobs);

    public bool AddsTargets => _scrapeChange.Value?.AddsTargets == true;

    /// <summary>True if the server has several shards after the change.</summary>
    public bool IsSharded { get; init; }

    public bool ChangesShardCount { get; init; }

    /// <summary>Null unless the server needs Prometheus 3 after the change, while a replica still runs Prometheus 2.</summary>
    public UpgradeImpact? PendingUpgrade { get; init; }

    /// <summary>True if an upgrade is pending, and the active configuration is still meant for Prometheus 2.</summary>
    public bool UpgradesToVersion3 { get; init; }

    public async Task<TraceResult> TraceAsync(TraceRequest request, QueryBudget budget, CancellationToken cancellationToken)
    {
        var server = new ServerEvidence(new(transport, budget), budget, transport.Shards);
        var alerts = request.Change.Pairs.Where(pair => pair.Rule is not null).ToList();
        var rewrittenAlerts = IsSharded || PendingUpgrade is not null ? ListRewrittenAlerts(request.Change) : [];
        var startsUpgrade = UpgradesToVersion3 && !request.Change.Before.NeedsVersion3;
        var upgradedAlerts = PendingUpgrade is not null && (startsUpgrade || ChangesBoundRelabeling()) ? alerts : rewrittenAlerts;
        var upgrade = upgradedAlerts.Count > 0 ? PendingUpgrade : null;
        var result = await TraceSeriesAsync(request, server, budget, upgrade, cancellationToken);
        if (upgrade is not null)
        {
            result.Losses.RemoveAll(loss => BoundNormalization.IsCauseOf(loss) && !upgradedAlerts.Exists(pair => pair.Title == loss.Alert));
            result.Losses.AddRange(upgrade.ListInvalidAlerts(upgradedAlerts));
        }

        // The operator publishes the rules before it restarts a pod, so they must also work on the series of Prometheus 2.
        if (upgrade is not null && result.Failure is null && rewrittenAlerts.Exists(pair => pair.IsKept))
        {
            var untilRestart = await TraceSeriesAsync(request, server, budget, upgrade: null, cancellationToken);
            result.Failure = untilRestart.Failure;
            result.Losses.AddRange([
                .. from loss in untilRestart.Losses.ExceptBy(result.Losses.Select(known => known.Alert), found => found.Alert)
                let isCausedByEdit = untilRestart.Failure is null && rewrittenAlerts.Exists(pair => pair.Title == loss.Alert)
                select isCausedByEdit ? LossUntilRestart with { Alert = loss.Alert } : loss,
            ]);
        }

        if (IsSharded)
        {
            var shards = new ShardImpact(request.Change, server, restrictToTenant);
            result.Losses.AddRange(await shards.ListLossesAsync(ChangesShardCount ? alerts : rewrittenAlerts, cancellationToken));
        }

        return result;
    }

    /// <summary>Lists the new alerts, and those that read their series in another way. A new threshold does not count.</summary>
    private static List<RulePair> ListRewrittenAlerts(RuleChange change) =>
        [.. change.Pairs.Where(pair => pair.PreviousRule is null), .. new RuleGraph(change, mayAffect: _ => false).ListAffectedAlerts()];

    private bool ChangesBoundRelabeling() =>
        _scrapeChange.Value is { } change
        && change.Before.Values.Concat(change.After.Values).SelectMany(BoundNormalization.ListBoundRules).Any();

    private async Task<TraceResult> TraceSeriesAsync(
        TraceRequest request,
        ServerEvidence server,
        QueryBudget budget,
        UpgradeImpact? upgrade,
        CancellationToken cancellationToken
    )
    {
        var result = new TraceResult();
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
                await (upgrade?.ReadTargetsAsync(change, server, cancellationToken) ?? Task.CompletedTask);
                var tracing = new SeriesTracing(request, server, impact, rules, restrictToTenant)
                {
                    ChangesSeries = AddsTargets || impact.Targets.Count > 0 || PendingUpgrade is not null,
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
        return result;
    }
}
