using System.Text;
using GitOpsOperator.Monitoring.Rendering.Containers;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>Calculates how much each AlertmanagerConfig adds to the size of the configuration and its files.</summary>
internal sealed class ConfigurationSize
{
    /// <summary>
    /// The size limit for the configuration and its files. A Secret can store 1 MiB, and the remaining space is reserved for the Secret's
    /// keys and the operator's bookkeeping data.
    /// </summary>
    public const int MaxBytes = 1000 << 10;

    private readonly MergedConfiguration _merger;
    private readonly IReadOnlyDictionary<string, string> _baseFiles;
    private readonly IReadOnlyList<ConfigRendering> _mergedConfigs;
    private readonly Dictionary<string, int> _referenceCountsByFileName;

    /// <param name="baseFiles">The files of the base configuration, which are always included.</param>
    public ConfigurationSize(
        MergedConfiguration merger,
        IReadOnlyDictionary<string, string> baseFiles,
        IReadOnlyList<ConfigRendering> mergedConfigs
    )
    {
        _merger = merger;
        _baseFiles = baseFiles;
        _mergedConfigs = mergedConfigs;
        _referenceCountsByFileName = mergedConfigs
            .SelectMany(config => config.Files.Keys)
            .CountBy(file => file)
            .ToDictionary(StringComparer.Ordinal);
    }

    /// <summary>
    /// Returns the number of bytes by which a configuration exceeds the size limit. The result is zero or negative if the configuration
    /// fits.
    /// </summary>
    public static long ComputeExcessBytes(ConfigurationFiles files) => files.All.Sum(file => CountBytes(file.Value)) - MaxBytes;

    /// <summary>
    /// Chooses the AlertmanagerConfigs to revert or skip so that the configuration fits into its Secret (see
    /// <see cref="SecretSpaceAllocation"/>).
    /// </summary>
    public IReadOnlyList<(ConfigRendering Config, bool HasGrown)> ChooseConfigsToHoldBack(
        Func<ConfigRendering, ConfigRendering?> findLastKnownGood,
        long excessBytes
    )
    {
        var renderingsByName = _mergedConfigs.ToDictionary(rendering => rendering.Config.Name);
        var contributions = new List<Contribution>();
        foreach (var rendering in _mergedConfigs)
        {
            var currentBytes = CountBytes(rendering);
            var lastKnownGoodBytes = findLastKnownGood(rendering) is { } lastKnownGood ? CountBytes(lastKnownGood) : 0;
            contributions.Add(new(rendering.Config.Name, currentBytes, lastKnownGoodBytes));
        }

        var choices = SecretSpaceAllocation.ChooseResourcesToHoldBack(contributions, excessBytes);
        return [.. choices.Select(choice => (renderingsByName[choice.Name], choice.HasGrown))];
    }

    /// <summary>
    /// Returns the size of an AlertmanagerConfig's text plus the size of its referenced files. The size of a shared file is divided among
    /// the resources that use the file.
    /// </summary>
    private long CountBytes(ConfigRendering config)
    {
        var totalBytes = CountBytes(ConfigWriter.Write(_merger.Merge([], [config])));
        foreach (var (fileName, content) in config.Files.Where(file => !_baseFiles.ContainsKey(file.Key)))
        {
            var sharingConfigCount = Math.Max(1, _referenceCountsByFileName.GetValueOrDefault(fileName));
            totalBytes += CountBytes(content) / sharingConfigCount;
        }

        return totalBytes;
    }

    private static long CountBytes(string text) => Encoding.UTF8.GetByteCount(text);
}
