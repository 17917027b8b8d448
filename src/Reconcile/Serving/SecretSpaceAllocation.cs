namespace GitOpsOperator.Reconcile.Serving;

/// <summary>The space that one selected resource, such as a monitor, uses in a shared configuration Secret.</summary>
/// <param name="Bytes">The contribution's size in bytes. The size of a shared file is divided among the resources that use it.</param>
/// <param name="BytesAtWork">The contribution's size in the last known good configuration, in bytes.</param>
public sealed record Contribution(string Name, long Bytes, long BytesAtWork)
{
    /// <summary>Whether keeping the last known good version of this contribution would save space.</summary>
    public bool HasGrown => Bytes > BytesAtWork;
}

/// <summary>Chooses which contributions to hold back when a Secret would exceed its size limit.</summary>
public static class SecretSpaceAllocation
{
    /// <summary>
    /// Chooses the contributions to hold back in order to save the specified number of bytes, or as many as possible. The contributions
    /// that have grown the most since the last known good configuration are chosen first, so that one resource's growth does not displace
    /// other resources.
    /// </summary>
    /// <returns>An empty list if even removing all contributions would not save enough space.</returns>
    public static IReadOnlyList<Contribution> ChooseToGiveWay(IReadOnlyCollection<Contribution> all, long excess)
    {
        if (all.Sum(one => one.Bytes) < excess)
        {
            return [];
        }

        var grown = all.Where(one => one.HasGrown).ToList();
        var candidates =
            grown.Count > 0 ? grown.Select(one => (one, Saved: one.Bytes - one.BytesAtWork)) : all.Select(one => (one, Saved: one.Bytes));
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
