using System.Collections.Immutable;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Specs;
using k8s.Models;

namespace GitOpsOperator.Operator.Outputs.CustomResources;

/// <summary>Objects that somebody has made where the operator only shows clusters, and what is said to whoever made one.</summary>
/// <param name="kind">Of the documents that define such clusters.</param>
/// <param name="repositories">Each that is followed: where documents of it stand, and what they may define.</param>
internal sealed class HandMadeObjects(DocumentKind kind, ImmutableArray<(string Place, DocumentPolicy Policy)> repositories)
{
    private static readonly FieldPath Spec = FieldPath.Root.Below("spec");

    /// <summary>
    /// Returns true if the spec comes from a user, Flux or Argo CD, and no other operator shows the object. The owner label proves nothing,
    /// because users copy it with the rest of an object.
    /// </summary>
    public static bool IsHandMade(CustomObject live, OwnerId owner) =>
        (live.GetLabel(ObjectLabels.Owner) ?? owner.Label) == owner.Label
        && (DeliveryTools.Manage(live) || !new FieldOwners(live.Metadata).IsOurs(Spec));

    /// <summary>Why nothing becomes of an object in this namespace, and what to do.</summary>
    public string MessageFor(string @namespace)
    {
        var places = repositories
            .Where(repository => repository.Policy.Allows(kind.Name, @namespace))
            .Select(entry => entry.Place)
            .ToList();
        return "No cluster is made from this object: clusters are defined by documents in git, and objects of this kind only show them. "
            + (
                places.Count > 0
                    ? $"To get this cluster, put a document of kind {kind.Name} with this name, namespace and spec into "
                        + $"{string.Join(" or ", places)}. Otherwise delete this object"
                    : $"No repository may define a {kind.Name} in this namespace (repositories[].allow in the operator's configuration). "
                        + "Delete this object"
            );
    }
}
