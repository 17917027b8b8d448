using GitOpsOperator.Monitoring.Selection;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>
/// Merges AlertmanagerConfigs into a base configuration. A resource is rejected in the ledger if amtool or a replica rejects it, or if it
/// does not fit into the Secret. If a change to the base configuration would remove a loaded resource, the base is rejected instead.
/// </summary>
/// <param name="findAmtoolError">Returns amtool's error for a configuration, or null.</param>
internal sealed class ValidatedMerge(
    AlertmanagerManifest manifest,
    AlertmanagerLedger ledger,
    BaseConfiguration @base,
    AlertmanagerLive? live,
    Func<string, Task<string?>> findAmtoolError
)
{
    private static readonly string SizeLimit = $"the Secret size limit of {ConfigurationSize.MaxBytes >> 10} KiB";

    private string BaseSource =>
        manifest.Spec["alertmanagerConfiguration"]["name"].NonEmptyText is { } name
            ? $"AlertmanagerConfig {manifest.Key.Namespace}/{name} with spec.alertmanagerConfiguration"
            : $"Secret {manifest.Key.Namespace}/{manifest.BaseSecretName}, key {ConfigurationFiles.ConfigurationKey}";

    /// <exception cref="InvalidDataException">The base configuration cannot be used.</exception>
    public async Task<ConfigurationFiles> MergeOrRejectConfigsAsync()
    {
        if (await FindMergeErrorAsync([]) is { } error)
        {
            throw new InvalidDataException($"amtool rejected the base configuration: {BaseSource}: {error}");
        }

        while (true)
        {
            var remainingConfigs = ledger.ListConfigsToMerge(@base);
            if (await CreateFilesOrRejectAsync(remainingConfigs) is { } acceptedFiles)
            {
                return acceptedFiles;
            }
        }
    }

    /// <summary>Returns null after rejecting at least one resource in the ledger. The merge must then be repeated.</summary>
    private async Task<ConfigurationFiles?> CreateFilesOrRejectAsync(IReadOnlyList<ConfigRendering> mergedConfigs)
    {
        if (await FindMergeErrorAsync(mergedConfigs) is { } mergeError)
        {
            await RejectInvalidConfigsAsync(mergedConfigs, mergeError);
            return null;
        }

        var files = CreateFiles(mergedConfigs);
        var excessBytes = ConfigurationSize.ComputeExcessBytes(files);
        if (excessBytes > 0)
        {
            RejectMostGrownConfigs(mergedConfigs, excessBytes);
            return null;
        }

        return TryRejectSuspects(mergedConfigs, files) ? null : files;
    }

    /// <summary>Validates each resource separately, and rejects at least one resource or the base configuration.</summary>
    private async Task RejectInvalidConfigsAsync(IReadOnlyList<ConfigRendering> mergedConfigs, string mergeError)
    {
        var invalidConfigs = await FindInvalidConfigsAsync(mergedConfigs);
        await ThrowIfBaseBreaksLoadedConfigAsync(invalidConfigs);

        var failsOnlyInCombination = invalidConfigs.Count == 0;
        var areAllConfigsInvalid = invalidConfigs.Count == mergedConfigs.Count;
        var wouldLoseAllConfigs = areAllConfigsInvalid && IsEveryLastKnownGoodBroken(invalidConfigs);
        if (failsOnlyInCombination || wouldLoseAllConfigs)
        {
            throw new InvalidDataException(
                $"the base configuration ({BaseSource}) is valid, but amtool rejected it after the AlertmanagerConfigs were merged in: "
                    + mergeError
            );
        }

        foreach (var invalidConfig in invalidConfigs)
        {
            ledger.TryReject(AlertmanagerLedger.GetName(invalidConfig.Config), $"amtool validation failed: {invalidConfig.Error}");
        }
    }

    private async Task ThrowIfBaseBreaksLoadedConfigAsync(List<InvalidConfig> invalidConfigs)
    {
        var brokenConfig = invalidConfigs.Find(invalidConfig => invalidConfig.LastKnownGoodError is not null);
        if (brokenConfig is null)
        {
            return;
        }

        // A last known good form that amtool accepts in the last known good configuration can fail only because the base has changed.
        var wasValidWithPreviousBase = await findAmtoolError(live!.Confirmed!.Text) is null;
        if (wasValidWithPreviousBase)
        {
            throw CreateBaseError(brokenConfig.Config, $"amtool validation failed: {brokenConfig.LastKnownGoodError}");
        }
    }

    private static bool IsEveryLastKnownGoodBroken(List<InvalidConfig> invalidConfigs)
    {
        var loadedConfigs = invalidConfigs.FindAll(invalidConfig => invalidConfig.WasLoaded);
        return loadedConfigs.Count > 0 && loadedConfigs.TrueForAll(loadedConfig => loadedConfig.LastKnownGoodError is not null);
    }

    private async Task<List<InvalidConfig>> FindInvalidConfigsAsync(IReadOnlyList<ConfigRendering> mergedConfigs)
    {
        var invalidConfigs = new List<InvalidConfig>();
        foreach (var rendering in mergedConfigs)
        {
            if (await FindMergeErrorAsync([rendering]) is { } error)
            {
                var lastKnownGood = ledger.FindLastKnownGood(rendering, @base);
                var lastKnownGoodError = lastKnownGood is null ? null : await FindMergeErrorAsync([lastKnownGood]);
                invalidConfigs.Add(new(rendering, error, WasLoaded: lastKnownGood is not null, lastKnownGoodError));
            }
        }

        return invalidConfigs;
    }

    /// <summary>Rejects the resources that have grown the most. If none has grown, the base configuration is too large.</summary>
    private void RejectMostGrownConfigs(IReadOnlyList<ConfigRendering> mergedConfigs, long excessBytes)
    {
        var size = new ConfigurationSize(MergedConfiguration.Create(manifest), @base.Files, mergedConfigs);
        var heldBackConfigs = size.ChooseConfigsToHoldBack(config => ledger.FindLastKnownGood(config, @base), excessBytes);
        if (heldBackConfigs.Count == 0)
        {
            throw new InvalidDataException(
                $"the base configuration and its files exceed {SizeLimit}. Reduce the size of the configuration or the files"
            );
        }

        foreach (var (config, hasGrown) in heldBackConfigs)
        {
            var error = $"adding this resource would push the configuration and its files over {SizeLimit}";
            if (!hasGrown)
            {
                throw CreateBaseError(config, error);
            }

            ledger.TryReject(AlertmanagerLedger.GetName(config), error);
        }
    }

    /// <summary>Rejects the resources whose current form a running Alertmanager rejected. Returns false if there are none.</summary>
    private bool TryRejectSuspects(IReadOnlyList<ConfigRendering> mergedConfigs, ConfigurationFiles files)
    {
        if (live is null || live.Suspects.ByName.IsEmpty)
        {
            return false;
        }

        var digests = ResourceDigests.ComputeDigestsByOwner(files);
        var isAnyRejected = false;
        foreach (var rendering in mergedConfigs.Where(IsInCurrentForm))
        {
            var name = rendering.Config.Name;
            if (digests.TryGetValue(name, out var digest) && live.FindHoldBackReason(name, digest) is { } reason)
            {
                isAnyRejected |= ledger.TryReject(AlertmanagerLedger.GetName(rendering), reason);
            }
        }

        return isAnyRejected;
    }

    private bool IsInCurrentForm(ConfigRendering rendering) =>
        ledger.GetForm(AlertmanagerLedger.GetName(rendering)) == ResourceForm.Current;

    private InvalidDataException CreateBaseError(ConfigRendering config, string error)
    {
        var source = manifest.BaseConfigName is null
            ? $"Secret {manifest.Key.Namespace}/{manifest.BaseSecretName}"
            : "spec.alertmanagerConfiguration";
        var cause = @base.MissingMessage ?? $"the base configuration in {source} has changed";
        return new($"{cause}, which would remove {AlertmanagerLedger.GetName(config)} from the configuration: {error}");
    }

    private Task<string?> FindMergeErrorAsync(IReadOnlyCollection<ConfigRendering> mergedConfigs) =>
        findAmtoolError(@base.RenderMergedText(manifest, mergedConfigs));

    private ConfigurationFiles CreateFiles(IReadOnlyList<ConfigRendering> mergedConfigs) =>
        ConfigurationFiles.Create(
            @base.RenderMergedText(manifest, mergedConfigs),
            @base.Files.Concat(mergedConfigs.SelectMany(config => config.Files)).DistinctBy(file => file.Key),
            @base.Templates
        ) with
        {
            Spec = manifest.Spec,
            Sources = ledger.GetSourcesByConfigName(mergedConfigs),
        };

    private sealed record InvalidConfig(ConfigRendering Config, string Error, bool WasLoaded, string? LastKnownGoodError);
}
