using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Reconcile.Reviews;

/// <summary>
/// The verdict on a pull request or on one of its clusters. The heading, risk, advice, commit status and exit code all derive from these
/// verdicts. The values are ordered by severity, and a pull request gets the most severe verdict that applies.
/// </summary>
public enum ReviewVerdict
{
    NothingToDo,

    /// <summary>No step is planned. The cluster has drift that the operator does not correct in <c>report</c> mode.</summary>
    ReportOnly,

    /// <summary>Every check ran, the change completes, clients are served throughout, and a revert needs no approval.</summary>
    Safe,

    /// <summary>No effect was found, but a check did not run.</summary>
    PartlyChecked,

    /// <summary>After the merge, the cluster is suspended or paused, or its changes are deferred until its hibernation ends.</summary>
    Suspended,

    /// <summary>The pull request removes manifests. Their clusters keep running, but the operator no longer manages them.</summary>
    LetsGo,

    /// <summary>Clients lose a service. The change can be undone.</summary>
    Outage,

    /// <summary>The change probably cannot complete, or a pod could not return after it.</summary>
    AtRisk,

    /// <summary>The change deletes data or cannot be undone. Merging the pull request approves that.</summary>
    Irreversible,

    /// <summary>
    /// The manifests are valid. No plan was computed, because the author of the pull request is not allowed to see live state.
    /// </summary>
    Unplanned,

    /// <summary>An external condition must change first.</summary>
    Waits,

    /// <summary>The change waits for an approval annotation in a manifest.</summary>
    NeedsApproval,

    /// <summary>The live state could not be observed, or the plan could not be computed.</summary>
    Unknown,

    /// <summary>A rule forbids the change, or the operator would skip a selected resource.</summary>
    Refused,

    /// <summary>The manifests contain errors or could not be read.</summary>
    Invalid,
}

/// <summary>The recommendation for a pull request. Each value corresponds to one state of the commit status.</summary>
public enum MergeAdvice
{
    Merge,

    /// <summary>
    /// Merging accepts a risk. The check passes, because a required check that waited for a separate approval would never pass.
    /// </summary>
    MergeWithCare,

    /// <summary>The verdict can change without a user's action.</summary>
    Wait,

    /// <summary>A user must approve the change, or push it to a trusted branch.</summary>
    ActFirst,

    DoNotMerge,
}

public static class ReviewVerdicts
{
    public static MergeAdvice ToAdvice(this ReviewVerdict verdict) => GetConsequences(verdict).Advice;

    public static Verdict ToCommandVerdict(this ReviewVerdict verdict) => GetConsequences(verdict).CommandVerdict;

    public static bool AllowsMerge(this ReviewVerdict verdict) => verdict.ToAdvice() is MergeAdvice.Merge or MergeAdvice.MergeWithCare;

    private static Consequences GetConsequences(ReviewVerdict verdict) =>
        verdict switch
        {
            ReviewVerdict.NothingToDo or ReviewVerdict.Suspended => new(MergeAdvice.Merge, Verdict.Done),
            ReviewVerdict.ReportOnly or ReviewVerdict.Safe or ReviewVerdict.PartlyChecked => new(MergeAdvice.Merge, Verdict.Changes),
            ReviewVerdict.LetsGo => new(MergeAdvice.MergeWithCare, Verdict.Unmanaged),
            ReviewVerdict.Outage or ReviewVerdict.AtRisk or ReviewVerdict.Irreversible => new(MergeAdvice.MergeWithCare, Verdict.Changes),
            // A command has this verdict only if the user asked it to skip the plan, so the command does not fail.
            ReviewVerdict.Unplanned => new(MergeAdvice.ActFirst, Verdict.Changes),
            ReviewVerdict.Waits => new(MergeAdvice.Wait, Verdict.Waiting),
            ReviewVerdict.NeedsApproval => new(MergeAdvice.ActFirst, Verdict.Blocked),
            ReviewVerdict.Unknown => new(MergeAdvice.Wait, Verdict.Unknown),
            ReviewVerdict.Refused or ReviewVerdict.Invalid => new(MergeAdvice.DoNotMerge, Verdict.Blocked),
            _ => throw new ArgumentOutOfRangeException(nameof(verdict), verdict, "Unknown review verdict"),
        };

    private readonly record struct Consequences(MergeAdvice Advice, Verdict CommandVerdict);
}
