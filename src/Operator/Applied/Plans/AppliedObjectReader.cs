using System.Net;
using System.Text.Json;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Objects.Writing;
using k8s;
using k8s.Autorest;

namespace GitOpsOperator.Operator.Applied.Plans;

internal static class AppliedObjectReader
{
    /// <summary>Uses a list request, because the operator's role has no <c>get</c> for its own kinds.</summary>
    /// <returns>Null if the object or its CRD does not exist.</returns>
    public static async Task<CustomObject?> FindAsync(
        IKubernetes client,
        ManifestKind kind,
        ClusterKey key,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var list = await client.CustomObjects.ListNamespacedCustomObjectAsync<CustomObjectList>(
                kind.ApiGroup,
                kind.Version,
                key.Namespace,
                kind.AppliedResource,
                fieldSelector: $"metadata.name={key.Name}",
                cancellationToken: cancellationToken
            );
            return list.Items.FirstOrDefault();
        }
        catch (HttpOperationException error)
        {
            return error.Response.StatusCode == HttpStatusCode.NotFound
                ? null
                : throw new KubernetesCallException($"list {kind.AppliedResource} in namespace {key.Namespace}", error);
        }
        catch (JsonException error)
        {
            var stub = new CustomObject
            {
                Metadata = new() { Name = key.Name, NamespaceProperty = key.Namespace },
            };
            return ObjectReading.MarkUnreadable(stub, error);
        }
    }

    /// <returns>Null if the record is missing or damaged.</returns>
    public static async Task<AppliedRecord?> FindRecordAsync(
        IKubernetes client,
        OwnerId owner,
        ClusterKey key,
        CancellationToken cancellationToken
    )
    {
        var selector = $"metadata.name={AppliedRecords.GetKey(key).Name}";
        var list = await client.CoreV1.ListNamespacedConfigMapAsync(
            key.Namespace,
            fieldSelector: selector,
            cancellationToken: cancellationToken
        );
        return list.Items is [var configMap] ? AppliedRecords.Parse(configMap, owner) : null;
    }
}
