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
        var warning = live.Record is { FitsQuota: false, Deleted: null } ? EtcdSizingAdvice.DescribeUnfittedQuota(desired.Spec) : null;
        return warning is null ? plan : plan with { Warnings = plan.Warnings.Add(warning) };
    }

    protected override PlanForecast AddDetails(EtcdDesired desired, EtcdLive live, PlanForecast plan) =>
        FaultAnalysisOverride?.Invoke(desired, live, plan) ?? _faultChecks.Check(desired, live, plan, EtcdHashes.Rendered);

    protected override async Task<ImmutableArray<PlanForecast>> PlanAfterLossAsync(
        Loss loss,
        EtcdDesired desired,
        EtcdLive live,
        CancellationToken cancellationToken
    )
    {
        if (loss == Loss.Member)
        {
            return LossForecast.ForecastLosses(desired, live, locations: null, EtcdHashes.Rendered.WithCache());
        }

        var locations = new Dictionary<int, string>();
        foreach (var member in live.Members.Where(member => member.Pod?.Node is not null))
        {
            var node = member.Pod!.Node!;
            locations[member.Index] = loss == Loss.Node ? $"node {node}" : $"zone {await ReadZoneAsync(node, cancellationToken)}";
        }

        return LossForecast.ForecastLosses(desired, live, locations, EtcdHashes.Rendered.WithCache());
    }

    private async Task<string> ReadZoneAsync(string node, CancellationToken cancellationToken) =>
        await _nodes.ReadZoneAsync(node, cancellationToken)
        ?? throw new CommandException(
            $"Cannot determine the zone of node {node}. Make sure that the node has the label {NodeStates.ZoneLabel} and that this "
                + "account has permission to get nodes"
        );
}
