using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Decisions.Steps;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Forge.Tests;

/// <summary>Generates a review for every combination of the inputs that can affect its verdict.</summary>
internal static class ReviewInputs
{
    private static readonly Blocker Unreachable = new(new("voters-answer"), "two members are unresponsive", "Restart them");
    private static readonly Blocker Forbidden = new(new("version-step"), "the upgrade skips a release", "Upgrade to 3.6 first");
    private static readonly Blocker Unapproved = new(ReconcileBlockers.NeedsApproval, "data is lost", "Approve it") { Approval = "d1" };
    private static readonly Blocker Window = new(new("maintenance-window"), "the window is closed", "Wait for the window");
    private static readonly Blocker Suspension = new(new("suspended"), "spec.suspend is true", "Set spec.suspend to false");
    private static readonly Blocker Drift = new(ReconcileBlockers.ReportOnly, "drift is not reverted", "Set the mode to correct");
    private static readonly Blocker Failure = new(ReconcileBlockers.PlanFailed, "an internal error", "Report it");
    private static readonly SkippedResource Skipped = SkippedResource.Create("rule.yaml:1", "PrometheusRule a/b", "bad expression");

    private static readonly (PlanVerdict Verdict, Blocker? Stop)[] Endings =
    [
        (PlanVerdict.NothingToDo, null),
        (PlanVerdict.Changes, null),
        (PlanVerdict.Waits, Unreachable),
        (PlanVerdict.Waits, Window),
        (PlanVerdict.Waits, Unapproved),
        (PlanVerdict.Refused, Unapproved),
        (PlanVerdict.Refused, Forbidden),
        (PlanVerdict.Suspended, Suspension),
        (PlanVerdict.ReportOnly, Drift),
        (PlanVerdict.Unknown, Failure),
    ];

    private static readonly ImmutableArray<PlannedStep>[] Steps =
    [
        [],
        [Step(RiskClass.Availability, "undo it")],
        [Step(RiskClass.Outage, "undo it")],
        [Step(RiskClass.Availability, null)],
        [Step(RiskClass.Data, null)],
        [Step(RiskClass.Data, "restore a snapshot")],
    ];

    /// <summary>The problems that affect a pull request as a whole.</summary>
    private static readonly Func<Review, Review>[] Overall =
    [
        review => review,
        review => review with { HoldReason = "too many clusters change" },
        review => review with { Findings = [new(FindingSeverity.Warning, new("a.yaml", 1, 1), "", "odd", "odd")] },
        review => review with { Findings = [new(FindingSeverity.Error, new("a.yaml", 1, 1), "", "wrong", "wrong")] },
        review => review with { Blocker = new(ProposalBlockers.MergeConflict, "a conflict", "Resolve it", ["a.yaml"]) },
    ];

    /// <summary>Returns the reviews of all pull requests that change exactly <paramref name="count"/> clusters.</summary>
    public static IEnumerable<Review> All(int count) =>
        from isLive in (bool[])[true, false]
        from clusters in Combinations(count, isLive)
        from problem in Overall
        select problem(
            new()
            {
                Head = "c0ffee",
                TotalClusterCount = 9,
                Clusters = clusters,
                MissingLiveStateReason = isLive ? null : "the pull request is from a fork",
            }
        );

    private static IEnumerable<ImmutableArray<ClusterReview>> Combinations(int count, bool isLive)
    {
        if (count == 0)
        {
            return
            [
                [],
            ];
        }

        var last = Clusters(new("etcd", "default", $"cluster{count}"), isLive).ToList();
        return Combinations(count - 1, isLive).SelectMany(others => last.Select(cluster => others.Add(cluster)));
    }

    private static IEnumerable<ClusterReview> Clusters(ClusterKey key, bool isLive)
    {
        var changed = new ClusterReview(key, ManifestChangeKind.Changed, [new("spec.size", "3", "5")]);
        ClusterReview removed = new(key, ManifestChangeKind.Removed, []);
        if (!isLive)
        {
            return [removed, changed];
        }

        // A resource that was already skipped before the pull request is in the plan, but not in the review.
        var planned =
            from plan in Plans(key)
            from skipped in ((bool InPlan, bool IsNew)[])[(false, false), (true, false), (true, true)]
            select changed with
            {
                Plan = plan with { Skipped = skipped.InPlan ? [Skipped] : [] },
                Skipped = skipped.IsNew ? [Skipped] : [],
            };
        var completing = Plans(key).Where(plan => plan.Verdict == PlanVerdict.Changes).Take(1).ToList();
        IEnumerable<PlanForecast> doubtful =
        [
            .. completing.Select(plan => plan with { NotChecked = ["the nodes"] }),
            .. completing.Select(plan => plan with { ChangeEffects = [PlanEffect.AtRisk("too few nodes")] }),
        ];
        return
        [
            removed,
            changed with
            {
                Error = "the cache is stale",
            },
            .. planned,
            .. doubtful.Select(plan => changed with { Plan = plan }),
        ];
    }

    public static IEnumerable<PlanForecast> Plans(ClusterKey key) =>
        from ending in Endings
        from steps in Steps
        where ending.Verdict != (steps.IsEmpty ? PlanVerdict.Changes : PlanVerdict.NothingToDo)
        select new PlanForecast(key, "a.yaml:1", "c0ffee", [], steps, default, ["the window opens"], ending.Verdict, ending.Stop)
        {
            Noun = "member",
        };

    private static PlannedStep Step(RiskClass risk, string? rollback) =>
        new('~', "Step", "member", "do it", [], "some", risk, rollback, false);
}
