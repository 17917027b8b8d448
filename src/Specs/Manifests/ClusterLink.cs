namespace GitOpsOperator.Specs.Manifests;

/// <summary>One cluster's use of another, such as a Prometheus that sends its alerts to an Alertmanager.</summary>
/// <param name="Loss">What fails without the link, as a sentence without a period.</param>
/// <param name="Works">False if the settings of the two manifests do not match.</param>
public sealed record ClusterLink(ClusterKey Consumer, ClusterKey Provider, string Loss, bool Works)
{
    /// <summary>
    /// Lists the links that work before a change, each with its state afterward. A link is omitted if its consumer then has another
    /// provider. A cluster whose manifest is removed keeps running with that manifest.
    /// </summary>
    public static ImmutableArray<ClusterLink> ListEssential(IReadOnlyList<ClusterManifest> before, IReadOnlyList<ClusterManifest> after)
    {
        var laterLinks = ListWorking([.. after.UnionBy(before, manifest => manifest.Key)]).ToLookup(link => link.Consumer);
        return
        [
            .. from link in ListWorking(before)
            where laterLinks[link.Consumer].All(laterLink => laterLink.Provider == link.Provider)
            select link with
            {
                Works = laterLinks.Contains(link.Consumer),
            },
        ];
    }

    private static IEnumerable<ClusterLink> ListWorking(IReadOnlyList<ClusterManifest> manifests) =>
        manifests.SelectMany(manifest => manifest.ListLinks(manifests)).Where(link => link.Works);
}
