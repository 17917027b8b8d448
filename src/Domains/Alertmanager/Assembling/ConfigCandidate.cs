using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Reconcile.References;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>
/// An AlertmanagerConfig that an Alertmanager may select. The resource comes from the Alertmanager's Git repository or from the Kubernetes
/// cluster.
/// </summary>
/// <param name="Place">The file and line in Git, or a placeholder if the resource exists only in the cluster.</param>
internal sealed record ConfigCandidate(AlertmanagerConfigDocument Config, string Place)
{
    /// <summary>
    /// Collects the AlertmanagerConfigs that an Alertmanager may select. If a resource exists in Git, its copy in the Kubernetes cluster is
    /// ignored. This applies even if the manifest or file in Git is invalid.
    /// </summary>
    /// <param name="cluster">The resources in the cluster, or null to select only from Git.</param>
    /// <param name="active">The last known good configuration, which records the source file of each AlertmanagerConfig.</param>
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
