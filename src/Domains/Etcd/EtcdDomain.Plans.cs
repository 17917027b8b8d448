using GitOpsOperator.Domains.Etcd.Faults;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Etcd;

public sealed partial class EtcdDomain
{
    /// <summary>Replaces the fault analysis of plans in simulations, which compute too many plans to analyze each one.</summary>
    internal Func<EtcdDesired, EtcdLive, PlanForecast, PlanForecast>? FaultAnalysisOverride { get; set; }

    protected override PlanForecast Plan(EtcdDesired desired, EtcdLive live)
    {
        var plan = EtcdForecast.ComputePlan(desired, live, RenderCache.For(desired).Hashes);
        if (live.Record is not { FitsQuota: false, Deleted: null })
        {
            return plan;
        }

        var quotaWarning = EtcdSizingAdvice.FindOversizedQuotaWarning(desired.Spec);
        return quotaWarning is null ? plan : plan with { Warnings = plan.Warnings.Add(quotaWarning) };
    }

    protected override PlanForecast AddDetails(EtcdDesired desired, EtcdLive live, PlanForecast plan) =>
        FaultAnalysisOverride?.Invoke(desired, live, plan) ?? _faultChecks.AddFaultAnalysis(desired, live, plan, EtcdHashes.Rendered);

    protected override async Task<ImmutableArray<PlanForecast>> PlanAfterLossAsync(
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
        foreach (var member in live.Members.Where(member => member.Pod?.Node is not null))
        {
            var nodeName = member.Pod!.Node!;
            if (loss == Loss.Node)
            {
                locationByIndex[member.Index] = $"node {nodeName}";
            }
            else
            {
                var zoneName = await ReadZoneAsync(nodeName, cancellationToken);
                locationByIndex[member.Index] = $"zone {zoneName}";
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
