using System.Collections.Immutable;

namespace GitOpsOperator.Specs;

/// <summary>What one revision has for clusters to select, such as monitors and rules.</summary>
/// <param name="Documents">The valid parts.</param>
/// <param name="Broken">Parts and clusters whose documents have an error.</param>
/// <param name="Unread">Files that may hold more documents.</param>
public sealed record RevisionParts(ImmutableArray<ClusterDocument> Documents, IReadOnlySet<ClusterKey> Broken, UnreadFiles Unread)
{
    /// <summary>
    /// Returns whether the revision has a cluster's document with an error, or in a file that cannot be read. A document that is only
    /// missing may have been moved out of sight together with its parts.
    /// </summary>
    /// <param name="accepted">The document as it was last accepted.</param>
    public bool HasErrorIn(ClusterDocument accepted) => Broken.Contains(accepted.Key) || Unread.IsUnread(accepted.Location.Path);
}
