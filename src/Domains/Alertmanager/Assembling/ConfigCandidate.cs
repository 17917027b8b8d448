using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Reconcile.References;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>An AlertmanagerConfig that an Alertmanager may select: one of its repository, or one that only the cluster has.</summary>
/// <param name="Place">File and line in git, or that it is in the cluster.</param>
internal sealed record ConfigCandidate(AlertmanagerConfigDocument Config, string Place)
{
    /// <summary>A config in Git hides its copy in the cluster, even while its manifest or file has an error.</summary>
    /// <param name="cluster">Null where only git is looked into.</param>
    /// <param name="active">The last confirmed configuration, which records the file of each config.</param>
    public static IReadOnlyList<ConfigCandidate> Collect(
        AlertmanagerDocument document,
        ISelectableObjects? cluster,
        ConfigurationFiles? active
    )
    {
        var inGit = document.Configs.Select(config => config.Key).Concat(document.BrokenConfigs).ToHashSet();
        var files = (active?.Sources?.Values ?? []).Select(source => source.Path).ToHashSet();
        return
        [
            .. document.Configs.Select(config => new ConfigCandidate(config, $"{config.Location.Path}:{config.Location.Line}")),
            .. (cluster?.Now.For(document).Objects ?? [])
                .OfType<AlertmanagerConfigDocument>()
                .Where(config => !inGit.Contains(config.Key) && !IsInUnreadFile(config))
                .Select(config => new ConfigCandidate(config, SelectableObjects.Place)),
        ];

        bool IsInUnreadFile(AlertmanagerConfigDocument config) =>
            active?.Sources?.GetValueOrDefault(config.Name) is { } source && document.Unread.MayContain(source.Path, files);
    }
}
