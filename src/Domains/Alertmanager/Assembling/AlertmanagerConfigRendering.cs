using GitOpsOperator.Monitoring.Selection;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>Renders the manifests of one Alertmanager and resolves their references to Secrets and ConfigMaps.</summary>
/// <param name="version">The Alertmanager version that will load the configuration.</param>
internal sealed class AlertmanagerConfigRendering(AlertmanagerManifest manifest, AlertmanagerVersion version, ReferencedContents contents)
{
    private static readonly ImmutableDictionary<ReferencedObject, IReadOnlyDictionary<string, string>?> NoObjects = ImmutableDictionary<
        ReferencedObject,
        IReadOnlyDictionary<string, string>?
    >.Empty;

    private readonly ConfigurationVariables _variables = new(manifest, contents);

    public async Task<ConfigRendering> RenderAsync(AlertmanagerConfigManifest config, CancellationToken cancellationToken) =>
        await _variables.ExpandAsync(await RenderUnexpandedAsync(config, cancellationToken), cancellationToken);

    private async Task<ConfigRendering> RenderUnexpandedAsync(AlertmanagerConfigManifest config, CancellationToken cancellationToken)
    {
        var unresolvedRendering = ConfigRendering.Render(config, version, NoObjects, new());
        if (unresolvedRendering.References.Count == 0)
        {
            return unresolvedRendering;
        }

        var referencedObjects = await contents.ReadAsync(unresolvedRendering.References, cancellationToken);
        return ConfigRendering.Render(config, version, referencedObjects, contents.Files);
    }

    /// <param name="baseResource">The AlertmanagerConfig that <c>spec.alertmanagerConfiguration</c> references, if it exists.</param>
    /// <exception cref="InvalidDataException">The base configuration is missing or invalid.</exception>
    public async Task<BaseConfiguration> RenderBaseAsync(Candidate? baseResource, CancellationToken cancellationToken)
    {
        var @base = manifest.Spec["alertmanagerConfiguration"].IsBlank
            ? await ReadBaseFromSecretAsync(cancellationToken)
            : await ReadBaseFromConfigAsync(baseResource, cancellationToken);
        return await _variables.ExpandAsync(@base, cancellationToken);
    }

    private async Task<BaseConfiguration> ReadBaseFromSecretAsync(CancellationToken cancellationToken)
    {
        var secretName = manifest.Spec["configSecret"].NonEmptyText;
        var secret = new ReferencedObject(IsSecret: true, manifest.Key.Namespace, manifest.BaseSecretName);
        var secrets = await contents.ReadOrThrowAsync([secret], cancellationToken);
        return BaseConfiguration.FromSecret(secrets[secret], $"{secret.Namespace}/{secret.Name}", isRequired: secretName is not null);
    }

    private async Task<BaseConfiguration> ReadBaseFromConfigAsync(Candidate? baseResource, CancellationToken cancellationToken)
    {
        var baseSpec = manifest.Spec["alertmanagerConfiguration"];
        var configName = $"{manifest.Key.Namespace}/{baseSpec["name"].Text}";
        if (baseResource?.Manifest is not AlertmanagerConfigManifest config)
        {
            var problem = baseResource is null ? "not found" : $"({baseResource.Location}) is invalid: {baseResource.Error}";
            throw new InvalidDataException($"spec.alertmanagerConfiguration: AlertmanagerConfig {configName} {problem}");
        }

        var requestedEntries = DiscoverRequestedEntries(config, baseSpec);
        var referencedObjects = await contents.ReadOrThrowAsync(requestedEntries.References, cancellationToken);
        var baseSpecEntries = new ReferencedEntries(referencedObjects, manifest.Key.Namespace, contents.Files);
        var configRendering = await RenderUnexpandedAsync(config, cancellationToken);
        if (contents.FindReadError(configRendering.References) is { } readError)
        {
            throw new InvalidDataException($"spec.alertmanagerConfiguration: {readError}");
        }

        var @base = BaseConfiguration.FromConfig(configRendering, baseSpec, version, baseSpecEntries);
        string[] missingKeys = [.. configRendering.MissingKeys, .. baseSpecEntries.MissingKeys];
        if (missingKeys.Length > 0)
        {
            throw new InvalidDataException($"spec.alertmanagerConfiguration: cannot find {string.Join(", ", missingKeys.Distinct())}");
        }

        return @base;
    }

    /// <summary>Renders the base configuration without any objects, only to record which Secrets and ConfigMaps it requests.</summary>
    private ReferencedEntries DiscoverRequestedEntries(AlertmanagerConfigManifest config, SpecNode baseSpec)
    {
        var requestRecorder = new ReferencedEntries(NoObjects, manifest.Key.Namespace, new());
        BaseConfiguration.FromConfig(ConfigRendering.Render(config, version, NoObjects, new()), baseSpec, version, requestRecorder);
        return requestRecorder;
    }
}
