using GitOpsOperator.Domains.Valkey.Access;
using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Planning;
using GitOpsOperator.Domains.Valkey.Rendering;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Restarts;
using GitOpsOperator.Reconcile.Writing;

namespace GitOpsOperator.Domains.Valkey.Observing;

/// <summary>Checks the namespace and the passwords that a manifest needs before it starts pods.</summary>
internal sealed class ManifestPrerequisites(DomainServices services, KubernetesView view)
{
    /// <summary>Returns null if nothing is missing.</summary>
    public async Task<PodCheck?> CheckAsync(ValkeyDesired desired, ValkeyLive live, CancellationToken cancellationToken)
    {
        if (live.Record is null && await IsNamespaceMissingAsync(desired, cancellationToken))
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
            && await queries.TryReadClientPasswordsAsync(desired.Spec, cancellationToken) is (null, var error)
        )
        {
            return error is null
                ? PodCheck.CreatePending("cannot read its password")
                : new(ValkeyBlockers.CreatePasswordBlocker(error), null);
        }

        return null;
    }

    private Task<bool> IsNamespaceMissingAsync(ValkeyDesired desired, CancellationToken cancellationToken)
    {
        var record = new ValkeyRendering(desired, desired.CreateRecord()).RenderRecord();
        return new RecordStore(services.Kubernetes).IsNamespaceMissingAsync(record, cancellationToken);
    }
}
