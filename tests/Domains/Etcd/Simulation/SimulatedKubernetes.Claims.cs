using System.Text.Json.Nodes;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary><content>Simulates the deletion of PVCs that running members use.</content></summary>
internal sealed partial class SimulatedKubernetes
{
    private const string Protection = "kubernetes.io/pvc-protection";

    /// <summary>The members whose PVCs a user has deleted while their pods were running.</summary>
    public HashSet<int> Endangered { get; } = [];

    /// <param name="isForced">Whether the PVC disappears immediately, as it does if a user removes its finalizer.</param>
    public void DeleteClaim(int index, bool isForced)
    {
        var claim = Store.Get(Claims, Namespace, _names.GetClaimName(index))!.ToNode();
        claim.Object("metadata")["finalizers"] = isForced ? new JsonArray() : new JsonArray(Protection);
        Store.Put(Claims, claim);
        Delete(Claims, _names.GetClaimName(index));
        Endangered.Add(index);
    }

    /// <summary>Completes the deletion of the PVCs that no pod uses anymore.</summary>
    private void ReleaseClaims()
    {
        foreach (var index in Endangered.Where(index => Store.Get(Kinds.Pod, Namespace, _names.GetPodName(index)) is null).ToList())
        {
            Endangered.Remove(index);
            if (Store.Get(Claims, Namespace, _names.GetClaimName(index)) is { } claim)
            {
                _deletions.RemoveFinalizer(claim, Protection);
            }
        }
    }
}
