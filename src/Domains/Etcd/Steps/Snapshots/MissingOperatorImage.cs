using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Etcd.Steps;

internal static class MissingOperatorImage
{
    public const string Reason =
        "cannot determine the operator's image, which snapshot pods need to access the object store. "
        + "Set etcd.image in the operator's configuration";

    public static readonly StepOutcome Outcome = new StepOutcome.NotYet(Reason);
}
