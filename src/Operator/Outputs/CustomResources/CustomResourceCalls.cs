using System.Net;
using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Cache.Api;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Objects.Writing;
using k8s;
using k8s.Autorest;

namespace GitOpsOperator.Operator.Outputs.CustomResources;

internal sealed class CustomResourceCalls(IKubernetes client, ProjectedKind kind)
{
    public ApiResource Resource =>
        ApiResources.CreateCustom(kind.Name, ProjectedKind.Group, ProjectedKind.Version, kind.Plural) with
        {
            MayBeForbidden = true,
        };

    public Task<CustomObject> ApplyAsync(CustomObject desired, CancellationToken cancellationToken) =>
        client.CustomObjects.PatchNamespacedCustomObjectAsync<CustomObject>(
            ApplyPatch.Create(desired),
            ProjectedKind.Group,
            ProjectedKind.Version,
            desired.Metadata.NamespaceProperty,
            kind.Plural,
            desired.Metadata.Name,
            fieldManager: ObjectLabels.FieldManager,
            force: true,
            cancellationToken: cancellationToken
        );

    /// <summary>
    /// Replaces the whole spec to remove fields that a user added. Server-side apply would keep those fields. Also removes the annotations
    /// that could bring back the replaced spec.
    /// </summary>
    public Task<CustomObject> ReplaceSpecAsync(CustomObject desired, CustomObject live, CancellationToken cancellationToken)
    {
        var removals =
            from name in (string[])[AppliedSource.Annotation, SpecWriters.LastApplied]
            where live.GetAnnotation(name) is not null
            select new { op = "remove", path = $"/metadata/annotations/{name.Replace("/", "~1", StringComparison.Ordinal)}" };
        return PatchAsync(live, [Replace("/spec", desired.Spec), .. removals], cancellationToken);
    }

    /// <summary>
    /// Ends the operator's ownership of a mirror's spec, which would conflict with a user's server-side apply, and removes Git's leftovers
    /// in the same request. Fails with a conflict if the object has changed.
    /// </summary>
    public async Task<CustomObject> ReleaseSpecAsync(CustomObject live, CancellationToken cancellationToken)
    {
        if (live.Metadata.ManagedFields?.Any(SpecWriters.IsMirrorWrite) != true)
        {
            return live;
        }

        // The cache omits the managers of the status, which must remain.
        var current = await PatchAsync(live, [], cancellationToken);
        try
        {
            current = await DropOwnershipAsync(current, SpecWriters.RemoveLeftovers(current), cancellationToken);
        }
        catch (HttpOperationException error) when (error.Response.StatusCode == HttpStatusCode.UnprocessableEntity)
        {
            // The latest apply lacks a required field, so it was not a whole manifest.
            return await DropOwnershipAsync(current, current.Spec, cancellationToken);
        }

        // A removal from an atomic mapping makes the operator the manager of that mapping.
        var isStillManager = current.Metadata.ManagedFields?.Any(SpecWriters.IsOperatorEntry) == true;
        return isStillManager ? await DropOwnershipAsync(current, current.Spec, cancellationToken) : current;
    }

    private Task<CustomObject> DropOwnershipAsync(CustomObject live, JsonObject? spec, CancellationToken cancellationToken)
    {
        // The API server ignores an empty list, but resets the managers for a list with one empty entry.
        var entries = live.Metadata.ManagedFields.Where(entry => !SpecWriters.IsOperatorEntry(entry)).DefaultIfEmpty(new()).ToList();
        var managers = JsonNode.Parse(KubernetesJson.Serialize(entries));
        return PatchAsync(live, [Replace("/spec", spec), Replace("/metadata/managedFields", managers)], cancellationToken);
    }

    private static object Replace(string path, object? value) =>
        new
        {
            op = "replace",
            path,
            value,
        };

    /// <summary>The version keeps the patch from overwriting a newer apply.</summary>
    private Task<CustomObject> PatchAsync(CustomObject live, object[] operations, CancellationToken cancellationToken) =>
        client.CustomObjects.PatchNamespacedCustomObjectAsync<CustomObject>(
            new V1Patch(
                (object[])[Replace("/metadata/resourceVersion", live.ResourceVersion()), .. operations],
                V1Patch.PatchType.JsonPatch
            ),
            ProjectedKind.Group,
            ProjectedKind.Version,
            live.Namespace(),
            kind.Plural,
            live.Name(),
            fieldManager: ObjectLabels.FieldManager,
            cancellationToken: cancellationToken
        );

    /// <summary>The UID keeps the status off a new object with the same name, which would otherwise seem to be ready.</summary>
    public Task<CustomObject> ApplyStatusAsync(CustomObject live, JsonObject status, CancellationToken cancellationToken) =>
        client.CustomObjects.PatchNamespacedCustomObjectStatusAsync<CustomObject>(
            ApplyPatch.Create(
                new CustomObject
                {
                    ApiVersion = ProjectedKind.ApiVersion,
                    Kind = kind.Name,
                    Metadata = new()
                    {
                        Name = live.Name(),
                        NamespaceProperty = live.Namespace(),
                        Uid = live.Uid(),
                    },
                    Status = status,
                }
            ),
            ProjectedKind.Group,
            ProjectedKind.Version,
            live.Namespace(),
            kind.Plural,
            live.Name(),
            fieldManager: ObjectLabels.FieldManager,
            force: true,
            cancellationToken: cancellationToken
        );

    public Task DeleteAsync(CustomObject live, CancellationToken cancellationToken) =>
        client.CustomObjects.DeleteNamespacedCustomObjectAsync(
            ProjectedKind.Group,
            ProjectedKind.Version,
            live.Metadata.NamespaceProperty,
            kind.Plural,
            live.Metadata.Name,
            new V1DeleteOptions { Preconditions = new() { Uid = live.Metadata.Uid } },
            cancellationToken: cancellationToken
        );
}
