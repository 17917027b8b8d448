using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;

namespace GitOpsOperator.Operator.Outputs.CustomResources;

/// <summary>Detects custom resources that a user created, and builds a message that explains why the operator ignores them.</summary>
internal sealed class UserCreatedObjects(ManifestKind kind, ImmutableArray<(string Location, ManifestPolicy Policy)> repositories)
{
    private static readonly FieldPath Spec = FieldPath.Root.WithField("spec");

    /// <summary>
    /// Returns true if the spec was written by a user, Flux or Argo CD. Returns false if another operator owns the resource. The owner
    /// label does not prove that this operator created the resource, because users copy labels along with the rest of an object.
    /// </summary>
    public static bool IsUserCreated(CustomObject live, OwnerId owner)
    {
        var hasOtherOwner = live.GetLabel(ObjectLabels.Owner) is { } ownerLabel && ownerLabel != owner.Label;
        if (hasOtherOwner)
        {
            return false;
        }

        if (DeliveryTools.IsManagedByFluxOrArgo(live))
        {
            return true;
        }

        var doesOperatorOwnSpec = new FieldOwners(live.Metadata).IsOwned(Spec);
        return !doesOperatorOwnSpec;
    }

    /// <summary>A restore from a backup loses the field managers, but keeps the annotation.</summary>
    public static bool IsMirror(CustomObject live) => live.GetAnnotation(ObjectLabels.RepositoryAnnotation) is not null;

    public static string DescribeDisabledKind(ManifestKind kind) =>
        $"Nothing repairs this cluster or fails it over, because appliedObjects is not enabled for the kind {kind.Name}. "
        + "Enable it again in the operator's configuration";

    /// <param name="isAppliedKind">True if objects of this kind define clusters, unless they are mirrors.</param>
    public string DescribeRejection(CustomObject live, bool isAppliedKind)
    {
        if (isAppliedKind)
        {
            return $"The operator ignores this object, because {ObjectLabels.RepositoryAnnotation} marks it as the mirror of "
                + $"a cluster in Git. To create a cluster from it, annotate it with {AppliedSource.Annotation}={AppliedSource.Applied}";
        }

        // The operator labels an object when it accepts the object as the definition of a cluster.
        if (live.GetLabel(ObjectLabels.Owner) is not null && !IsMirror(live))
        {
            return DescribeDisabledKind(kind);
        }

        var allowedLocations = repositories
            .Where(repository => repository.Policy.Allows(kind.Name, live.Namespace()))
            .Select(repository => repository.Location)
            .ToList();
        var advice =
            allowedLocations.Count > 0
                ? $"To create this cluster, commit a manifest of kind {kind.Name} with the same name, namespace and spec to "
                    + $"{string.Join(" or ", allowedLocations)}. Otherwise, delete this object"
                : $"No repository is allowed to define {kind.Name} manifests in this namespace "
                    + "(see repositories[].allow in the operator's configuration). Delete this object";
        return "The operator ignores this object, because appliedObjects is not enabled for this kind in its configuration. " + advice;
    }
}
