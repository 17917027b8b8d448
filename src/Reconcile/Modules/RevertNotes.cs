using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>Notes attempts to revert drift, so that an object that cannot be reverted does not keep other steps from running.</summary>
internal static class RevertNotes
{
    /// <param name="failure">Why the object was not reverted. Null if it was.</param>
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
