using GitOpsOperator.Reconcile.Admission;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Planning;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Restarts;
using GitOpsOperator.Reconcile.Steps;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>Computes a plan with the refusals that the reconcile loop and its restart gate would meet.</summary>
internal sealed class CheckedPlan<TDesired, TLive, TStep>(
    ClusterDomain<TDesired, TLive, TStep> domain,
    TDesired desired,
    Surroundings surroundings
)
    where TDesired : class, IDesired
    where TLive : LiveState
    where TStep : class, IStep<TLive>
{
    private readonly List<string> _warnings = [];

    public async Task<(PlanForecast Plan, TLive Live)> ComputeAsync(TLive observed)
    {
        observed = observed with { Refusals = [.. FailedCheck.ListRefusals(domain.View, desired.Cluster), .. ListRefusedSettings()] };
        var result = await new ChangeCheck<TDesired, TLive, TStep>(domain, desired, observed, surroundings).RunAsync();
        var restartRefusal = result.Rehearsal is null ? null : await PredictRestartChecksAsync(result.Rehearsal);
        var refusals = restartRefusal is null ? result.Refusals : result.Refusals.Add(restartRefusal);

        var live = domain.WithRestrictions(desired, (result with { Refusals = refusals }).ApplyTo(observed));
        var plan = domain.Forecaster.ComputePlan(desired, live);
        if (result.Rehearsal is { } rehearsal && restartRefusal is null)
        {
            plan = await AddStartChecksAsync(plan, rehearsal, observed);
        }

        return (AddNotes(plan), live);
    }

    /// <summary>Only the loop's own attempt shows that a server rejects its settings.</summary>
    private IEnumerable<Refusal> ListRefusedSettings() =>
        (domain.FindLoop(desired.Cluster)?.LastRefusals ?? []).Where(refusal => refusal.Write is ObjectWrite.Configure);

    private async Task<Refusal?> PredictRestartChecksAsync(PlanRehearsal rehearsal)
    {
        foreach (
            var (replacement, currentPod) in rehearsal.Restarts.DistinctBy(restart =>
                (restart.Replacement.CheckKey, restart.Replacement.IsLastServing)
            )
        )
        {
            var problems = await new PodPreflight(surroundings).ListProblemsAsync(replacement, currentPod);
            PodProblem?[] demandProblems = [rehearsal.RestartShortage, replacement.IsLastServing ? rehearsal.FindTrialProblem() : null];
            if (replacement.FindBlockingProblem(problems.Concat(demandProblems.OfType<PodProblem>())) is { } problem)
            {
                return new(replacement.CheckKey, replacement.CreateBlocker(problem));
            }

            _warnings.AddRange(problems.Select(approvedProblem => approvedProblem.Reason));
        }

        return null;
    }

    /// <summary>The operator runs a step that only adds a pod, but the change does not complete until that pod starts.</summary>
    private async Task<PlanForecast> AddStartChecksAsync(PlanForecast plan, PlanRehearsal rehearsal, TLive observed)
    {
        var planner = domain.CreatePlanner(desired, observed);
        var proposedPod = planner.FindProposedPod(observed);
        var isApproved = rehearsal.Restarts.Exists(restart => restart.Replacement.IsApproved);
        var obstacle = rehearsal.Problems.FirstOrDefault(problem =>
            !isApproved || problem.Verdict == PodVerdict.Fails || problem.Rule == ReconcileBlockers.Waiting
        );
        if (proposedPod is not null && rehearsal.Restarts.Count == 0)
        {
            var currentPod = proposedPod.Current is { Spec: not null } currentSet ? NewPod.Render(currentSet) : null;
            var missingObjects = await new RequiredObjects(surroundings).ListReferenceProblemsAsync(proposedPod.Next, currentPod);
            obstacle ??= missingObjects.Find(problem => problem.Verdict == PodVerdict.Fails);
            _warnings.AddRange(missingObjects.Where(problem => problem != obstacle).Select(problem => problem.Reason));
        }

        var pods = plan.FollowsNodes ? [] : rehearsal.ListFinalPods();
        var nodes = pods.Count == 0 ? null : await surroundings.ListAsync<V1Node>("nodes");
        if (nodes is not null && NodeFit.FindWarning(pods, [.. nodes]) is { } warning)
        {
            _warnings.Add(warning);
        }

        if (plan.Steps.Length > 0 && await rehearsal.FindBackupProblemAsync(planner.ListBackupWrites(observed)) is { } backupProblem)
        {
            _warnings.Add($"scheduled backups will fail after this change: {backupProblem.Reason}. {backupProblem.Fix}");
        }

        obstacle ??= surroundings.Gaps.FirstOrDefault(gap => gap.Verdict == PodVerdict.Pending);
        plan = plan with { QuotaDemands = [.. rehearsal.Demands] };
        return obstacle is null ? plan : plan.WithObstacle(obstacle.ToBlocker());
    }

    private PlanForecast AddNotes(PlanForecast plan) =>
        plan with
        {
            HasPrerequisites = surroundings.Assumed.Count > 0 || !surroundings.Proposed.Freed.IsEmpty,
            Warnings = [.. plan.Warnings.Union(_warnings)],
            NotChecked = [.. plan.NotChecked, .. surroundings.Gaps.Select(gap => gap.SkippedCheck).OfType<string>()],
            Assumptions =
            [
                .. plan.Assumptions,
                .. surroundings.Assumed.Select(item => $"another tool, such as Flux or Argo CD, applies {item} from this change"),
                .. surroundings
                    .Proposed.Freed.Select(freed => $"the clusters that free capacity in quota {freed.Quota} are not in a later wave")
                    .Distinct(),
            ],
        };
}
