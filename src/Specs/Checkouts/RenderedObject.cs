namespace GitOpsOperator.Specs.Checkouts;

/// <summary>Both versions of a manifest, in the environments that change it alike. A version is null if it does not exist.</summary>
public sealed record RenderedObject(List<DeploymentEnvironment> Environments, ClusterManifest? Before, ClusterManifest? After)
{
    /// <summary>These labels change with each release, so no selector can rely on them.</summary>
    private static readonly string[] VersionLabels = ["app.kubernetes.io/version", "helm.sh/chart", "chart"];

    public ClusterManifest Latest => After ?? Before!;

    public bool IsChanged => JoinFields(Before) != JoinFields(After);

    /// <summary>Lists the source files of a manifest.</summary>
    public static IEnumerable<string> ListFiles(ClusterManifest manifest) =>
        (manifest.Origin?.Inputs.Paths ?? []).Add(manifest.Location.Path);

    public static bool HaveSameNamespaceAndLabels(ClusterManifest before, ClusterManifest after) =>
        before.Key.Namespace == after.Key.Namespace
        && before.Labels.RemoveRange(VersionLabels).SequenceEqual(after.Labels.RemoveRange(VersionLabels));

    internal static IEnumerable<RenderedObject> List(
        IEnumerable<ClusterManifest> before,
        IEnumerable<ClusterManifest> after,
        CheckoutVersion latest
    )
    {
        var (oldCopies, newCopies) = (before.ToLookup(manifest => manifest.Key), after.ToLookup(manifest => manifest.Key));
        return from key in oldCopies.Concat(newCopies).Select(copies => copies.Key).Distinct()
            from change in EnvironmentChange.List(
                [.. oldCopies[key]],
                [.. newCopies[key]],
                DeploymentEnvironment.Of,
                JoinFields,
                latest.LacksEnvironment
            )
            select new RenderedObject(change.Environments, Merge(change.Before), Merge(change.After));
    }

    private static string JoinFields(ClusterManifest? manifest) =>
        manifest is null ? "" : string.Join('\n', manifest.DesiredFields.Concat(manifest.Labels.RemoveRange(VersionLabels)));

    /// <summary>The first of several equal manifests takes over the inputs of the others, which thus count as compared.</summary>
    private static ClusterManifest? Merge(List<ClusterManifest> copies) =>
        copies is [{ Origin: { } origin } first, _, ..]
            ? first with
            {
                Origin = origin with { Inputs = new(copies.SelectMany(ListFiles).Distinct()) },
            }
            : copies.FirstOrDefault();
}
