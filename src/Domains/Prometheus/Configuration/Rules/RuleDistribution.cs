using System.Text;

namespace GitOpsOperator.Domains.Prometheus.Configuration.Rules;

/// <summary>
/// Assigns rule files to ConfigMaps. Prometheus tracks alert state by file path, and the path includes the ConfigMap's name. Moving a file
/// would restart the <c>for</c> period of its firing alerts. A file therefore moves only if it no longer fits into its ConfigMap.
/// </summary>
public static class RuleDistribution
{
    /// <param name="previousConfigMaps">The current assignment of files to ConfigMaps. Empty if no rule files exist yet.</param>
    /// <param name="mountedCount">
    /// The number of ConfigMaps that the pods mount. These ConfigMaps are filled first, because mounting another ConfigMap restarts the
    /// pods.
    /// </param>
    /// <returns>The files of each ConfigMap, keyed by file name. A ConfigMap in the middle of the returned array may be empty.</returns>
    public static ImmutableArray<ImmutableSortedDictionary<string, string>> Distribute(
        ImmutableSortedDictionary<string, string> files,
        ImmutableArray<MarkedRules> previousConfigMaps,
        int mountedCount
    )
    {
        var configMaps = new List<ConfigMapBuilder> { new() };
        var previousIndexByFileName = MapFileNamesToIndexes(previousConfigMaps);
        var unassignedFiles = new List<(string Name, string Text)>();
        foreach (var (fileName, fileText) in files)
        {
            var wasAddedToPreviousConfigMap =
                previousIndexByFileName.TryGetValue(fileName, out var previousIndex)
                && GetOrAddConfigMap(configMaps, previousIndex).TryAdd(fileName, fileText, PrometheusLimits.MaxRuleMapBytes);
            if (!wasAddedToPreviousConfigMap)
            {
                unassignedFiles.Add((fileName, fileText));
            }
        }

        foreach (var (fileName, fileText) in unassignedFiles)
        {
            AddToFirstConfigMapWithSpace(configMaps, fileName, fileText, mountedCount);
        }

        var lastUsedIndex = configMaps.FindLastIndex(configMap => configMap.Files.Count > 0);
        var usedCount = Math.Max(1, lastUsedIndex + 1);
        return [.. configMaps.Take(usedCount).Select(configMap => configMap.Files.ToImmutable())];
    }

    private static Dictionary<string, int> MapFileNamesToIndexes(ImmutableArray<MarkedRules> configMaps)
    {
        var indexByFileName = new Dictionary<string, int>();
        foreach (var (index, configMap) in configMaps.Index())
        {
            foreach (var fileName in configMap.Files.Keys)
            {
                indexByFileName.TryAdd(fileName, index);
            }
        }

        return indexByFileName;
    }

    private static ConfigMapBuilder GetOrAddConfigMap(List<ConfigMapBuilder> configMaps, int index)
    {
        while (configMaps.Count <= index)
        {
            configMaps.Add(new ConfigMapBuilder());
        }

        return configMaps[index];
    }

    private static void AddToFirstConfigMapWithSpace(List<ConfigMapBuilder> configMaps, string fileName, string fileText, int mountedCount)
    {
        foreach (var configMap in configMaps)
        {
            if (configMap.TryAdd(fileName, fileText, configMap.MaxBytesForNewFiles))
            {
                return;
            }
        }

        var areAllMountsUsed = configMaps.Count >= mountedCount;
        if (areAllMountsUsed)
        {
            foreach (var configMap in configMaps)
            {
                if (configMap.TryAdd(fileName, fileText, PrometheusLimits.MaxRuleMapBytes))
                {
                    return;
                }
            }
        }

        var newConfigMap = new ConfigMapBuilder();
        newConfigMap.TryAdd(fileName, fileText, PrometheusLimits.MaxRuleMapBytes);
        configMaps.Add(newConfigMap);
    }

    /// <summary>Returns the number of bytes that a file occupies in a ConfigMap.</summary>
    public static int GetSize(string name, string text) => Encoding.UTF8.GetByteCount(text) + name.Length;

    private sealed class ConfigMapBuilder
    {
        private int _usedBytes;

        public ImmutableSortedDictionary<string, string>.Builder Files { get; } =
            ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);

        /// <summary>
        /// The size up to which this ConfigMap accepts new files. The limit leaves room for existing files to grow. If the ConfigMap is
        /// empty, the limit is the maximum size of a ConfigMap.
        /// </summary>
        public int MaxBytesForNewFiles => _usedBytes == 0 ? PrometheusLimits.MaxRuleMapBytes : PrometheusLimits.RuleMapBytes;

        public bool TryAdd(string name, string text, int maxBytes)
        {
            var size = GetSize(name, text);
            if (_usedBytes + size > maxBytes)
            {
                return false;
            }

            Files[name] = text;
            _usedBytes += size;
            return true;
        }
    }
}
