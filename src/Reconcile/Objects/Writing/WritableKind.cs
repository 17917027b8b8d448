using System.Reflection;

namespace GitOpsOperator.Reconcile.Objects.Writing;

/// <summary>The API calls that write objects of one kind, and the watch cache that reflects the results.</summary>
/// <remarks>The client's methods for custom objects also work for built-in API groups, including the core group.</remarks>
public sealed class WritableKind<T>(IKubernetes client, CachedKind<T> cache)
    where T : class, IKubernetesObject<V1ObjectMeta>
{
    private static readonly KubernetesEntityAttribute Entity = typeof(T).GetCustomAttribute<KubernetesEntityAttribute>()!;

    public string Kind => Entity.Kind;

    public CachedKind<T> Cache => cache;

    public Task<T> ReadAsync(ObjectKey key, CancellationToken cancellationToken) =>
        client.CustomObjects.GetNamespacedCustomObjectAsync<T>(
            Entity.Group,
            Entity.ApiVersion,
            key.Namespace,
            Entity.PluralName,
            key.Name,
            cancellationToken
        );

    /// <param name="force">Whether a server-side apply takes fields from other managers. Null for other types of patch.</param>
    public Task<T> PatchAsync(ObjectKey key, V1Patch patch, bool? force, CancellationToken cancellationToken) =>
        client.CustomObjects.PatchNamespacedCustomObjectAsync<T>(
            patch,
            Entity.Group,
            Entity.ApiVersion,
            key.Namespace,
            Entity.PluralName,
            key.Name,
            fieldManager: ObjectLabels.FieldManager,
            force: force,
            cancellationToken: cancellationToken
        );

    public Task DeleteAsync(ObjectKey key, V1DeleteOptions options, CancellationToken cancellationToken) =>
        client.CustomObjects.DeleteNamespacedCustomObjectAsync(
            Entity.Group,
            Entity.ApiVersion,
            key.Namespace,
            Entity.PluralName,
            key.Name,
            options,
            cancellationToken: cancellationToken
        );
}
