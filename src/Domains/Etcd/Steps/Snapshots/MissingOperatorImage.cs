using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Domains.Etcd.Steps.Snapshots;

internal static class MissingOperatorImage
{
    private const string Reason =
        "cannot determine the operator's image, which snapshot pods need to access the object store or to delete a file. "
        + "Set etcd.image in the operator's configuration";

    public static readonly StepOutcome Outcome = new StepOutcome.Refused(
        new(ReconcileBlockers.WriteRefused, Reason, "The operator then retries automatically")
    );
}
