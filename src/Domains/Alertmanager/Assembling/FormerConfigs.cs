using System.Collections.Immutable;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Reconcile.References;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>
/// Decides which AlertmanagerConfigs stay as they were last at work: those that cannot be read, those that are refused, those that lack
/// something for a moment, and those that have outgrown the Secret.
/// </summary>
/// <param name="configs">Those that are merged, which it changes.</param>
/// <param name="base">What they are merged into.</param>
/// <param name="atWork">What was last at work.</param>
internal sealed class FormerConfigs(
    AlertmanagerDocument document,
    SelectedConfigs configs,
    BaseConfiguration @base,
    ConfigurationFiles? atWork
)
{
    public static readonly string MaxSize = $"{ConfigurationSize.MaxBytes >> 10} KiB";

    /// <summary>
    /// Takes out what lacks something that it refers to. What has for long is left out; of the others it is for
    /// <see cref="KeepUnread"/> to say.
    /// </summary>
    public static IReadOnlyList<LackingConfig> TakeLacking(
        AlertmanagerDocument document,
        SelectedConfigs configs,
        ReferencedContents contents,
        IncompleteParts incomplete
    )
    {
        var lacking = new List<LackingConfig>();
        foreach (var config in configs.Merged.ToList())
        {
            var refusal = contents.RefusalOf(config.Needed);
            var isMissing = refusal is null && config.Missing.Count > 0;
            var missing = $"{string.Join(", ", config.Missing.Distinct())} is missing";
            if (incomplete.IsOverdue(document.Key, config.Config.Name, isMissing))
            {
                configs.LeaveOut(config, missing);
            }
            else if (isMissing || refusal is not null)
            {
                configs.Postpone(config);
                lacking.Add(new(config, refusal ?? missing, isMissing ? $", and it is left out {IncompleteParts.Deadline}" : ""));
            }
        }

        return lacking;
    }

    /// <summary>Merges AlertmanagerConfigs that cannot be read, or not completely, as they were last at work.</summary>
    /// <param name="known">AlertmanagerConfigs whose documents have been read.</param>
    public void KeepUnread(IEnumerable<AlertmanagerConfigDocument> known, IEnumerable<LackingConfig> lacking)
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

        // They were never at work.
        foreach (var one in incomplete.Values)
        {
            configs.LeaveOut(one.Config, one.Why);
        }
    }

    /// <summary>
    /// Takes AlertmanagerConfigs that amtool refuses as they were last at work. Each is read by itself only if something is wrong with all
    /// of them.
    /// </summary>
    /// <param name="findFault">Returns what amtool has against the base with these merged into it; null if nothing.</param>
    /// <returns>What amtool has against the rest; null if nothing.</returns>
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

        // What was at work is refused as well: it is not the fault of each of them.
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
            await TakeInsteadAsync(config, $"amtool refuses it: {fault}", findFault);
        }

        return await findFault(configs.Merged);
    }

    /// <summary>
    /// Takes an AlertmanagerConfig as it was last at work, or leaves it out if it was not, or if that is refused as well.
    /// </summary>
    /// <param name="why">What is wrong with it now.</param>
    /// <param name="findFault">As above.</param>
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

    /// <summary>Takes AlertmanagerConfigs as they were last at work that a running Alertmanager has refused.</summary>
    /// <param name="files">With all of them as they are now.</param>
    /// <param name="findWhy">Returns why one stays as it was, by its name and digest; null if it does not.</param>
    /// <param name="findFault">As above.</param>
    public async Task<ConfigurationFiles> TakeInsteadOfSuspectsAsync(
        ConfigurationFiles files,
        Func<string, string, string?> findWhy,
        Func<IReadOnlyCollection<ConfigRendering>, Task<string?>> findFault
    )
    {
        var parts = FileParts.GetDigests(files);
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
    /// Makes the files. AlertmanagerConfigs for which a Secret has no room stay as they were last at work, or are left out. The files are
    /// too large only where the base is.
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
            var chosen = size.ChooseToGiveWay(before, excess);
            if (chosen.Count == 0)
            {
                break;
            }

            foreach (var (config, instead) in chosen)
            {
                GiveWay(config, instead);
            }

            files = MakeFiles();
        }

        return files;
    }

    private void GiveWay(ConfigRendering config, ConfigRendering? instead)
    {
        var why = $"with it the configuration and its files would be larger than {MaxSize}, which a Secret cannot hold";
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
    ) => UnreadConfigs.Recover(document, known, @base.Root, merged, [.. asked.Select(config => config.Config)], atWork);

    private ConfigurationFiles MakeFiles() =>
        ConfigurationFiles.Create(
            @base.TextWith(document, configs.Merged),
            @base.Files.Concat(configs.Merged.SelectMany(config => config.Files)).DistinctBy(file => file.Key)
        ) with
        {
            Spec = document.Spec,
            Sources = configs
                .Merged.Where(config => config.Config.Location.Path != UnreadConfigs.UnknownFile)
                .ToImmutableSortedDictionary(config => config.Config.Name, SourceOf, StringComparer.Ordinal),
        };

    private ConfigSource SourceOf(ConfigRendering config) =>
        new(configs.PlaceOf(config) == SelectableObjects.Place ? "" : config.Config.Location.Path, config.Inhibitions.Length);
}

/// <summary>An AlertmanagerConfig that refers to something that cannot be read now.</summary>
/// <param name="Until">For how long it may stay as it was; empty where that is not limited.</param>
internal sealed record LackingConfig(ConfigRendering Config, string Why, string Until);
