namespace GitOpsOperator.Monitoring.Rendering.Containers;

/// <summary>The space that one selected resource, such as a monitor, uses in a shared configuration Secret.</summary>
/// <param name="Bytes">The contribution's size in bytes. The size of a shared file is divided among the resources that use it.</param>
/// <param name="ActiveBytes">The contribution's size in the last known good configuration, in bytes.</param>
public sealed record Contribution(string Name, long Bytes, long ActiveBytes)
{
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
    public static IReadOnlyList<Contribution> ChooseResourcesToHoldBack(IReadOnlyCollection<Contribution> resources, long excessBytes)
    {
        if (resources.Sum(resource => resource.Bytes) < excessBytes)
        {
            return [];
        }

        var grownResources = resources.Where(resource => resource.HasGrown).ToList();
        var candidates = grownResources.Count > 0 ? grownResources : resources;
        static long GetSavedBytes(Contribution resource) => resource.HasGrown ? resource.Bytes - resource.ActiveBytes : resource.Bytes;

        var heldResources = new List<Contribution>();
        foreach (var resource in candidates.OrderByDescending(GetSavedBytes).ThenBy(candidate => candidate.Name, StringComparer.Ordinal))
        {
            if (excessBytes <= 0)
            {
                break;
            }

            heldResources.Add(resource);
            excessBytes -= GetSavedBytes(resource);
        }

        return heldResources;
    }
}
