using GitOpsOperator.Monitoring.References;

namespace GitOpsOperator.Domains.Alertmanager.Cli;

/// <summary>Provides a valid value for each referenced Secret and ConfigMap key, so that only errors in the manifests remain.</summary>
/// <param name="baseText">The base configuration, or null if Git does not have it.</param>
internal sealed class AssumedObjects(AlertmanagerManifest server, string? baseText) : IReferencedObjects
{
    private readonly ILookup<string?, string> _keysByName = server
        .Configs.Select(config => config.Spec)
        .Append(server.Spec)
        .SelectMany(FindKeySelectors)
        .ToLookup(selector => selector["name"].Text, selector => selector["key"].Text!);

    public Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject reference, CancellationToken cancellationToken)
    {
        var entries = _keysByName[reference.Name].Distinct().ToDictionary(key => key, _ => Placeholders.Text);
        if (reference == new ReferencedObject(IsSecret: true, server.Key.Namespace, server.BaseSecretName))
        {
            entries[ConfigurationFiles.ConfigurationKey] = baseText ?? Placeholders.BaseConfiguration;
        }

        return Task.FromResult<IReadOnlyDictionary<string, string>?>(entries);
    }

    private static IEnumerable<SpecNode> FindKeySelectors(SpecNode node) =>
        node["key"].IsText ? [node] : node.Fields.Select(entry => entry.Value).Concat(node.Items).SelectMany(FindKeySelectors);
}
