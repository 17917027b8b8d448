using System.Net;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Reconcile.Writing;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Restarts;

/// <summary>
/// Validates a pod with a server-side dry run. Pod Security and LimitRanges apply only to pods, and older API servers do not validate the
/// pod spec of a StatefulSet.
/// </summary>
internal sealed class PodDryRun(IKubernetes client, ProposedObjects proposed)
{
    /// <summary>Returns null if the API server accepts the pod.</summary>
    public async Task<PodProblem?> FindAdmissionProblemAsync(V1Pod pod)
    {
        try
        {
            await client.CoreV1.CreateNamespacedPodAsync(pod, pod.Namespace(), dryRun: "All", fieldManager: ObjectLabels.FieldManager);
            return null;
        }
        catch (HttpOperationException exception)
        {
            return ClassifyDryRunError(new("create the pod in a dry run", exception));
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            return PodProblem.FromFailedRequest("the new pod", error);
        }
    }

    private PodProblem ClassifyDryRunError(KubernetesCallException error)
    {
        // Quotas are checked last, and still count the pod that the new pod replaces.
        if (error.Message.Contains("exceeded quota", StringComparison.Ordinal))
        {
            return new(PodVerdict.Skipped, $"the new pod was not checked against the quota, which counts the old pod too: {error.Message}")
            {
                IsSettledByTrial = true,
            };
        }

        // The admission plugin reports a missing account as NAMESPACE/NAME.
        if (proposed.ServiceAccounts.Any(account => error.Message.Contains($"service account {account}:", StringComparison.Ordinal)))
        {
            return new(PodVerdict.Skipped, "the new pod was not checked: the chart has not created its ServiceAccount yet");
        }

        return ClassifyRejectionOrFailure(error);
    }

    private static PodProblem ClassifyRejectionOrFailure(KubernetesCallException error)
    {
        // A policy may reject every pod that this account creates, and still admit the pods of a controller. OpenShift also chooses a
        // pod's security context constraints by account.
        var isDeniedByPolicy =
            RefusedWrite.IsDeniedByAdmission(error) || error.Message.Contains("security context constraint", StringComparison.Ordinal);
        var hasRejectionStatus = error.StatusCode is HttpStatusCode.Forbidden or HttpStatusCode.UnprocessableEntity;
        var isRejection = hasRejectionStatus || isDeniedByPolicy;
        if (!isRejection || PodProblem.IsMissingPermission(error))
        {
            return PodProblem.FromFailedRequest("the new pod", error);
        }

        const string Fix = "Correct the manifest, or provide the object or exemption that the message names";
        var verdict = isDeniedByPolicy ? PodVerdict.MayFail : PodVerdict.Fails;
        return new(verdict, error.Message, Fix) { Rule = ReconcileBlockers.WriteRefused };
    }
}
