using System.Collections.Immutable;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Reconcile.References;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>
/// Decides which AlertmanagerConfigs keep their last known good version. A resource keeps that version if its current version is
/// unreadable, rejected or too large for the configuration Secret. A resource also keeps that version while a referenced Secret or
/// ConfigMap is temporarily missing.
/// </summary>
/// <param name="configs">The selected AlertmanagerConfigs. This class modifies the collection.</param>
/// <param name="base">The base configuration into which the resources are merged.</param>
/// <param name="atWork">The last known good configuration.</param>
internal sealed class LastKnownGoodConfigs(
    AlertmanagerDocument document,
    SelectedConfigs configs,
    BaseConfiguration @base,
    ConfigurationFiles? atWork
)
{
    public static readonly string MaxSize = $"{ConfigurationSize.MaxBytes >> 10} KiB";

    /// <summary>
    /// Removes AlertmanagerConfigs from the merge if they reference a missing or unreadable Secret or ConfigMap. If a referenced value is
    /// still missing after the grace period, the resource is skipped. The method returns all other removed resources, so that
    /// <see cref="KeepUnread"/> can restore their last known good versions.
    /// </summary>
    public static IReadOnlyList<UnresolvedConfig> RemoveUnresolved(
        AlertmanagerDocument document,
        SelectedConfigs configs,
        ReferencedContents contents,
        IncompleteResources incomplete
    )
    {
        var lacking = new List<UnresolvedConfig>();
        foreach (var config in configs.Merged.ToList())
        {
            var refusal = contents.RefusalOf(config.Needed);
            var isMissing = refusal is null && config.Missing.Count > 0;
            var missing = $"cannot find {string.Join(", ", config.Missing.Distinct())}";
            if (incomplete.IsOverdue(document.Key, config.Config.Name, isMissing))
            {
                configs.LeaveOut(config, missing);
            }
            else if (isMissing || refusal is not null)
            {
                configs.Postpone(config);
                lacking.Add(
                    new(config, refusal ?? missing, isMissing ? $". The resource will be skipped {IncompleteResources.Deadline}" : "")
                );
            }
        }

        return lacking;
    }

    /// <summary>Merges the last known good version of each AlertmanagerConfig that is unreadable or has an unresolved reference.</summary>
    /// <param name="known">The AlertmanagerConfigs whose manifests were parsed successfully.</param>
    public void KeepUnread(IEnumerable<AlertmanagerConfigDocument> known, IEnumerable<UnresolvedConfig> lacking)
    {
        var incomplete = lacking.ToDictionary(one => one.Config.Config.Name);
        foreach (var config in Read(known, configs.Merged, incomplete.Values.Select(one => one.Config)))
        {
            if (incomplete.Remove(config.Config.Name, out var one))
            {
                configs.KeepAsItWas(config, one.Why + one.Until);
                continue;
            }

            configs.Judge(config.Config, config.Config.Location.Path, isIn: true, reason: "");
            configs.KeepAsItWas(config, SelectedConfigs.Unreadable);
        }

        // The remaining AlertmanagerConfigs were never loaded, so they have no last known good version to restore.
        foreach (var one in incomplete.Values)
        {
            configs.LeaveOut(one.Config, one.Why);
        }
    }

    /// <summary>
    /// Replaces each AlertmanagerConfig that amtool rejects with its last known good version. Resources are validated individually only if
    /// the merged configuration is invalid.
    /// </summary>
    /// <param name="findFault">
    /// A function that merges the given resources into the base configuration and returns amtool's error, or null.
    /// </param>
    /// <returns>The error that amtool reports for the resulting configuration, or null if the configuration is valid.</returns>
    public async Task<string?> TakeInsteadOfRefusedAsync(Func<IReadOnlyCollection<ConfigRendering>, Task<string?>> findFault)
    {
        if (configs.Merged.Count == 0 || await findFault(configs.Merged) is not { } whole)
        {
            return null;
        }

        var refused = new List<(ConfigRendering Config, string Fault)>();
        foreach (var config in configs.Merged)
        {
            if (await findFault([config]) is { } fault)
            {
                refused.Add((config, fault));
            }
        }

        // If amtool also rejects every last known good version, the error is not caused by the individual resources.
        if (refused.Count == configs.Merged.Count && Read([], [], configs.Merged) is { IsEmpty: false } before)
        {
            var faults = await Task.WhenAll(before.Select(config => findFault([config])));
            if (faults.All(fault => fault is not null))
            {
                return whole;
            }
        }

        foreach (var (config, fault) in refused)
        {
            await TakeInsteadAsync(config, $"amtool validation failed: {fault}", findFault);
        }

        return await findFault(configs.Merged);
    }

    /// <summary>
    /// Replaces an AlertmanagerConfig with its last known good version. Skips the resource if that version is missing or also invalid.
    /// </summary>
    /// <param name="why">The error in the current version.</param>
    /// <param name="findFault">
    /// A function that merges the given resources into the base configuration and returns amtool's error, or null.
    /// </param>
    public async Task TakeInsteadAsync(
        ConfigRendering config,
        string why,
        Func<IReadOnlyCollection<ConfigRendering>, Task<string?>> findFault
    )
    {
        var before = Read([], [], [config]).FirstOrDefault(one => one.Config.Name == config.Config.Name);
        if (before is not null && await findFault([before]) is null)
        {
            configs.KeepAsItWas(before, why);
        }
        else
        {
            configs.LeaveOut(config, why);
        }
    }

    /// <summary>
    /// Restores the last known good version of each AlertmanagerConfig whose current version was rejected by a running Alertmanager.
    /// </summary>
    /// <param name="files">The configuration built from the current version of every resource.</param>
    /// <param name="findWhy">
    /// A function that takes a resource's name and the digest of its current version. The function returns the reason that this version
    /// must not be applied, or null if the version can be applied.
    /// </param>
    /// <param name="findFault">
    /// A function that merges the given resources into the base configuration and returns amtool's error, or null.
    /// </param>
    public async Task<ConfigurationFiles> TakeInsteadOfSuspectsAsync(
        ConfigurationFiles files,
        Func<string, string, string?> findWhy,
        Func<IReadOnlyCollection<ConfigRendering>, Task<string?>> findFault
    )
    {
        var parts = ResourceDigests.GetDigests(files);
        foreach (var config in configs.Merged.ToList())
        {
            if (parts.TryGetValue(config.Config.Name, out var digest) && findWhy(config.Config.Name, digest) is { } why)
            {
                await TakeInsteadAsync(config, why, findFault);
            }
        }

        return Fit();
    }

    /// <summary>
    /// Builds the configuration files. If an AlertmanagerConfig does not fit into the configuration Secret, the resource keeps its last
    /// known good version or is skipped. The result exceeds the size limit only if the base configuration is too large.
    /// </summary>
    public ConfigurationFiles Fit()
    {
        var files = MakeFiles();
        if (ConfigurationSize.ExcessOf(files) <= 0)
        {
            return files;
        }

        var before = Read([], [], configs.Merged).ToDictionary(config => config.Config.Name);
        while (ConfigurationSize.ExcessOf(files) is > 0 and var excess)
        {
            var size = new ConfigurationSize(MergedConfiguration.Create(document), @base.Files, configs.Merged);
            var chosen = size.ChooseToHoldBack(before, excess);
            if (chosen.Count == 0)
            {
                break;
            }

            foreach (var (config, instead) in chosen)
            {
                RevertOrOmit(config, instead);
            }

            files = MakeFiles();
        }

        return files;
    }

    private void RevertOrOmit(ConfigRendering config, ConfigRendering? instead)
    {
        var why = $"adding this resource would push the configuration and its files over the Secret size limit of {MaxSize}";
        if (instead is null)
        {
            configs.LeaveOut(config, why);
        }
        else
        {
            configs.KeepAsItWas(instead, why);
        }
    }

    private ImmutableArray<ConfigRendering> Read(
        IEnumerable<AlertmanagerConfigDocument> known,
        IReadOnlyCollection<ConfigRendering> merged,
        IEnumerable<ConfigRendering> asked
    ) => RecoveredConfigs.Recover(document, known, @base.Root, merged, [.. asked.Select(config => config.Config)], atWork);

    private ConfigurationFiles MakeFiles() =>
        ConfigurationFiles.Create(
            @base.TextWith(document, configs.Merged),
            @base.Files.Concat(configs.Merged.SelectMany(config => config.Files)).DistinctBy(file => file.Key)
        ) with
        {
            Spec = document.Spec,
            Sources = configs
                .Merged.Where(config => config.Config.Location.Path != RecoveredConfigs.UnknownFile)
                .ToImmutableSortedDictionary(config => config.Config.Name, SourceOf, StringComparer.Ordinal),
        };

    private ConfigSource SourceOf(ConfigRendering config) =>
        new(configs.GetLocation(config) == SelectableObjects.Place ? "" : config.Config.Location.Path, config.Inhibitions.Length);
}

/// <summary>An AlertmanagerConfig that references a missing or unreadable Secret or ConfigMap value.</summary>
/// <param name="Until">
/// A phrase that states how long the last known good version is kept, or an empty string if there is no time limit.
/// </param>
internal sealed record UnresolvedConfig(ConfigRendering Config, string Why, string Until);
