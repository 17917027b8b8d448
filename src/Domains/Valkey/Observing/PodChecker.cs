using GitOpsOperator.Domains.Valkey.Access;
using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Planning;
using GitOpsOperator.Domains.Valkey.Rendering;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Writing;
using k8s.Models;

namespace GitOpsOperator.Domains.Valkey.Observing;

/// <summary>Asks Kubernetes whether a pod of the desired spec could be created and could read its password.</summary>
/// <param name="maxWait">The longest wait for the dry run.</param>
internal sealed class PodChecker(DomainServices services, KubernetesView view, PodDryRun dryRun, TimeSpan maxWait)
{
    /// <summary>Returns null if the pod passes, or if no pod is about to start.</summary>
    public async Task<PodCheck?> CheckAsync(ValkeyDesired desired, ValkeyLive live, CancellationToken cancellationToken)
    {
        var record = live.Record;
        if (record is not null && !StartsPods(new(desired, live)))
        {
            return null;
        }

        var isNew = record is null || (record.IsDeleted && live.Slots.All(member => member.Claim is null));
        var rendering = new ValkeyRendering(desired, isNew ? desired.CreateRecord() : record! with { Spec = desired.Spec });
        if (
            record is null
            && await new RecordStore(services.Kubernetes).IsNamespaceMissingAsync(rendering.RenderRecord(), cancellationToken)
        )
        {
            return new(RefusedWrite.CreateMissingNamespaceBlocker(desired.Cluster.Namespace), null);
        }

        var queries = new ServerQueries(services, view, live.Names);

        // The cache holds only the operator's own Secrets.
        var isForeign = live.Objects.ContainsKey(new(ObjectType.Secret)) ? false : await queries.HasForeignSecretAsync(cancellationToken);
        if (isForeign is null)
        {
            return PodCheck.CreateUnchecked($"cannot read Secret {live.Names.Secret}", PodDoubt.NoResponse);
        }

        if (isForeign.Value)
        {
            var reason = $"Secret {live.Names.Secret} has another owner, and the operator needs that name for its internal password";
            return new(new(ReconcileBlockers.ForeignObjects, reason, "Move your password to a Secret with another name"), null);
        }

        // The check ignores missing objects that are named after the StatefulSet. With this name, that is the cluster's ConfigMap.
        var set = rendering.RenderStatefulSet(index: 0, existing: null);
        var current = view.StatefulSets.Find(set.Namespace(), set.Name());
        set.Metadata.Name = live.Names.Settings;

        // The API server accepts a pod whose Secret does not exist.
        if (
            desired.Spec.PasswordSecret is not null
            && await queries.TryReadClientPasswordAsync(desired.Spec, cancellationToken) is (null, var error)
        )
        {
            return error is null
                ? PodCheck.CreateUnchecked("cannot read its password", PodDoubt.NoResponse)
                : new(ValkeyBlockers.CreatePasswordBlocker(error), null);
        }

        return await dryRun.CheckAsync(set, current, cancellationToken, maxWait);
    }

    private static bool StartsPods(PlanningContext context) =>
        context.Record.IsDeleted
        || context.Live.Members.Any(context.NeedsRestart)
        || context.Desired.Spec.Size > context.Record.Size
        || context.Record.ChangesPods(context.Desired.Spec);
}
