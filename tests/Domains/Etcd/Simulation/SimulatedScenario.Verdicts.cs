using GitOpsOperator.Reconcile.Status;
using GitOpsOperator.TestKit.ModelChecks;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// <content>
/// Computes a plan at each commit from the operator's last observation, as the review of a pull request does. The plan must terminate, and
/// its verdict must match the outcome unless another commit or an external event intervenes.
/// </content>
/// </summary>
internal sealed partial class SimulatedScenario
{
    /// <summary>The blockers that report a missing image, node, Secret or snapshot. A plan assumes that these resources exist.</summary>
    private static readonly string[] MissingResources =
    [
        "authority-unusable",
        "joins-keep-failing",
        "member-cannot-start",
        "member-without-node",
        "replacement-cannot-start",
        "restore-failed",
        "seed-does-not-start",
        "snapshot-cannot-start",
        "update-failed",
        "version-does-not-start",
    ];

    private readonly List<(PlanForecast Plan, long At)> _plans = [];
    private long? _lastEvent;

    /// <summary>
    /// Whether the scenario guarantees that the manifest's resources exist, and that the operator has observed every fault. No blocker can
    /// then excuse a plan that promised to complete.
    /// </summary>
    public bool IsPredictable { get; set; }

    /// <summary>The most recent plan with its inputs, or null if no plan has been computed.</summary>
    public (EtcdFacts Facts, PlanForecast Plan)? LastPlan { get; private set; }

    /// <summary>Whether the operator reports that the cluster has converged to the newest manifest.</summary>
    public bool HasConverged => _process.Control.IsCurrent && Report is { Phase: ClusterPhase.Converged };

    /// <summary>Computes the plan for the current manifest, and remembers the plan until the outcome is known.</summary>
    public void NotePlan()
    {
        EtcdFacts? inputs = null;
        _process.Domain.FaultAnalysisOverride = (desired, live, simulation) =>
        {
            inputs = new(desired, live);
            return simulation;
        };
        var plan = ComputePlan();
        var facts = inputs!;
        LastPlan = (facts, plan);
        if (plan.Verdict == PlanVerdict.Unknown)
        {
            Break("a-plan-terminates", $"{plan.Stop?.Reason}");
            return;
        }

        VerdictAgreement.Check(plan);

        // The operator needs time to observe the effects of an event, and a plan cannot predict effects that it has not seen.
        var isSeen = _lastEvent is not { } last || Time.GetElapsedTime(last) >= Quiet;
        if (IsPredictable || (isSeen && !facts.Live.Members.Any(IsRejectedByKubernetes)))
        {
            _plans.Add((plan, Time.GetTimestamp()));
        }
    }

    /// <summary>Compares the remembered plans with the operator's current status, which counts as the final outcome.</summary>
    public void CheckOutcome()
    {
        var report = Report!;
        foreach (var (plan, at) in HasConverged || IsPredictable || !IsHindered(report) ? _plans : [])
        {
            var status = $"{report.Phase} [{report.Blocker?.Rule}]: {(report.Activity.Length > 0 ? report.Activity : report.Summary)}";
            var outcome = new RunOutcome(status, HasConverged, report.Phase == ClusterPhase.Refused, HasActed: _lastChange > at);
            if (outcome.FindContradiction(plan) is { } contradiction)
            {
                Break("a-verdict-matches-the-outcome", contradiction);
            }
        }

        _plans.Clear();
    }

    /// <summary>
    /// Returns whether Kubernetes does not run a member's pod. A plan cannot know whether a new pod spec satisfies the scheduler or an
    /// admission policy.
    /// </summary>
    private static bool IsRejectedByKubernetes(MemberLive member) =>
        member
            is { Pod.NodeNotReadyReason: not null }
                or { IsSetRefused: true }
                or { StatefulSet: not null, Endpoint: EndpointLive.Unreachable { CannotStart: true } };

    private void PlanCommit()
    {
        _plans.Clear();
        if (ValidationError is null && _read.Manifests.Length == 1)
        {
            NotePlan();
        }
    }

    private void DiscardPlans()
    {
        _plans.Clear();
        _lastEvent = Time.GetTimestamp();
    }

    private void CheckVerdicts()
    {
        if (_plans.Count > 0 && (HasConverged || IsAtRest))
        {
            CheckOutcome();
        }
    }

    /// <summary>Returns whether an ongoing fault, the maintenance window or a missing resource explains why the cluster is stuck.</summary>
    private bool IsHindered(ClusterReport report) =>
        Kubernetes.Down.Count > 0 || Refused is not null || !Window.IsOpen || MissingResources.Contains(report.Blocker?.Rule);
}
