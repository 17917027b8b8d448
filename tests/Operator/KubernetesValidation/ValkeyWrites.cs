using GitOpsOperator.Domains.Valkey.Backups;
using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Rendering;
using GitOpsOperator.Domains.Valkey.Spec;

namespace GitOpsOperator.Operator.Tests.KubernetesValidation;

internal static class ValkeyWrites
{
    /// <summary>Returns every object that the operator writes for a new cluster.</summary>
    public static IEnumerable<IKubernetesObject<V1ObjectMeta>> Of(ValkeyManifest document)
    {
        var desired = new ValkeyDesired(document, new("repository", "commit"), new("default"));
        var record = desired.CreateRecord() with { Size = document.Spec.Size };
        var rendering = new ValkeyRendering(desired, record);
        var objects = ObjectId
            .ListRequired(record)
            .Select(id => rendering.Render(id, routedIndex: 0, existing: null))
            .Append(rendering.RenderRecord());
        if (document.Spec.Backup is null)
        {
            return objects;
        }

        var backup = new BackupRendering(desired, record);
        var source = new MemberLive(0)
        {
            Pod = new("uid", Hash: null, IsRunning: true, IsReady: true) { Tls = document.Spec.TlsMode },
            Server = new("process", Follows: null, document.Spec.Version),
        };
        var member = rendering.RenderStatefulSet(0, existing: null).Spec.Template.Spec;
        return
        [
            .. objects,
            backup.RenderClaim(),
            backup.RenderPod(source, member, new(DateTimeOffset.UnixEpoch, "digest"), "gitops-operator"),
        ];
    }
}
