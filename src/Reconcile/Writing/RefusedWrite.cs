using System.Net;
using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Reconcile.Writing;

/// <summary>
/// Recognizes writes that the API server rejected for a reason that a user must fix. Examples are a missing permission, a quota, an
/// admission policy and a missing namespace.
/// </summary>
public static class RefusedWrite
{
    private const string GiveTheRight =
        "Give the named user that right, or change the quota or policy that the message names; it is tried again automatically. "
        + "gitops-operator check --config FILE --service-account NAMESPACE/NAME, with the operator's configuration and account, "
        + "says which rights are missing and how to give them. A namespace that does not exist is refused in the same way: create it first";

    private const string DoAsThePolicySays =
        "Do what the message of the policy or webhook asks for, or commit a document that it allows; it is tried again automatically";

    /// <summary>The text with which <see cref="OwnedObjects.GrowClaimAsync"/> starts to describe its request in error messages.</summary>
    internal const string EnlargeClaim = "enlarge PersistentVolumeClaim/";

    private const string GiveAnotherVolume =
        "Put the former size of the volume back, or give the storage class allowVolumeExpansion: true where its volumes can be enlarged; "
        + "it is tried again automatically";

    private const string CorrectTheField = "Correct the named field in the document; it is tried again automatically";

    /// <summary>Returns the blocker for a rejected write, or null if the error does not need a user's intervention.</summary>
    /// <param name="space">The cluster's namespace.</param>
    public static Blocker? By(KubernetesCallException refused, string space) =>
        refused.StatusCode switch
        {
            HttpStatusCode.NotFound when refused.Message.Contains("namespaces \"", StringComparison.Ordinal) => MissingNamespace(space),
            HttpStatusCode.Forbidden or HttpStatusCode.Unauthorized => new(
                ReconcileBlockers.WriteForbidden,
                refused.Message,
                ChooseRemediation(refused, otherwise: GiveTheRight)
            ),
            HttpStatusCode.BadRequest or HttpStatusCode.UnprocessableEntity => new(
                ReconcileBlockers.WriteRefused,
                refused.Message,
                ChooseRemediation(refused, otherwise: CorrectTheField)
            ),
            // Server-side apply returns this error if two entries in a list have the same key.
            HttpStatusCode.InternalServerError
                when refused.Message.Contains("failed to create typed patch object", StringComparison.Ordinal) => new(
                ReconcileBlockers.WriteRefused,
                refused.Message,
                CorrectTheField
            ),
            _ => null,
        };

    private static string ChooseRemediation(KubernetesCallException refused, string otherwise)
    {
        if (IsDeniedByAdmission(refused))
        {
            return DoAsThePolicySays;
        }

        return IsOfVolume(refused) ? GiveAnotherVolume : otherwise;
    }

    public static Blocker MissingNamespace(string space) =>
        new(
            ReconcileBlockers.NamespaceMissing,
            $"there is no namespace {space}",
            $"Create it (kubectl create namespace {space}), and the cluster begins automatically; or give another metadata.namespace"
        );

    /// <summary>Recognizes the API server's messages for policies ("denied request: …") and for webhooks ("denied the request").</summary>
    private static bool IsDeniedByAdmission(KubernetesCallException refused) =>
        refused.Message.Contains(" denied request: ", StringComparison.Ordinal)
        || refused.Message.Contains(" denied the request", StringComparison.Ordinal);

    /// <summary>
    /// Returns whether a PVC expansion failed for a reason other than a missing permission. The API server reports a missing permission as
    /// <c>User "…" cannot patch resource</c>.
    /// </summary>
    private static bool IsOfVolume(KubernetesCallException refused) =>
        refused.Message.Contains(EnlargeClaim, StringComparison.Ordinal)
        && !refused.Message.Contains(" cannot patch resource ", StringComparison.Ordinal);
}
