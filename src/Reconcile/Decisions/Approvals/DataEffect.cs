namespace GitOpsOperator.Reconcile.Decisions.Approvals;

/// <summary>An irreversible effect that a change has on data.</summary>
/// <param name="Name">The name of the effect, such as <c>retention 5d</c>.</param>
/// <param name="Loss">
/// A description of the lost data, as a sentence without a period. The digest excludes this text, so it may contain times and amounts that
/// vary. Related effects can share one description, which is shown once.
/// </param>
/// <remarks>
/// <paramref name="Name"/> and <paramref name="Before"/> are hashed into approval digests, which users commit to their repositories. Both
/// must be stable while the change is in progress, and must never be reworded.
/// </remarks>
public sealed record DataEffect(string Name, string Before, string Loss)
{
    /// <summary>True if only a running process has the data, so that steps which leave that process alone need no approval.</summary>
    public bool IsUnsavedData { get; init; }
}

/// <summary>
/// Computes the digest that a user adds to a manifest to approve specific data losses on one cluster. The digest does not depend on the
/// cluster's health, its leader or the time. A digest shown in a pull request is therefore still valid after the merge.
/// </summary>
public static class ApprovalDigest
{
    /// <param name="storageUids">The UIDs of the Kubernetes objects that store the cluster's data.</param>
    /// <param name="usedApprovalCount">The number of data loss approvals that the cluster has already used.</param>
    public static string Compute(
        ClusterKey cluster,
        IEnumerable<string> storageUids,
        IEnumerable<DataEffect> effects,
        int usedApprovalCount
    )
    {
        List<string> digestParts = [cluster.ToString(), .. storageUids.Order(StringComparer.Ordinal)];
        foreach (var effect in effects.OrderBy(effect => effect.Name, StringComparer.Ordinal))
        {
            digestParts.Add(effect.Before);
            digestParts.Add(effect.Name);
        }

        digestParts.Add(usedApprovalCount.ToString(System.Globalization.CultureInfo.InvariantCulture));
        return ContentDigest.Compute(digestParts);
    }
}

public static class ApprovalRules
{
    /// <summary>Returns a blocker that describes the data loss and explains how to approve it.</summary>
    public static Blocker CreateBlocker(ClusterManifest manifest, ImmutableArray<DataEffect> effects, string digest)
    {
        var losses = string.Join("; ", effects.Select(effect => effect.Loss).Distinct());
        var staleApprovalNote = manifest.Approvals.IsEmpty
            ? ""
            : $". The approval in the manifest ({string.Join(", ", manifest.Approvals)}) is for a different change or was already used";
        return new(
            ReconcileBlockers.NeedsApproval,
            $"{ReconcileBlockers.DataLossPrefix}{losses}{staleApprovalNote}",
            "To approve the change, " + ApprovalAdvice.Describe(digest, manifest, $"the manifest in {manifest.Location.Path}")
        )
        {
            Approval = digest,
        };
    }
}
