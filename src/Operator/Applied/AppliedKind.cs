using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Cache.Api;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Operator.Outputs.CustomResources;
using GitOpsOperator.Reconcile.Objects.Writing;
using k8s;
using k8s.Autorest;

namespace GitOpsOperator.Operator.Applied;

/// <summary>Watches the objects of one kind that users apply, and makes the API calls for them.</summary>
internal sealed class AppliedKind
{
    private readonly IKubernetes _client;

    private readonly ApiResource _resource;

    private readonly OwnerId _owner;

    private readonly string _controllerId;

    private readonly CachedKinds _group;

    public AppliedKind(
        ManifestKind kind,
        ApiResource resource,
        string controllerId,
        IKubernetes client,
        KubernetesCache cache,
        Action onChanged
    )
    {
        (Kind, _resource, _controllerId, _client, _owner) = (kind, resource, controllerId, client, cache.Owner);
        Cache = cache.RegisterOnDemandWatch<CustomObject>(
            resource,
            watchedObject =>
                Pruning.PruneAndInternFullObject(
                    IsForThisOperator(watchedObject) ? watchedObject : new() { Metadata = watchedObject.Metadata }
                ),
            changedObject =>
            {
                LastSeen[GetKey(changedObject)] = changedObject;
                onChanged();
            }
        );
        _group = cache.GroupKinds([Cache]);
    }

    public ManifestKind Kind { get; }

    public CachedKind<CustomObject> Cache { get; }

    /// <summary>The last version of each object, even after its deletion. The last edit may not be evaluated yet.</summary>
    public ConcurrentDictionary<ClusterKey, CustomObject> LastSeen { get; } = [];

    /// <summary>The start of the period in which this kind has been enabled without interruption.</summary>
    public DateTimeOffset EnabledAt { get; set; }

    public string DefinitionName => $"{_resource.Plural}.{_resource.Group}";

    public ViewAge? AgeIfStale => _group.AgeIfStale;

    public ClusterKey GetKey(CustomObject resource) => new(Kind.Domain, resource.Namespace(), resource.Name());

    public V1ObjectReference CreateReference(CustomObject resource) =>
        new()
        {
            ApiVersion = Kind.ApiVersion,
            Kind = Kind.Name,
            NamespaceProperty = resource.Namespace(),
            Name = resource.Name(),
            Uid = resource.Uid(),
        };

    /// <summary>Returns false if the object is meant for another operator, which then also writes its status.</summary>
    public bool IsForThisOperator(CustomObject resource) => IsForThisOperator(Kind, resource, _controllerId, _owner);

    public static bool IsForThisOperator(ManifestKind kind, CustomObject resource, string controllerId, OwnerId owner) =>
        kind.ControllerAnnotation is { } annotation
            ? (resource.GetAnnotation(annotation) ?? "") == controllerId
            : (resource.GetLabel(ObjectLabels.Owner) ?? owner.Label) == owner.Label;

    /// <summary>Returns the object after a former mirror has lost the fields that only Git has set.</summary>
    public async Task<CustomObject> ReleaseSpecAsync(CustomObject resource, CancellationToken cancellationToken) =>
        Kind.ControllerAnnotation is null
            ? await new CustomResourceCalls(_client, Kind.Projected!).ReleaseSpecAsync(resource, cancellationToken)
            : resource;

    /// <summary>Labels the object, so that other instances of this operator ignore it. A former mirror loses its annotations.</summary>
    public async Task ClaimAsync(CustomObject resource, CancellationToken cancellationToken)
    {
        var isClaimed = resource.GetLabel(ObjectLabels.Owner) is not null && !UserCreatedObjects.IsMirror(resource);
        if (Kind.ControllerAnnotation is not null || isClaimed)
        {
            return;
        }

        var metadata = new JsonObject
        {
            ["labels"] = new JsonObject { [ObjectLabels.Owner] = _owner.Label },
            ["annotations"] = new JsonObject { [ObjectLabels.RepositoryAnnotation] = null, [ObjectLabels.PathAnnotation] = null },
            ["resourceVersion"] = resource.ResourceVersion(),
        };
        await _client.CustomObjects.PatchNamespacedCustomObjectAsync<CustomObject>(
            new V1Patch(new JsonObject { ["metadata"] = metadata }.ToJsonString(), V1Patch.PatchType.MergePatch),
            _resource.Group,
            _resource.Version,
            resource.Namespace(),
            _resource.Plural,
            resource.Name(),
            fieldManager: ObjectLabels.FieldManager,
            cancellationToken: cancellationToken
        );
    }

    /// <summary>The UID keeps the status off a new object with the same name, which would otherwise seem to be ready.</summary>
    public Task WriteStatusAsync(CustomObject resource, JsonObject status, CancellationToken cancellationToken) =>
        _client.CustomObjects.PatchNamespacedCustomObjectStatusAsync<CustomObject>(
            ApplyPatch.Create(
                new CustomObject
                {
                    ApiVersion = Kind.ApiVersion,
                    Kind = Kind.Name,
                    Metadata = new()
                    {
                        Name = resource.Name(),
                        NamespaceProperty = resource.Namespace(),
                        Uid = resource.Uid(),
                    },
                    Status = status,
                }
            ),
            _resource.Group,
            _resource.Version,
            resource.Namespace(),
            _resource.Plural,
            resource.Name(),
            fieldManager: ObjectLabels.FieldManager,
            force: true,
            cancellationToken: cancellationToken
        );

    /// <summary>Asks the API server why an object is missing from the cache.</summary>
    public async Task<Absence> ExplainAbsenceAsync(CustomObject lastAccepted, CancellationToken cancellationToken)
    {
        // The order matters. Kubernetes marks a CRD as terminating before it deletes the CRD's objects.
        var namesakes = await FindAsync(() =>
            _client.CustomObjects.ListNamespacedCustomObjectAsync<CustomObjectList>(
                _resource.Group,
                _resource.Version,
                lastAccepted.Namespace(),
                _resource.Plural,
                fieldSelector: $"metadata.name={lastAccepted.Name()}",
                cancellationToken: cancellationToken
            )
        );
        var definition = await FindAsync(() =>
            _client.CustomObjects.GetClusterCustomObjectAsync<CustomObject>(
                V1CustomResourceDefinition.KubeGroup,
                V1CustomResourceDefinition.KubeApiVersion,
                V1CustomResourceDefinition.KubePluralName,
                DefinitionName,
                cancellationToken
            )
        );
        if (namesakes is { Items.Count: > 0 })
        {
            return Absence.Unconfirmed;
        }

        var hasOutlivedObject =
            definition is { Metadata.DeletionTimestamp: null } && definition.CreationTimestamp() <= lastAccepted.CreationTimestamp();
        if (!hasOutlivedObject)
        {
            return Absence.DefinitionDeleted;
        }

        return namesakes is null ? Absence.Unconfirmed : Absence.ObjectDeleted;
    }

    private static async Task<T?> FindAsync<T>(Func<Task<T>> read)
        where T : class
    {
        try
        {
            return await read();
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    }
}

internal enum Absence
{
    /// <summary>The cache is behind, or the API server has not loaded the CRD yet.</summary>
    Unconfirmed,
    DefinitionDeleted,
    ObjectDeleted,
}
