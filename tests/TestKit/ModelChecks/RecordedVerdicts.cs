using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.TestKit.ModelChecks;

/// <summary>The parts of a recorded reconcile pass that are needed to check the verdict of a plan.</summary>
/// <param name="Manifest">An identifier of the manifest and its approvals. A different value marks a new commit.</param>
/// <param name="Decision">The planner's decision, in the format of <see cref="DecisionText"/>.</param>
/// <param name="PlannedStop">Computes the plan, and returns the reason why it stops. The result is null if the plan completes.</param>
internal sealed record RecordedVerdict(string Manifest, string Decision, Func<Blocker?> PlannedStop)
{
    /// <summary>Whether the planner rejects the manifest or requests an approval, for a reason that a plan can predict.</summary>
    public bool NeedsCommit { get; init; }
}

/// <summary>
/// Compares the verdict of the plan at each commit with the outcome of a recorded run. A recording does not show missing images, user
/// actions or the end of a fault, so this class reports only contradictions that no such event can explain.
/// </summary>
internal static class RecordedVerdicts
{
    /// <param name="passes">The reconcile passes of one cluster, in chronological order.</param>
    public static IEnumerable<string> FindContradictions(IEnumerable<PlannedPass> passes)
    {
        var all = passes.Where(pass => pass.Verdict is not null).ToList();
        for (var at = 0; at < all.Count; at++)
        {
            var manifest = all[at].Verdict!.Manifest;
            if ((at == 0 || all[at - 1].Verdict!.Manifest != manifest) && FindContradiction(RunFrom(all, at)) is { } contradiction)
            {
                yield return $"{all[at].Cluster}, {all[at].At:O}: {contradiction}";
            }
        }
    }

    /// <summary>
    /// Returns the passes from a commit until the cluster converges, another commit arrives or an unforeseen event occurs.
    /// </summary>
    private static List<PlannedPass> RunFrom(List<PlannedPass> all, int start)
    {
        List<PlannedPass> run = [all[start]];
        foreach (var pass in all.Skip(start + 1))
        {
            if (run[^1].HasConverged || pass.IsUnforeseen || pass.Verdict!.Manifest != run[0].Verdict!.Manifest)
            {
                break;
            }

            run.Add(pass);
        }

        return run;
    }

    private static string? FindContradiction(List<PlannedPass> run)
    {
        var last = run[^1];
        if (run[0].Verdict!.PlannedStop() is not { } stop)
        {
            return last.Verdict!.NeedsCommit ? $"the plan completes, but the run ends with {last.Verdict.Decision}" : null;
        }

        // If the run reached the planned stop, a user may have cleared the stop, for example by deleting a pod.
        var sign = stop.Kind == ReconcileBlockers.Waiting ? stop.Reason : $"[{stop.Rule}]";
        var hasStopped = run.Exists(pass => pass.Verdict!.Decision.Contains(sign, StringComparison.Ordinal));
        return last.HasConverged && !hasStopped
            ? $"the plan stops with [{stop.Rule}]: {stop.Reason}, but the run converged without reaching this stop"
            : null;
    }
}
