using GitOpsOperator.Domains.Valkey.Rendering;
using GitOpsOperator.Reconcile.Preflight.Admission;

namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>Renders a step's writes for the engine, which checks them in plans and remembers their refusals.</summary>
internal static class ValkeyWrites
{
    public static IEnumerable<ObjectWrite> List(ValkeyDesired desired, ValkeyLive live, ValkeyStep step) =>
        step.ListWrites(live).Select(write => Render(desired, live, write)).OfType<ObjectWrite>();

    private static ObjectWrite? Render(ValkeyDesired desired, ValkeyLive live, Write write)
    {
        var names = live.Names;
        if (write is Write.Store(var record) && record.Spec != live.Record?.Spec)
        {
            return new ObjectWrite.Store(V1ConfigMap.KubeKind, new ValkeyRendering(desired, record).RenderRecord().Metadata);
        }

        var rendering = new ValkeyRendering(desired, live.Record ?? desired.CreateRecord(), live.Isolation);
        return write switch
        {
            Write.Apply({ Kind: V1Secret.KubeKind } id) => new ObjectWrite.Store(
                id.Kind,
                rendering.Render(id, live.Routed, existing: null).Metadata
            ),
            Write.Apply(var id) => new ObjectWrite.Apply(rendering.Render(id, live.Routed, existing: null)),
            Write.Delete(var id) => new ObjectWrite.Delete(id.Kind, id.GetName(names)),
            Write.DeletePod(var index) => new ObjectWrite.Restart(names.GetPod(index), rendering.RenderStatefulSet(index, existing: null)),
            Write.DeleteClaim(var index) => new ObjectWrite.Delete(V1PersistentVolumeClaim.KubeKind, names.GetClaim(index)),
            Write.ExpandClaim(var index, var size) => new ObjectWrite.Expand(names.GetClaim(index), size),
            Write.SetSettings settings => DescribeSettings(live, settings),
            _ => null,
        };
    }

    public static ObjectWrite DescribeSettings(ValkeyLive live, Write.SetSettings write) =>
        new ObjectWrite.Configure(live.Names.GetMember(write.Index), write.Settings.Text);
}
