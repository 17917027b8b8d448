using System.Collections.Concurrent;
using System.Text;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Reconcile.Status;
using GitOpsOperator.Reconcile.Status.History;

namespace GitOpsOperator.Reconcile.Engine.Contract;

/// <summary>
/// Maintains the Secret from which applications read a cluster's address and credentials. No member depends on that Secret, so the write
/// is not a planner step, and a rejected write blocks nothing.
/// </summary>
/// <param name="application">The value of the <c>app.kubernetes.io/name</c> label on the clusters' objects.</param>
public sealed class ConnectionSecrets(DomainServices services, KubernetesView view, string application)
{
    public const string ConditionType = "ConnectionSecret";

    private const string FailureReason = "ConnectionSecretFailed";

    private readonly ConcurrentDictionary<ClusterKey, string> _reportedErrorsByCluster = new();
    private readonly SecretWatches _passwordWatches = new(services.Cache, view);

    /// <summary>
    /// Creates the Secret only for an applied cluster, because a namespace's quota may have no room for another Secret of a cluster in Git.
    /// An existing Secret is updated for both sources, so that it stays current after a move to Git.
    /// </summary>
    /// <param name="readEntries">Receives the current content. Returns the new content, or null to leave the Secret unchanged.</param>
    public async Task UpdateAsync(
        ConnectionSource source,
        Func<Dictionary<string, string>, Task<Dictionary<string, string>?>> readEntries,
        CancellationToken cancellationToken
    )
    {
        var (cluster, name, isApplied) = (source.Cluster, source.Name, source.Repository == AppliedSource.Url);
        var existing = view.Secrets?.Find(cluster.Namespace, name);
        var isOwned = existing is not null && Ownership.IsOwned(existing.Metadata, services.Owner);
        if (view.Secrets is null || (!isOwned && !isApplied))
        {
            return;
        }

        try
        {
            var objects = new OwnedObjects(services.Kubernetes, view, services.Leadership, services.Time);
            var oldEntries = existing?.Data?.ToDictionary(entry => entry.Key, entry => Encoding.UTF8.GetString(entry.Value ?? [])) ?? [];
            await _passwordWatches.UpdateAsync(cluster, source.PasswordSecret);
            if (source.IsDeleted && isApplied)
            {
                // The next installation may have another password, and its pods start at once if they find a Secret.
                if (isOwned && MayWrite(cluster))
                {
                    await objects.DeleteAsync(objects.Kinds.Secrets, ObjectKey.From(existing!), services.Owner, null, cancellationToken);
                }
            }
            else if (await readEntries(oldEntries) is not { } entries || !MayWrite(cluster))
            {
                return;
            }
            else if (entries.Except(oldEntries).Any())
            {
                await objects.ApplyAsync(objects.Kinds.Secrets, Render(cluster, name, entries), cancellationToken);
            }

            _reportedErrorsByCluster.TryRemove(cluster, out _);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            ReportOnce(cluster, $"cannot write the connection Secret {name}, so applications may not start or connect: {error.Message}");
        }
    }

    /// <summary>Returns a condition while the last write has failed.</summary>
    public Condition[] CreateConditions(ClusterKey cluster) =>
        _reportedErrorsByCluster.TryGetValue(cluster, out var error) ? [new(ConditionType, Status: false, FailureReason, error)] : [];

    public void Forget(ClusterKey cluster)
    {
        _reportedErrorsByCluster.TryRemove(cluster, out _);
        _passwordWatches.Stop(cluster);
    }

    private bool MayWrite(ClusterKey cluster) =>
        services.ChangeControl.ReserveSlotOrDeny(new(cluster, Disruptive: false, Urgent: false)) is null;

    private V1Secret Render(ClusterKey cluster, string name, Dictionary<string, string> entries) =>
        new V1Secret
        {
            Metadata = new()
            {
                Name = name,
                NamespaceProperty = cluster.Namespace,
                Labels = new Dictionary<string, string>
                {
                    [ObjectLabels.Application] = application,
                    [ObjectLabels.Cluster] = cluster.Name,
                    [ObjectLabels.Instance] = cluster.Name,
                    [ObjectLabels.ManagedBy] = ObjectLabels.FieldManager,
                    [ObjectLabels.Owner] = services.Owner.Label,
                },
                Annotations = PruneProtection.WithProtectionAnnotations([]),
            },
            Data = entries.ToDictionary(entry => entry.Key, entry => Encoding.UTF8.GetBytes(entry.Value)),
        }.Initialize();

    private void ReportOnce(ClusterKey cluster, string message)
    {
        if (_reportedErrorsByCluster.GetValueOrDefault(cluster) != message)
        {
            _reportedErrorsByCluster[cluster] = message;
            services.Notify(new(cluster, ClusterEventKind.Warning, FailureReason, message));
        }
    }
}

/// <summary>The cluster that a connection Secret describes.</summary>
/// <param name="Name">The name of the connection Secret.</param>
/// <param name="PasswordSecret">The user's Secret from which the password is copied, or null.</param>
public sealed record ConnectionSource(ClusterKey Cluster, string Repository, string Name, bool IsDeleted, string? PasswordSecret = null);
