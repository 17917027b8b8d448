using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Rendering;
using GitOpsOperator.Domains.Valkey.Spec;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Operator.Tests.KubernetesValidation;

internal static class ValkeyWrites
{
    /// <summary>Returns every object that the operator writes for a new cluster.</summary>
    public static IEnumerable<IKubernetesObject<V1ObjectMeta>> Of(ValkeyDocument document)
    {
        var desired = new ValkeyDesired(document, new("repository", "commit"), new("default"));
        var record = desired.CreateRecord() with { Size = document.Spec.Size };
        var rendering = new ValkeyRendering(desired, record);
        return ObjectId.ListRequired(record).Select(id => rendering.Render(id, routed: 0, existing: null)).Append(rendering.RenderRecord());
    }
}
