using System.Text;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Reconcile.Serving;
using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>What each AlertmanagerConfig contributes to the size of a configuration with its files.</summary>
internal sealed class ConfigurationSize
{
    /// <summary>A Secret holds 1 MiB, the names of its entries and what is stored beside them included.</summary>
    public const int MaxBytes = 1000 << 10;

    private readonly MergedConfiguration _merging;
    private readonly IReadOnlyDictionary<string, string> _baseFiles;
    private readonly IReadOnlyList<ConfigRendering> _merged;
    private readonly Dictionary<string, int> _users;

    /// <param name="baseFiles">Files that are there whatever is merged.</param>
    public ConfigurationSize(
        MergedConfiguration merging,
        IReadOnlyDictionary<string, string> baseFiles,
        IReadOnlyList<ConfigRendering> merged
    )
    {
        _merging = merging;
        _baseFiles = baseFiles;
        _merged = merged;
        _users = merged.SelectMany(config => config.Files.Keys).CountBy(file => file).ToDictionary(StringComparer.Ordinal);
    }

    /// <summary>Returns by how many bytes a configuration is too large for a Secret; zero or less if it fits.</summary>
    public static long ExcessOf(ConfigurationFiles files) => files.All.Sum(file => BytesOf(file.Value)) - MaxBytes;

    /// <summary>Returns who gives way to save so many bytes, and what is merged instead (<see cref="SecretSpaceAllocation"/>).</summary>
    /// <param name="before">What each gave to the configuration that was last at work, by name.</param>
    public IReadOnlyList<(ConfigRendering Config, ConfigRendering? Instead)> ChooseToGiveWay(
        IReadOnlyDictionary<string, ConfigRendering> before,
        long excess
    )
    {
        var configs = _merged.ToDictionary(config => config.Config.Name);
        var contributions = configs
            .Select(config => new Contribution(
                config.Key,
                BytesOf(config.Value),
                before.TryGetValue(config.Key, out var was) ? BytesOf(was) : 0
            ))
            .ToList();
        return
        [
            .. SecretSpaceAllocation
                .ChooseToGiveWay(contributions, excess)
                .Select(chosen => (configs[chosen.Name], chosen.HasGrown ? before.GetValueOrDefault(chosen.Name) : null)),
        ];
    }

    /// <summary>Counts its own text, and its share of the files that it refers to.</summary>
    private long BytesOf(ConfigRendering config) =>
        BytesOf(ConfigWriter.Write(_merging.Merge([], [config])))
        + config
            .Files.Where(file => !_baseFiles.ContainsKey(file.Key))
            .Sum(file => BytesOf(file.Value) / Math.Max(1, _users.GetValueOrDefault(file.Key)));

    private static long BytesOf(string text) => Encoding.UTF8.GetByteCount(text);
}
