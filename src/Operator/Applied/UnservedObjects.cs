using System.Net;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Operator.Outputs.CustomResources;
using GitOpsOperator.Reconcile.Objects.Writing;
using k8s;
using k8s.Autorest;

namespace GitOpsOperator.Operator.Applied;

/// <summary>Withdraws the last status of an object whose kind is disabled or whose operator is uninstalled.</summary>
internal static class UnservedObjects
{
    /// <summary>A disabled kind is not watched, and the operator may only patch its status. An empty patch returns the object.</summary>
    public static async Task MarkAsync(
        IKubernetes client,
        AppliedRecord record,
        bool isUninstalled,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var kind = Modules.AllKinds.First(kind => kind.Domain == record.Domain && kind.AppliedResource is not null);
        var (reason, message) = isUninstalled
            ? ("Uninstalled", "Nothing repairs this cluster or fails it over, because the operator was uninstalled. Install it again")
            : ("NotEnabled", UserCreatedObjects.DescribeDisabledKind(kind));
        try
        {
            var live = await PatchStatusAsync(new("{}", V1Patch.PatchType.MergePatch), force: null);
            if (AppliedConditions.AreOn(live) && !UserCreatedObjects.IsMirror(live))
            {
                var status = CustomResourceRenderer.RenderUnmanagedStatus(live, reason, message, isStalled: true, now);
                var resource = new CustomObject
                {
                    ApiVersion = kind.ApiVersion,
                    Kind = kind.Name,
                    Metadata = new() { Name = live.Name(), NamespaceProperty = live.Namespace() },
                    Status = AppliedStatus.FormatForKind(kind, status, ClusterReport.CreateUnobserved(record.Cluster, revision: null)),
                };
                await PatchStatusAsync(ApplyPatch.Create(resource), force: true);
            }
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.NotFound)
        {
            // The object or its CRD has been deleted, so no status remains.
        }

        Task<CustomObject> PatchStatusAsync(V1Patch patch, bool? force) =>
            client.CustomObjects.PatchNamespacedCustomObjectStatusAsync<CustomObject>(
                patch,
                kind.ApiGroup,
                kind.Version,
                record.Cluster.Namespace,
                kind.AppliedResource,
                record.Cluster.Name,
                fieldManager: ObjectLabels.FieldManager,
                force: force,
                cancellationToken: cancellationToken
            );
    }
}
