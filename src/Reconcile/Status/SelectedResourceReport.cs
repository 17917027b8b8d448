namespace GitOpsOperator.Reconcile.Status;

/// <summary>The status of one resource that a cluster may select, such as a monitor or rule.</summary>
/// <param name="Location">The start of the manifest as <c>path:line</c>, or a note that the resource comes from Kubernetes.</param>
/// <param name="IsActive">True if the servers have loaded the newest version.</param>
/// <param name="State">A message that confirms that the resource is active, or explains why the resource is inactive.</param>
public sealed record SelectedResourceReport(string Name, string Location, bool IsActive, string State)
{
    /// <summary>True if the configuration includes the resource, in its newest or its last known good version.</summary>
    public bool IsIncluded { get; init; }

    public bool IsRefused { get; init; }

    /// <summary>The last commit that changed the resource's file. Null if it is unknown or the resource comes from Kubernetes.</summary>
    public string? Commit { get; init; }

    /// <summary>The commit of the version that the servers have loaded. Null if there is none, or if it is unknown.</summary>
    public string? RunningCommit { get; init; }

    /// <summary>Null if the running version itself has a problem, such as a deleted Secret.</summary>
    public string? RefusedCommit => IsRefused && Commit != RunningCommit ? Commit : null;

    /// <summary>
    /// Copies the running commit of each resource that keeps an earlier version, because the servers' files do not record commits.
    /// </summary>
    internal static ImmutableArray<SelectedResourceReport> CarryOverCommits(
        ImmutableArray<SelectedResourceReport> resources,
        ImmutableArray<SelectedResourceReport> previousResources
    )
    {
        var outdatedNames = resources
            .Where(resource => resource is { IsIncluded: true, IsActive: false })
            .Select(item => item.Name)
            .ToHashSet();
        if (outdatedNames.Count == 0)
        {
            return resources;
        }

        var previousByName = previousResources.Where(resource => outdatedNames.Contains(resource.Name)).ToLookup(resource => resource.Name);
        ImmutableArray<SelectedResourceReport> updatedResources =
        [
            .. resources.Select(resource => previousByName[resource.Name].FirstOrDefault()?.PassCommitTo(resource) ?? resource),
        ];

        // The status branch renders the table again for each new array.
        return updatedResources.SequenceEqual(previousResources) ? previousResources : updatedResources;
    }

    /// <summary>If a commit replaces a version that was still being loaded, either earlier version may be running.</summary>
    private SelectedResourceReport PassCommitTo(SelectedResourceReport next)
    {
        var wasLoading = !IsActive && !IsRefused;
        return wasLoading && next.Commit != Commit ? next : next with { RunningCommit = RunningCommit };
    }
}
