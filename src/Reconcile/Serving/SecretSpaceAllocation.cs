namespace GitOpsOperator.Reconcile.Serving;

/// <summary>The space that one selected resource, such as a monitor, uses in a shared configuration Secret.</summary>
/// <param name="Bytes">The contribution's size in bytes. The size of a shared file is divided among the resources that use it.</param>
/// <param name="ActiveBytes">The contribution's size in the last known good configuration, in bytes.</param>
public sealed record Contribution(string Name, long Bytes, long ActiveBytes)
{
    /// <summary>True if the resource needs more space in the Secret than its last known good version did.</summary>
    public bool HasGrown => Bytes > ActiveBytes;
}

/// <summary>
/// Chooses which selected resources, such as monitors, to hold back when the configuration Secret would exceed its size limit.
/// </summary>
public static class SecretSpaceAllocation
{
    /// <summary>
    /// Chooses which selected resources to hold back in order to save <c>excess</c> bytes, or as many bytes as possible. The resources that
    /// have grown the most compared with the last known good configuration are chosen first. A resource that grows therefore cannot push
    /// other resources out of the Secret.
    /// </summary>
    /// <returns>An empty list if even removing all resources would not save enough space.</returns>
    public static IReadOnlyList<Contribution> ChooseToHoldBack(IReadOnlyCollection<Contribution> all, long excess)
    {
        if (all.Sum(one => one.Bytes) < excess)
        {
            return [];
        }

        var grown = all.Where(one => one.HasGrown).ToList();
        var candidates =
            grown.Count > 0 ? grown.Select(one => (one, Saved: one.Bytes - one.ActiveBytes)) : all.Select(one => (one, Saved: one.Bytes));
        var chosen = new List<Contribution>();
        foreach (
            var (one, saved) in candidates.OrderByDescending(entry => entry.Saved).ThenBy(entry => entry.one.Name, StringComparer.Ordinal)
        )
        {
            if (excess <= 0)
            {
                break;
            }

            chosen.Add(one);
            excess -= saved;
        }

        return chosen;
    }
}
