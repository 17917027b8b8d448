using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>A cluster's plan and its differences from a manifest. Both come from the same observation.</summary>
/// <param name="Drifts">Empty if the cluster could not be observed because its spec is missing. The plan is then unknown.</param>
public sealed record PlanAndDrift(PlanForecast Plan, ImmutableArray<DriftEntry> Drifts);
