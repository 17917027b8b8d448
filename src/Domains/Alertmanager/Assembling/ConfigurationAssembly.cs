using GitOpsOperator.Domains.Alertmanager.Checking;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Monitoring.References;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>
/// Builds one configuration from an Alertmanager's manifests and the objects that they reference. An invalid AlertmanagerConfig keeps its
/// last known good version (see <see cref="AlertmanagerLedger"/>), or is skipped if no such version exists. The operator warns about the
/// invalid resource and still applies the other resources. If the base configuration is invalid, the resources are merged into the last
/// known good base configuration (see <see cref="LastKnownGoodBase"/>).
/// </summary>
/// <param name="cluster">The selectable resources in the Kubernetes cluster, or null to select only from Git.</param>
internal sealed class ConfigurationAssembly(
    AmtoolCheck amtool,
    IReferencedObjects referencedObjects,
    TimeProvider time,
    ISelectableObjects? cluster = null
)
{
    private IncompleteResources Incomplete { get; init; } = new(time);

    /// <summary>Returns an assembly that reads Secrets and ConfigMaps from the reader, and shares the grace periods of this one.</summary>
    public ConfigurationAssembly WithReader(IReferencedObjects reader) => new(amtool, reader, time, cluster) { Incomplete = Incomplete };

    /// <param name="live">The observed state, or null if the cluster was not observed.</param>
    public async Task<RenderedConfiguration> RenderAsync(
        AlertmanagerManifest manifest,
        AlertmanagerLive? live,
        CancellationToken cancellationToken
    )
    {
        var rendered = await RenderVariantsAsync(manifest, live, cancellationToken);
        return MountedTemplates.FindTemplateError(rendered, live) is { } error
            ? new(null, error, rendered.Selection, rendered.Notes)
            : rendered;
    }

    private async Task<RenderedConfiguration> RenderVariantsAsync(
        AlertmanagerManifest manifest,
        AlertmanagerLive? live,
        CancellationToken cancellationToken
    )
    {
        var rendered = await RenderForVersionAsync(manifest, manifest.Version, live, lastKnownGoodBase: null, cancellationToken);
        if (live is null)
        {
            return rendered;
        }

        rendered = await AddFilesForOlderPodsAsync(rendered, manifest, live, cancellationToken);
        return IsBaseSuspect(rendered, live) ? await AddFallbackAsync(rendered, manifest, live, cancellationToken) : rendered;
    }

    private async Task<RenderedConfiguration> AddFilesForOlderPodsAsync(
        RenderedConfiguration rendered,
        AlertmanagerManifest manifest,
        AlertmanagerLive live,
        CancellationToken cancellationToken
    )
    {
        var oldestVersion = FindOldestVersion(manifest, live);
        if (rendered.Files is null || oldestVersion == manifest.Version)
        {
            return rendered;
        }

        var olderRendering = await RenderForVersionAsync(manifest, oldestVersion, live, lastKnownGoodBase: null, cancellationToken);
        var olderFiles = olderRendering.Files;
        return rendered with { ForRunningPods = rendered.Files.Equals(olderFiles) ? null : olderFiles };
    }

    private async Task<RenderedConfiguration> AddFallbackAsync(
        RenderedConfiguration rendered,
        AlertmanagerManifest manifest,
        AlertmanagerLive live,
        CancellationToken cancellationToken
    )
    {
        var fallback = await RenderFallbackAsync(manifest, live, cancellationToken);
        if (fallback is not { Files: { } fallbackFiles })
        {
            return rendered;
        }

        if (rendered.Files is null)
        {
            return fallback with { Files = null, Refusal = rendered.Refusal, Fallback = fallbackFiles };
        }

        return rendered with
        {
            Fallback = fallbackFiles,
        };
    }

    private static AlertmanagerVersion FindOldestVersion(AlertmanagerManifest manifest, AlertmanagerLive live) =>
        live
            .Replicas.Select(replica => AlertmanagerVersion.TryParse(replica.Server?.Version, out var version) ? version : manifest.Version)
            .Append(manifest.Version)
            .Min();

    private static bool IsBaseSuspect(RenderedConfiguration rendered, AlertmanagerLive live)
    {
        if (live.Confirmed is not { } confirmedFiles)
        {
            return false;
        }

        if (rendered.Files is null || live.HasRefusal)
        {
            return true;
        }

        return rendered.MissingBase is not null && !BaseConfiguration.UsesDefaultBase(confirmedFiles);
    }

    /// <summary>
    /// Merges the AlertmanagerConfigs in Git into the last known good base configuration. Returns null if that base configuration is
    /// unavailable.
    /// </summary>
    private async Task<RenderedConfiguration?> RenderFallbackAsync(
        AlertmanagerManifest manifest,
        AlertmanagerLive live,
        CancellationToken cancellationToken
    )
    {
        if (live.Confirmed is not { Spec: { } spec } confirmedFiles)
        {
            return null;
        }

        if (LastKnownGoodBase.RecoverFrom(confirmedFiles) is not { } @base)
        {
            return null;
        }

        var fallbackSpec = Selectors.CopyFromGit(spec, manifest.Spec, ["alertmanagerConfig"], ["alertmanagerConfigMatcherStrategy"]);
        var fallbackManifest = manifest with { Spec = fallbackSpec };
        return await RenderForVersionAsync(fallbackManifest, FindOldestVersion(fallbackManifest, live), live, @base, cancellationToken);
    }

    /// <param name="version">The Alertmanager version that will load the configuration.</param>
    /// <param name="lastKnownGoodBase">
    /// The base configuration to merge into, or null to use the base configuration that the manifest specifies.
    /// </param>
    private async Task<RenderedConfiguration> RenderForVersionAsync(
        AlertmanagerManifest manifest,
        AlertmanagerVersion version,
        AlertmanagerLive? live,
        BaseConfiguration? lastKnownGoodBase,
        CancellationToken cancellationToken
    )
    {
        var contents = new ReferencedContents(referencedObjects);
        var renderer = new AlertmanagerConfigRendering(manifest, version, contents);
        var ledger = new AlertmanagerLedger(manifest, live?.Confirmed, Incomplete);
        await ledger.SelectAndRenderConfigsAsync(cluster, renderer, contents, cancellationToken);

        async Task<BaseConfiguration> CheckServingFilesAndRenderBaseAsync()
        {
            await RequireValidServingFilesAsync(manifest, contents, cancellationToken);
            return await renderer.RenderBaseAsync(ledger.Base, cancellationToken);
        }

        // The last text that the merge validates is the text that it returns.
        ToolResult? lastValidation = null;
        async Task<string?> ValidateAndStoreResultAsync(string text)
        {
            lastValidation = await ValidateWithAmtoolAsync(version, text, live, cancellationToken);
            return (lastValidation as ToolResult.Invalid)?.Error;
        }

        try
        {
            var baseWithoutTemplates = lastKnownGoodBase ?? await CheckServingFilesAndRenderBaseAsync();

            var @base = await MountedTemplates.AddTemplatesToBaseAsync(baseWithoutTemplates, manifest, contents, cancellationToken);
            var files = await new ValidatedMerge(manifest, ledger, @base, live, ValidateAndStoreResultAsync).MergeOrRejectConfigsAsync();
            ledger.AddWarnings(ListWarnings(@base, ledger.ListConfigsToMerge(@base)));
            return new(files, null, ledger.Selection, ledger.Notes) { MissingBase = @base.MissingMessage, Validation = lastValidation };
        }
        catch (InvalidDataException exception)
        {
            return new(null, exception.Message, ledger.Selection, ledger.Notes);
        }
    }

    private static async Task RequireValidServingFilesAsync(
        AlertmanagerManifest manifest,
        ReferencedContents contents,
        CancellationToken cancellationToken
    )
    {
        var error = await ServingFileValidator.FindErrorAsync(manifest, objects => contents.ReadOrThrowAsync(objects, cancellationToken));
        if (error is not null)
        {
            throw new InvalidDataException(error);
        }
    }

    private async Task<ToolResult> ValidateWithAmtoolAsync(
        AlertmanagerVersion version,
        string text,
        AlertmanagerLive? live,
        CancellationToken cancellationToken
    )
    {
        var toolResult = await amtool.ValidateAsync(version, text, cancellationToken);
        if (
            toolResult is ToolResult.Invalid { Error: var error }
            && await OlderToolRejectsRunningFilesAsync(version, live, cancellationToken)
        )
        {
            return new ToolResult.NotChecked($"amtool is older than Alertmanager, and also rejects the running configuration: {error}");
        }

        return toolResult;
    }

    /// <summary>A newer Alertmanager can accept more values than amtool, and not only more fields.</summary>
    private async Task<bool> OlderToolRejectsRunningFilesAsync(
        AlertmanagerVersion version,
        AlertmanagerLive? live,
        CancellationToken cancellationToken
    ) =>
        amtool.FindToolVersion(version) < version
        && live?.Confirmed is { } runningFiles
        && await amtool.ValidateAsync(version, runningFiles.Text, cancellationToken) is ToolResult.Invalid;

    private static List<string> ListWarnings(BaseConfiguration @base, IReadOnlyList<ConfigRendering> mergedConfigs)
    {
        List<string> warnings =
        [
            .. mergedConfigs.SelectMany(config => config.Notes, (config, note) => $"{AlertmanagerLedger.GetName(config)}: {note}"),
            .. @base.Notes.Select(note => $"spec.alertmanagerConfiguration: {note}"),
            .. @base.Warnings.Select(note => $"base configuration: {note}"),
        ];

        // It is common to use AlertmanagerConfigs without a Secret for the base configuration, so that setup needs no warning.
        var reliesOnConfigRoutes = !@base.HasSecret && mergedConfigs.Any(config => config.Route is not null);
        if (@base.MissingMessage is { } missingBaseMessage && !reliesOnConfigRoutes)
        {
            warnings.Add($"{missingBaseMessage}, so notifications are sent only to receivers that are defined in AlertmanagerConfigs");
        }

        return warnings;
    }
}
