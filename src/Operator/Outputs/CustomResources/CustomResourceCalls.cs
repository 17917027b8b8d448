using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Objects;
using k8s;
using k8s.Models;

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
    public Task ReplaceSpecAsync(CustomObject desired, CustomObject live, CancellationToken cancellationToken)
    {
        var removals =
            from name in (string[])[AppliedSource.Annotation, DeliveryTools.LastApplied]
            where live.GetAnnotation(name) is not null
            select new { op = "remove", path = $"/metadata/annotations/{name.Replace("/", "~1", StringComparison.Ordinal)}" };
        var replaceSpec = new
        {
            op = "replace",
            path = "/spec",
            value = desired.Spec,
        };
        return client.CustomObjects.PatchNamespacedCustomObjectAsync<CustomObject>(
            new V1Patch((object[])[replaceSpec, .. removals], V1Patch.PatchType.JsonPatch),
            ProjectedKind.Group,
            ProjectedKind.Version,
            desired.Metadata.NamespaceProperty,
            kind.Plural,
            desired.Metadata.Name,
            fieldManager: ObjectLabels.FieldManager,
            cancellationToken: cancellationToken
        );
    }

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
