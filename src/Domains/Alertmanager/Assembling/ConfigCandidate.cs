using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Reconcile.References;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>An AlertmanagerConfig that an Alertmanager may select: one of its repository, or one that only the cluster has.</summary>
/// <param name="Place">File and line in git, or that it is in the cluster.</param>
internal sealed record ConfigCandidate(AlertmanagerConfigDocument Config, string Place)
{
    /// <summary>What git has is git's to say: one of the same name in the cluster is not looked at.</summary>
    /// <param name="cluster">Null where only git is looked into.</param>
    public static IReadOnlyList<ConfigCandidate> Collect(AlertmanagerDocument document, ISelectableObjects? cluster)
    {
        var inGit = document.Configs.Select(config => config.Key).Concat(document.BrokenConfigs).ToHashSet();
        return
        [
            .. document.Configs.Select(config => new ConfigCandidate(config, $"{config.Location.Path}:{config.Location.Line}")),
            .. (cluster?.Now.For(document).Objects ?? [])
                .OfType<AlertmanagerConfigDocument>()
                .Where(config => !inGit.Contains(config.Key))
                .Select(config => new ConfigCandidate(config, SelectableObjects.Place)),
        ];
    }
}
