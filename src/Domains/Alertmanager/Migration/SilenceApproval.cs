using System.Net;
using GitOpsOperator.Domains.Alertmanager.Rendering;
using GitOpsOperator.Domains.Alertmanager.Steps;
using GitOpsOperator.Monitoring.Migration;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Decisions.Approvals;
using GitOpsOperator.Reconcile.Objects.Writing;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Domains.Alertmanager.Migration;

/// <summary>
/// Computes the approval that the planner requires before it takes over a single replica without a volume. prometheus-operator disables
/// gossip for a single replica, so that replica cannot pass its silences to a peer.
/// </summary>
public sealed class SilenceApproval : ISilenceApproval
{
    public bool LosesSilences(ClusterManifest manifest)
    {
        if (manifest is not AlertmanagerManifest { Spec: var spec })
        {
            return false;
        }

        var isSingleReplica = (spec["replicas"].WholeNumber ?? 1) == 1;
        var forcesGossip = spec["forceEnableClusterMode"].Boolean == true;
        var hasVolume = !spec["storage"]["volumeClaimTemplate"]["spec"].IsBlank;
        return isSingleReplica && !forcesGossip && !hasVolume;
    }

    public async Task<string?> ComputeDigestAsync(ClusterManifest manifest, IKubernetes client, CancellationToken cancellationToken)
    {
        var name = AlertmanagerManifest.GetStatefulSetName(manifest.Key);
        try
        {
            var statefulSet = await client.AppsV1.ReadNamespacedStatefulSetAsync(
                name,
                manifest.Key.Namespace,
                cancellationToken: cancellationToken
            );
            return ComputeApprovalDigest((AlertmanagerManifest)manifest, statefulSet);
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
        catch (HttpOperationException exception)
        {
            throw new CommandException(new KubernetesCallException($"read StatefulSet {manifest.Key.Namespace}/{name}", exception).Message);
        }
    }

    internal static string? ComputeApprovalDigest(AlertmanagerManifest manifest, V1StatefulSet statefulSet)
    {
        var liveGossip = GossipGroup.FromArguments(statefulSet.Spec.Template.Spec.Containers.SelectMany(container => container.Args ?? []));
        if (!liveGossip.IsAlone || statefulSet.Spec.VolumeClaimTemplates is { Count: > 0 })
        {
            return null;
        }

        // The command line does not depend on the operator's ID, the repository or the commit.
        var desired = new AlertmanagerDesired(manifest.Key, new("default"), "", "", manifest, DriftMode.Correct);
        var desiredGossip = GossipGroup.FromArguments(AlertmanagerArguments.Render(desired));
        return ApprovalDigest.Compute(
            manifest.Key,
            [statefulSet.Metadata.Uid],
            [AlertmanagerLosses.CreateGossipLoss(desiredGossip, reason: "")],
            usedApprovalCount: 0
        );
    }
}
