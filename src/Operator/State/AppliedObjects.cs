using System.Collections.Concurrent;
using GitOpsOperator.Drift.Cache.Api;

namespace GitOpsOperator.Operator.State;

/// <summary>The objects that users have applied, as far as the outputs need to know them.</summary>
/// <param name="kinds">The kinds whose objects define clusters. Empty if applied objects are disabled.</param>
internal sealed class AppliedObjects(ImmutableArray<ManifestKind> kinds)
{
    /// <summary>The object to which a cluster's Events refer.</summary>
    public ConcurrentDictionary<ClusterKey, V1ObjectReference> References { get; } = [];

    /// <summary>Returns the API resource to watch, or null if objects of this kind define no clusters.</summary>
    public ApiResource? FindResource(string kindName)
    {
        if (kinds.FirstOrDefault(kind => kind.Name == kindName) is not { } appliedKind)
        {
            return null;
        }

        // A user who has just restored the CRD waits for the operator to notice the objects.
        return ApiResources.CreateCustom(kindName, appliedKind.ApiGroup, appliedKind.Version, appliedKind.AppliedResource!) with
        {
            MayBeForbidden = true,
            MissingRetryDelay = TimeSpan.FromSeconds(5),
        };
    }
}
