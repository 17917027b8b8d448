namespace GitOpsOperator.Reconcile.Serving;

/// <summary>What one author adds to a Secret that holds the files of many.</summary>
/// <param name="Bytes">Of a file that several need, its share.</param>
/// <param name="BytesAtWork">The same in the files that were last at work.</param>
public sealed record Contribution(string Name, long Bytes, long BytesAtWork)
{
    /// <summary>Whether room is saved where it stays as it was last at work.</summary>
    public bool HasGrown => Bytes > BytesAtWork;
}

/// <summary>Decides who gives way where a Secret has no room for all.</summary>
public static class SecretSpaceAllocation
{
    /// <summary>
    /// Returns who gives way to save so many bytes, or to come closer to that. That is who has grown most since the files were last at
    /// work, so that nobody loses anything for what another one adds.
    /// </summary>
    /// <returns>Empty if something else is too large.</returns>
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
