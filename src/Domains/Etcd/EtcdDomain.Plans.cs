using GitOpsOperator.Domains.Etcd.Faults;
using GitOpsOperator.Domains.Etcd.Planning.Forecasting;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Etcd;

public sealed partial class EtcdDomain : IPlanAnalyzer<EtcdDesired, EtcdLive>
{
    /// <summary>Replaces the fault analysis of plans in simulations, which compute too many plans to analyze each one.</summary>
    internal Func<EtcdDesired, EtcdLive, PlanForecast, PlanForecast>? FaultAnalysisOverride { get; set; }

    protected override PlanForecast Plan(EtcdDesired desired, EtcdLive live)
    {
        var forecast = EtcdForecast.ComputePlan(desired, live, RenderCache.For(desired).Hashes);
        var quotaMayExceedVolume = live.Record is { FitsQuota: false, Deleted: null };
        var quotaWarning = quotaMayExceedVolume ? EtcdSizingAdvice.FindOversizedQuotaWarning(desired.Spec) : null;
        return quotaWarning is null ? forecast : forecast with { Warnings = forecast.Warnings.Add(quotaWarning) };
    }

    protected override Task<PlanForecast?> PlanRevertAsync(
        EtcdDesired desired,
        EtcdLive observed,
        EtcdLive end,
        CancellationToken cancellationToken
    ) => Task.FromResult(EtcdForecast.ComputeRevert(desired, observed, end));

    public PlanForecast AddDetails(EtcdDesired desired, EtcdLive live, PlanForecast plan) =>
        FaultAnalysisOverride?.Invoke(desired, live, plan) ?? _faultChecks.AddFaultAnalysis(desired, live, plan, EtcdHashes.Rendered);

    public async Task<ImmutableArray<PlanForecast>> PlanAfterLossAsync(
        Loss loss,
        EtcdDesired desired,
        EtcdLive live,
        CancellationToken cancellationToken
    )
    {
        if (loss == Loss.Member)
        {
            return LossForecast.ForecastLosses(desired, live, locationByIndex: null, EtcdHashes.Rendered.WithCache());
        }

        var locationByIndex = new Dictionary<int, string>();
        foreach (var member in live.Members)
        {
            if (member.Pod?.Node is { } nodeName)
            {
                locationByIndex[member.Index] =
                    loss == Loss.Node ? $"node {nodeName}" : $"zone {await ReadZoneAsync(nodeName, cancellationToken)}";
            }
        }

        return LossForecast.ForecastLosses(desired, live, locationByIndex, EtcdHashes.Rendered.WithCache());
    }

    private async Task<string> ReadZoneAsync(string nodeName, CancellationToken cancellationToken) =>
        await _nodes.ReadZoneAsync(nodeName, cancellationToken)
        ?? throw new CommandException(
            $"Cannot determine the zone of node {nodeName}. Make sure that the node has the label {NodeStates.ZoneLabel} and that this "
                + "account has permission to get nodes"
        );
}
