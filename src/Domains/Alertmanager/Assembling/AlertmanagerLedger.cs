using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Monitoring.Selection;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>Records which form of each AlertmanagerConfig one rendering uses, and why.</summary>
/// <param name="confirmed">The last known good configuration, or null if no configuration has been loaded yet.</param>
internal sealed class AlertmanagerLedger(AlertmanagerManifest manifest, ConfigurationFiles? confirmed, IncompleteResources incomplete)
    : ResourceLedger(manifest.Key, incomplete)
{
    private readonly Dictionary<string, ConfigRendering> _currentRenderingsByName = [];
    private readonly RecoveredConfigs _recoveredConfigs = new(manifest, confirmed);

    /// <summary>The AlertmanagerConfig that <c>spec.alertmanagerConfiguration</c> references, or null if there is none.</summary>
    public Candidate? Base => ListResources(Enum.GetValues<ResourceForm>()).FirstOrDefault(IsBase);

    public static string GetName(ConfigRendering config) => $"{AlertmanagerConfigKind.KindName} {config.Config.Name}";

    /// <summary>Adds every AlertmanagerConfig that the Alertmanager can select, and renders the selected ones.</summary>
    public async Task SelectAndRenderConfigsAsync(
        ISelectableObjects? cluster,
        AlertmanagerConfigRendering renderer,
        ReferencedContents contents,
        CancellationToken cancellationToken
    )
    {
        var selector = ConfigSelection.CreateSelector(manifest);
        var sources = new CandidateSources(manifest, cluster)
        {
            GitManifests = manifest.Configs,
            InvalidKeys = manifest.BrokenConfigs,
            Unread = manifest.Unread,
            GetLoadedPathsByKey = () => _recoveredConfigs.PathsByConfig,
            FindKind = key => key.Domain == AlertmanagerConfigKind.DomainName ? AlertmanagerConfigKind.KindName : null,
        };

        // The base is never merged, but an invalid base counts as selected so that its error is reported.
        AddCandidates(sources, sources.CollectCandidates(), [selector], (candidate, namespaceLabels) =>
            IsBase(candidate)
                ? new(candidate.Error is not null, "this resource is the base configuration (spec.alertmanagerConfiguration)")
                : selector.Evaluate(candidate.Key.Namespace, candidate.Labels!, namespaceLabels)
        );
        foreach (var resource in ListConfigs(ResourceForm.Current))
        {
            var configRendering = await renderer.RenderAsync((AlertmanagerConfigManifest)resource.Manifest!, cancellationToken);
            _currentRenderingsByName[resource.Name] = configRendering;
            TrackReferencesAndRejectIfMissing(resource.Name, FindUnreadableOrMissingReference(configRendering, contents));
            if (configRendering is { Route: null, Error: { } error } && GetForm(resource.Name) == ResourceForm.Current)
            {
                TryReject(resource.Name, error);
            }
        }
    }

    /// <summary>Returns the AlertmanagerConfigs to merge into a base configuration, each in the form that is in use.</summary>
    public IReadOnlyList<ConfigRendering> ListConfigsToMerge(BaseConfiguration @base)
    {
        List<ConfigRendering> currentConfigs =
        [
            .. ListConfigs(ResourceForm.Current).Select(resource => _currentRenderingsByName[resource.Name]),
        ];
        var lastKnownGoodKeys = ListConfigs(ResourceForm.LastKnownGood).Select(resource => resource.Key);
        return [.. currentConfigs, .. _recoveredConfigs.RecoverConfigs(lastKnownGoodKeys, @base, currentConfigs)];
    }

    /// <summary>Returns the last known good form of an AlertmanagerConfig, or null if it has none.</summary>
    public ConfigRendering? FindLastKnownGood(ConfigRendering config, BaseConfiguration @base) =>
        _recoveredConfigs.PathsByConfig.ContainsKey(config.Config.Key)
            ? _recoveredConfigs.RecoverConfigs([config.Config.Key], @base, [])[0]
            : null;

    public ImmutableSortedDictionary<string, ConfigSource> GetSourcesByConfigName(IEnumerable<ConfigRendering> mergedConfigs)
    {
        var resourcesByKey = ListConfigs(ResourceForm.Current, ResourceForm.LastKnownGood).ToLookup(resource => resource.Key);
        var sourcesByName = ImmutableSortedDictionary.CreateBuilder<string, ConfigSource>(StringComparer.Ordinal);
        foreach (var rendering in mergedConfigs)
        {
            foreach (var path in resourcesByKey[rendering.Config.Key].Select(resource => resource.Path).OfType<string>())
            {
                sourcesByName.Add(rendering.Config.Name, new ConfigSource(path, rendering.Inhibitions.Length));
            }
        }

        return sourcesByName.ToImmutable();
    }

    protected override bool HasLastKnownGood(Candidate resource) =>
        IsBase(resource) ? confirmed is not null : _recoveredConfigs.PathsByConfig.ContainsKey(resource.Key);

    private static MissingReference? FindUnreadableOrMissingReference(ConfigRendering configRendering, ReferencedContents contents)
    {
        if (contents.FindReadError(configRendering.References) is { } readError)
        {
            return new(readError, IsMissing: false);
        }

        return configRendering.MissingKeys.Count == 0
            ? null
            : new($"cannot find {string.Join(", ", configRendering.MissingKeys.Distinct())}", IsMissing: true);
    }

    private IEnumerable<Candidate> ListConfigs(params ResourceForm[] forms) => ListResources(forms).Where(resource => !IsBase(resource));

    private bool IsBase(Candidate resource) => $"{resource.Key.Namespace}/{resource.Key.Name}" == manifest.BaseConfigName;
}
