using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>Records attempts to revert drift, so that an object that cannot be reverted does not block other steps.</summary>
internal static class RevertNotes
{
    /// <param name="failure">The reason why the revert failed, or null if it succeeded.</param>
    public static void Note<TLive>(DriftLedger drifts, IStep<TLive> step, string? failure)
        where TLive : class
    {
        if (step is not IRevertStep revert)
        {
            return;
        }

        if (failure is null)
        {
            drifts.NoteRevert(revert.Target);
        }
        else
        {
            drifts.NoteFailure(revert.Target, failure);
        }
    }
}
