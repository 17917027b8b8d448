using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Alertmanager.Cli;

/// <summary>Provides a valid value for each referenced Secret and ConfigMap key, so that only errors in the manifests remain.</summary>
/// <param name="baseText">The base configuration, or null if Git does not have it.</param>
internal sealed class AssumedObjects(AlertmanagerManifest server, string? baseText) : IReferencedObjects
{
    /// <summary>A value that is valid as a URL and as a password.</summary>
    private const string Placeholder = "https://placeholder.invalid/";

    /// <summary>A base configuration with the global settings that receivers may rely on.</summary>
    private const string AssumedBase = $$"""
        route: {receiver: base}
        receivers: [{name: base}]
        global:
          smtp_smarthost: placeholder.invalid:25
          smtp_from: alerts@placeholder.invalid
          slack_api_url: {{Placeholder}}
          opsgenie_api_key: {{Placeholder}}
          victorops_api_key: {{Placeholder}}
          wechat_api_secret: {{Placeholder}}
          wechat_api_corp_id: {{Placeholder}}
        """;

    private readonly ILookup<string?, string> _keysByName = server
        .Configs.Select(config => config.Spec)
        .Append(server.Spec)
        .SelectMany(FindKeySelectors)
        .ToLookup(selector => selector["name"].Text, selector => selector["key"].Text!);

    public Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject reference, CancellationToken cancellationToken)
    {
        var entries = _keysByName[reference.Name].Distinct().ToDictionary(key => key, _ => Placeholder);
        if (reference == new ReferencedObject(IsSecret: true, server.Key.Namespace, server.BaseSecretName))
        {
            entries[ConfigurationFiles.ConfigurationKey] = baseText ?? AssumedBase;
        }

        return Task.FromResult<IReadOnlyDictionary<string, string>?>(entries);
    }

    private static IEnumerable<SpecNode> FindKeySelectors(SpecNode node) =>
        node["key"].IsText ? [node] : node.Fields.Select(entry => entry.Value).Concat(node.Items).SelectMany(FindKeySelectors);
}
