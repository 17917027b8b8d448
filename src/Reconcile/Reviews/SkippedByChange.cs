namespace GitOpsOperator.Reconcile.Reviews;

/// <summary>Determines which monitors, rules and AlertmanagerConfigs the operator skips as a result of a change.</summary>
public static class SkippedByChange
{
    /// <summary>
    /// Returns the resources that the operator would skip because of a change. The result also includes skipped resources that the change
    /// edits but does not fix.
    /// </summary>
    /// <param name="resourcesSkippedBefore">The resources that are skipped without the change.</param>
    public static ImmutableArray<SkippedResource> FindNewlySkippedResources(
        ImmutableArray<FieldChange> changes,
        IEnumerable<SkippedResource> resourcesSkippedBefore,
        ImmutableArray<SkippedResource> resourcesSkippedAfter
    )
    {
        var previousKeys = resourcesSkippedBefore.Select(GetKeyWithoutLocation).ToHashSet();
        var newlySkippedResources = resourcesSkippedAfter.Where(resource => !previousKeys.Contains(GetKeyWithoutLocation(resource)));
        return [.. newlySkippedResources.Union(FindEditedResources(changes, resourcesSkippedAfter))];
    }

    public static ImmutableArray<SkippedResource> FindEditedResources(
        ImmutableArray<FieldChange> changes,
        ImmutableArray<SkippedResource> skippedResources
    )
    {
        var editedNames = changes.Where(field => field.NewValue is not null).Select(field => field.Resource).OfType<string>().ToHashSet();
        return [.. skippedResources.Where(resource => resource.Name is { } name && editedNames.Contains(name))];
    }

    /// <summary>
    /// Returns a key for comparing skipped resources. The key omits the file location, because an unrelated edit can move a resource to
    /// another line.
    /// </summary>
    private static ResourceKey GetKeyWithoutLocation(SkippedResource resource) =>
        new(resource.Name, resource.Error, resource.KeepsLastKnownGood);

    private readonly record struct ResourceKey(string? Name, string? Error, bool KeepsLastKnownGood);
}
