using GitOpsOperator.Domains.Valkey.Access;
using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Planning;
using GitOpsOperator.Domains.Valkey.Rendering;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Restarts;
using GitOpsOperator.Reconcile.Writing;

namespace GitOpsOperator.Domains.Valkey.Observing;

/// <summary>Asks Kubernetes whether a pod of the desired spec could be created and could read its password.</summary>
/// <param name="maxWait">The longest wait for the dry run.</param>
internal sealed class PodChecker(DomainServices services, KubernetesView view, PodPreflight preflight, TimeSpan maxWait)
{
    /// <summary>Returns null if the pod passes, or if the manifest needs no other pods.</summary>
    public async Task<PodCheck?> CheckAsync(ValkeyDesired desired, ValkeyLive live, CancellationToken cancellationToken)
    {
        var record = live.Record;
        if (record is not null && !StartsPods(new(desired, live)))
        {
            return null;
        }

        var isNew = record is null || (record.IsDeleted && live.Slots.All(member => member.Claim is null));
        var nextRecord = isNew ? desired.CreateRecord() : record! with { Spec = desired.Spec };
        var rendering = new ValkeyRendering(desired, nextRecord);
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
            return PodCheck.CreatePending($"cannot read Secret {live.Names.Secret}");
        }

        if (isForeign.Value)
        {
            var reason = $"Secret {live.Names.Secret} has another owner, and the operator needs that name for its internal password";
            return new(new(ReconcileBlockers.ForeignObjects, reason, "Move your password to a Secret with another name"), null);
        }

        // The API server accepts a pod whose Secret does not exist.
        if (
            desired.Spec.PasswordSecret is not null
            && await queries.TryReadClientPasswordAsync(desired.Spec, cancellationToken) is (null, var error)
        )
        {
            return error is null
                ? PodCheck.CreatePending("cannot read its password")
                : new(ValkeyBlockers.CreatePasswordBlocker(error), null);
        }

        var next = ValkeyReplacements.DescribePod(desired, nextRecord, index: 0);
        var current = view.StatefulSets.Find(desired.Cluster.Namespace, next.Set.Metadata.Name);
        return await preflight.CheckManifestAsync(next, current, cancellationToken, maxWait);
    }

    private static bool StartsPods(PlanningContext context) =>
        context.Record.IsDeleted || context.Desired.Spec.Size > context.Record.Size || context.Record.ChangesPods(context.Desired.Spec);
}
