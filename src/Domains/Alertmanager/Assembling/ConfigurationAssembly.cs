using GitOpsOperator.Domains.Alertmanager.Checking;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Live;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Monitoring.Spec;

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
    private readonly IncompleteResources _incomplete = new(time);

    /// <param name="live">The observed state, or null if the cluster was not observed.</param>
    public async Task<RenderedConfiguration> RenderAsync(
        AlertmanagerManifest manifest,
        AlertmanagerLive? live,
        CancellationToken cancellationToken
    )
    {
        var rendered = await RenderVariantsAsync(manifest, live, cancellationToken);
        return MountedTemplates.FindError(rendered, live) is { } error ? new(null, error, rendered.Selection, rendered.Notes) : rendered;
    }

    private async Task<RenderedConfiguration> RenderVariantsAsync(
        AlertmanagerManifest manifest,
        AlertmanagerLive? live,
        CancellationToken cancellationToken
    )
    {
        var rendered = await RenderAsync(manifest, manifest.Version, live, formerBase: null, cancellationToken);
        if (live is null)
        {
            return rendered;
        }

        var oldestVersion = FindOldestVersion(manifest, live);
        if (rendered.Files is not null && oldestVersion != manifest.Version)
        {
            var olderFiles = (await RenderAsync(manifest, oldestVersion, live, formerBase: null, cancellationToken)).Files;
            rendered = rendered with { ForRunningPods = rendered.Files.Equals(olderFiles) ? null : olderFiles };
        }

        var fallback = IsBaseSuspect(rendered, live) ? await RenderFallbackAsync(manifest, live, cancellationToken) : null;
        if (fallback is not { Files: { } files })
        {
            return rendered;
        }

        if (rendered.Files is null)
        {
            return fallback with { Files = null, Refusal = rendered.Refusal, Fallback = files };
        }

        return rendered with
        {
            Fallback = files,
        };
    }

    private static AlertmanagerVersion FindOldestVersion(AlertmanagerManifest manifest, AlertmanagerLive live) =>
        live
            .Replicas.Select(replica => AlertmanagerVersion.TryParse(replica.Server?.Version, out var version) ? version : manifest.Version)
            .Append(manifest.Version)
            .Min();

    private static bool IsBaseSuspect(RenderedConfiguration rendered, AlertmanagerLive live)
    {
        if (live.Confirmed is not { } confirmed)
        {
            return false;
        }

        return rendered.Files is null || live.HasRefusal || HasLostBase();

        bool HasLostBase() => rendered.MissingBase is not null && !BaseConfiguration.UsesDefaultBase(confirmed);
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
        if (live.Confirmed is not { Spec: { } spec } confirmed || LastKnownGoodBase.Read(confirmed) is not { } @base)
        {
            return null;
        }

        var fallbackSpec = Selectors.CopyFromGit(spec, manifest.Spec, ["alertmanagerConfig"], ["alertmanagerConfigMatcherStrategy"]);
        var fallbackManifest = manifest with { Spec = fallbackSpec };
        return await RenderAsync(fallbackManifest, FindOldestVersion(fallbackManifest, live), live, @base, cancellationToken);
    }

    /// <param name="version">The Alertmanager version that will load the configuration.</param>
    /// <param name="formerBase">
    /// The base configuration to merge into, or null to use the base configuration that the manifest specifies.
    /// </param>
    private async Task<RenderedConfiguration> RenderAsync(
        AlertmanagerManifest manifest,
        AlertmanagerVersion version,
        AlertmanagerLive? live,
        BaseConfiguration? formerBase,
        CancellationToken cancellationToken
    )
    {
        var contents = new ReferencedContents(referencedObjects);
        var rendering = new AlertmanagerConfigRendering(manifest, version, contents);
        var ledger = new AlertmanagerLedger(manifest, live?.Confirmed, _incomplete);
        await ledger.SelectAsync(cluster, rendering, contents, cancellationToken);
        ToolResult? validation = null;
        try
        {
            var baseWithoutTemplates = formerBase ?? await RenderBaseAsync();
            var @base = await MountedTemplates.AddToAsync(baseWithoutTemplates, manifest, contents, cancellationToken);
            var files = await new ValidatedMerge(manifest, ledger, @base, live, ValidateAsync).MergeOrRejectConfigsAsync();
            ledger.AddWarnings(ListWarnings(@base, ledger.ListMerged(@base)));
            return new(files, null, ledger.Selection, ledger.Notes) { MissingBase = @base.Missing, Validation = validation };
        }
        catch (InvalidDataException exception)
        {
            return new(null, exception.Message, ledger.Selection, ledger.Notes);
        }

        async Task<BaseConfiguration> RenderBaseAsync()
        {
            var error = await ServingFileValidator.FindErrorAsync(manifest, objects => contents.RequireAsync(objects, cancellationToken));
            return error is null ? await rendering.RenderBaseAsync(ledger.Base, cancellationToken) : throw new InvalidDataException(error);
        }

        // The last text that the merge validates is the text that it returns.
        async Task<string?> ValidateAsync(string text)
        {
            validation = await amtool.ValidateAsync(version, text, cancellationToken);
            if (validation is ToolResult.Invalid { Error: var error } && await IsToolOutdatedAsync(version, live, cancellationToken))
            {
                validation = new ToolResult.NotChecked(
                    $"amtool is older than Alertmanager, and also rejects the running configuration: {error}"
                );
            }

            return (validation as ToolResult.Invalid)?.Error;
        }
    }

    /// <summary>A newer Alertmanager can accept more values than amtool, and not only more fields.</summary>
    private async Task<bool> IsToolOutdatedAsync(
        AlertmanagerVersion version,
        AlertmanagerLive? live,
        CancellationToken cancellationToken
    ) =>
        amtool.FindToolVersion(version) < version
        && live?.Confirmed is { } runningFiles
        && await amtool.ValidateAsync(version, runningFiles.Text, cancellationToken) is ToolResult.Invalid;

    private static List<string> ListWarnings(BaseConfiguration @base, IReadOnlyList<ConfigRendering> merged)
    {
        List<string> warnings =
        [
            .. merged.SelectMany(config => config.Notes, (config, note) => $"{AlertmanagerLedger.GetName(config)}: {note}"),
            .. @base.Notes.Select(note => $"spec.alertmanagerConfiguration: {note}"),
            .. @base.Warnings.Select(note => $"base configuration: {note}"),
        ];

        // It is common to use AlertmanagerConfigs without a Secret for the base configuration, so that setup needs no warning.
        var isBaseExpected = @base.HasSecret || merged.All(config => config.Route is null);
        if (isBaseExpected && @base.Missing is { } missing)
        {
            warnings.Add($"{missing}, so notifications are sent only to receivers that are defined in AlertmanagerConfigs");
        }

        return warnings;
    }
}
