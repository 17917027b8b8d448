namespace GitOpsOperator.Cli.Offline;

/// <summary>Returns a warning for each manifest that the operator ignores because of its configuration.</summary>
internal static class IgnoredManifests
{
    public static readonly Rule DisabledRule = new(
        "domain-disabled",
        "The operator ignores the manifest because its workload type is not enabled in the configuration."
    );

    public static readonly Rule OutsideRule = new(
        "outside-path",
        "The operator ignores the manifest because it is outside the folder that repositories[].path specifies."
    );

    public static IEnumerable<Finding> ListDisabledKindWarnings(ImmutableArray<SourceFile> files, ImmutableArray<IDomainModule> modules)
    {
        foreach (var module in modules.Where(module => !module.IsEnabled))
        {
            var reason =
                $"{module.Options?.Section}.enabled is false or missing in the configuration. "
                + "This warning may not apply if a Kustomize component adds the missing setting during installation";
            foreach (var warning in CreateWarningForEachManifest(files, module.Kinds, DisabledRule, reason))
            {
                yield return warning;
            }
        }
    }

    public static IEnumerable<Finding> ListOutsidePathWarnings(
        ImmutableArray<SourceFile> files,
        IEnumerable<ManifestKind> kinds,
        FolderLocation location
    ) => CreateWarningForEachManifest(files, kinds, OutsideRule, $"only {location.TrackedFolders} is read from this repository");

    private static IEnumerable<Finding> CreateWarningForEachManifest(
        ImmutableArray<SourceFile> files,
        IEnumerable<ManifestKind> kinds,
        Rule rule,
        string reason
    )
    {
        var desiredState = new ManifestReader(kinds).Read(files);
        var message = $"the operator ignores this manifest, because {reason}";
        var manifests = desiredState.Manifests.Concat(desiredState.Resources);
        return manifests.Select(manifest => new Finding(
            FindingSeverity.Warning,
            manifest.Location,
            Field: "",
            message,
            rule.Id,
            manifest.Key
        ));
    }
}
