using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Monitoring.Selection;
using GitOpsOperator.Reconcile.References;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>Renders the manifests of one Alertmanager and resolves their references to Secrets and ConfigMaps.</summary>
/// <param name="version">The Alertmanager version that will load the configuration.</param>
internal sealed class DocumentRendering(AlertmanagerDocument document, AlertmanagerVersion version, ReferencedContents contents)
{
    private static readonly ImmutableDictionary<ReferencedObject, IReadOnlyDictionary<string, string>?> NoObjects = ImmutableDictionary<
        ReferencedObject,
        IReadOnlyDictionary<string, string>?
    >.Empty;

    private readonly ConfigurationVariables _variables = new(document, contents);

    public async Task<ConfigRendering> RenderAsync(AlertmanagerConfigDocument config, CancellationToken cancellationToken) =>
        await _variables.ExpandAsync(await RenderUnexpandedAsync(config, cancellationToken), cancellationToken);

    private async Task<ConfigRendering> RenderUnexpandedAsync(AlertmanagerConfigDocument config, CancellationToken cancellationToken)
    {
        var unresolved = ConfigRendering.Render(config, version, NoObjects, new());
        return unresolved.References.Count == 0
            ? unresolved
            : ConfigRendering.Render(config, version, await contents.ReadAsync(unresolved.References, cancellationToken), contents.Files);
    }

    /// <param name="baseResource">The AlertmanagerConfig that <c>spec.alertmanagerConfiguration</c> references, if it exists.</param>
    /// <exception cref="InvalidDataException">The base configuration is missing or invalid.</exception>
    public async Task<BaseConfiguration> RenderBaseAsync(Candidate? baseResource, CancellationToken cancellationToken)
    {
        var @base = document.Spec["alertmanagerConfiguration"].IsBlank
            ? await ReadBaseFromSecretAsync(cancellationToken)
            : await ReadBaseFromConfigAsync(baseResource, cancellationToken);
        return await _variables.ExpandAsync(@base, cancellationToken);
    }

    private async Task<BaseConfiguration> ReadBaseFromSecretAsync(CancellationToken cancellationToken)
    {
        var secretName = document.Spec["configSecret"].NonEmptyText;
        var secret = new ReferencedObject(IsSecret: true, document.Key.Namespace, document.BaseSecret);
        var secrets = await contents.RequireAsync([secret], cancellationToken);
        return BaseConfiguration.FromSecret(secrets[secret], $"{secret.Namespace}/{secret.Name}", isNamed: secretName is not null);
    }

    private async Task<BaseConfiguration> ReadBaseFromConfigAsync(Candidate? baseResource, CancellationToken cancellationToken)
    {
        var baseSpec = document.Spec["alertmanagerConfiguration"];
        var name = $"{document.Key.Namespace}/{baseSpec["name"].Text}";
        if (baseResource?.Document is not AlertmanagerConfigDocument config)
        {
            var problem = baseResource is null ? "not found" : $"({baseResource.Location}) is invalid: {baseResource.Error}";
            throw new InvalidDataException($"spec.alertmanagerConfiguration: AlertmanagerConfig {name} {problem}");
        }

        var requestedEntries = new ReferencedEntries(NoObjects, document.Key.Namespace, new());
        BaseConfiguration.FromConfig(ConfigRendering.Render(config, version, NoObjects, new()), baseSpec, version, requestedEntries);
        var referencedObjects = await contents.RequireAsync(requestedEntries.References, cancellationToken);
        var entries = new ReferencedEntries(referencedObjects, document.Key.Namespace, contents.Files);
        var rendered = await RenderUnexpandedAsync(config, cancellationToken);
        if (contents.FindReadError(rendered.References) is { } refusal)
        {
            throw new InvalidDataException($"spec.alertmanagerConfiguration: {refusal}");
        }

        var @base = BaseConfiguration.FromConfig(rendered, baseSpec, version, entries);
        string[] missing = [.. rendered.Missing, .. entries.Missing];
        return missing.Length == 0
            ? @base
            : throw new InvalidDataException($"spec.alertmanagerConfiguration: cannot find {string.Join(", ", missing.Distinct())}");
    }
}
