using System.Collections.Immutable;
using System.Net;
using System.Text.Json;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Deciding;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Reconcile.References;

/// <summary>
/// Another operator that creates StatefulSets and DaemonSets from custom resources. The other operator matters only if one of its workloads
/// has a name that this operator also needs.
/// </summary>
/// <param name="Name">The name that the other operator puts in the labels of its objects.</param>
/// <param name="Group">The API group of the other operator's custom resources.</param>
/// <param name="Plural">The plural name of the kind in API URLs.</param>
/// <param name="Mark">An annotation that the other operator sets on its StatefulSets but not on its DaemonSets.</param>
public sealed record OtherOperator(string Name, string Group, string Version, string Kind, string Plural, string Mark)
{
    /// <summary>Returns whether the other operator created or adopted an object.</summary>
    public bool Made(V1ObjectMeta metadata) =>
        metadata.OwnerReferences?.Any(reference =>
            reference.Kind == Kind && reference.ApiVersion.StartsWith($"{Group}/", StringComparison.Ordinal)
        ) == true
        || metadata.Annotations?.ContainsKey(Mark) == true
        || (metadata.Labels is { } labels && labels.TryGetValue(ObjectLabels.ManagedBy, out var manager) && manager == Name);

    /// <summary>
    /// Reads a StatefulSet of the other operator, including its pods. Returns null if the other operator has no such StatefulSet.
    /// </summary>
    /// <param name="read">Reads the StatefulSet, or a DaemonSet converted to a StatefulSet.</param>
    /// <param name="name">The name of the custom resource that would own the StatefulSet.</param>
    public async Task<OperatedSet?> ReadAsync(
        IKubernetes client,
        string @namespace,
        Func<Task<V1StatefulSet>> read,
        string name,
        CancellationToken cancellationToken
    )
    {
        if (await FindAsync(read) is not { } set || !Made(set.Metadata))
        {
            return null;
        }

        var selector = string.Join(',', set.Spec.Selector.MatchLabels.Select(label => $"{label.Key}={label.Value}"));
        var pods = await client.CoreV1.ListNamespacedPodAsync(@namespace, labelSelector: selector, cancellationToken: cancellationToken);
        return new(
            set,
            [.. pods.Items.Where(pod => pod.Metadata.OwnerReferences?.Any(owner => owner.Uid == set.Metadata.Uid) == true)],
            await HoldAsync(client, @namespace, name, cancellationToken)
        );
    }

    /// <summary>Reads a custom resource. Returns null if the resource or its CRD does not exist.</summary>
    public Task<CustomObject?> ReadResourceAsync(IKubernetes client, string @namespace, string name, CancellationToken cancellationToken) =>
        FindAsync(() =>
            client.CustomObjects.GetNamespacedCustomObjectAsync<CustomObject>(Group, Version, @namespace, Plural, name, cancellationToken)
        );

    /// <summary>Returns whether the other operator created a Secret with this name.</summary>
    public async Task<bool> HasMadeSecretAsync(IKubernetes client, string @namespace, string name, CancellationToken cancellationToken) =>
        await FindAsync(() => client.CoreV1.ReadNamespacedSecretAsync(name, @namespace, cancellationToken: cancellationToken)) is { } secret
        && Made(secret.Metadata);

    /// <summary>
    /// Returns the reason why the other operator's objects cannot be adopted yet. Returns null if the other operator no longer manages the
    /// objects.
    /// </summary>
    /// <param name="made">The names of the other operator's StatefulSets.</param>
    public Blocker? Blocks(OtherOperatorState? hold, string @namespace, string name, string made) =>
        hold switch
        {
            null or OtherOperatorState.Released => null,
            OtherOperatorState.Unknown => new(
                ReconcileBlockers.OtherOperatorActive,
                $"cannot determine whether {Name} still manages {made}: this operator does not have permission to read {Kind} resources",
                $"Grant this operator permission to get {Plural} in API group {Group} (see the files in deploy/)"
            ),
            _ => new(
                ReconcileBlockers.OtherOperatorActive,
                $"{Name} still manages {made}, because {Kind} {@namespace}/{name} is not paused",
                $"To migrate the cluster to this operator, pause the {Kind} resource (do not delete it): kubectl -n {@namespace} patch "
                    + $"{Kind.ToLowerInvariant()} {name} --type merge -p "
                    + "'{\"spec\":{\"paused\":true}}'. "
                    + "If a tool such as Helm applies the resource, also set paused: true in that tool's configuration"
            ),
        };

    /// <summary>
    /// Reads <c>spec.paused</c> from the custom resource. The other operator stops reconciling a resource that is paused or deleted.
    /// </summary>
    private async Task<OtherOperatorState> HoldAsync(
        IKubernetes client,
        string @namespace,
        string name,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var found = await ReadResourceAsync(client, @namespace, name, cancellationToken);
            return found is null || found.Spec?["paused"]?.GetValueKind() == JsonValueKind.True
                ? OtherOperatorState.Released
                : OtherOperatorState.Managed;
        }
        catch (HttpOperationException e) when (e.Response.StatusCode == HttpStatusCode.Forbidden)
        {
            return OtherOperatorState.Unknown;
        }
    }

    /// <summary>Reads an object from the API server. Returns null if the object does not exist.</summary>
    private static async Task<T?> FindAsync<T>(Func<Task<T>> read)
    {
        try
        {
            return await read();
        }
        catch (HttpOperationException e) when (e.Response.StatusCode == HttpStatusCode.NotFound)
        {
            return default;
        }
    }
}

/// <summary>A StatefulSet that belongs to another operator. A DaemonSet is also represented as a StatefulSet.</summary>
public sealed record OperatedSet(V1StatefulSet Set, ImmutableArray<V1Pod> Pods, OtherOperatorState Hold);

/// <summary>Whether another operator still manages its objects.</summary>
public enum OtherOperatorState
{
    /// <summary>The other operator's custom resource is paused or does not exist.</summary>
    Released,
    Managed,

    /// <summary>This operator does not have permission to read the custom resource.</summary>
    Unknown,
}
