using System.Text;
using GitOpsOperator.Domains.Prometheus.Live;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// Assigns rule files to ConfigMaps. Prometheus tracks alert state by file path, and the path includes the ConfigMap's name. Moving a file
/// would restart the <c>for</c> period of its firing alerts. A file therefore moves only if it no longer fits into its ConfigMap.
/// </summary>
public static class RuleDistribution
{
    /// <param name="before">The current assignment of files to ConfigMaps. Empty if no rule files exist yet.</param>
    /// <param name="mountedCount">
    /// The number of ConfigMaps that the pods mount. These ConfigMaps are filled first, because mounting another ConfigMap restarts the
    /// pods.
    /// </param>
    /// <returns>The files of each ConfigMap, keyed by file name. A ConfigMap in the middle of the returned array may be empty.</returns>
    public static ImmutableArray<ImmutableSortedDictionary<string, string>> Distribute(
        ImmutableSortedDictionary<string, string> files,
        ImmutableArray<MarkedRules> before,
        int mountedCount
    )
    {
        var configMaps = new List<Map> { new() };
        var oldIndexes = before
            .SelectMany((rules, index) => rules.Files.Keys.Select(name => (name, index)))
            .ToLookup(file => file.name, file => file.index);
        var unassignedFiles = new List<(string Name, string Text)>();
        foreach (var (name, text) in files)
        {
            var index = oldIndexes[name].FirstOrDefault(-1);
            while (configMaps.Count <= index)
            {
                configMaps.Add(new());
            }

            var staysInPlace = index >= 0 && configMaps[index].TryAdd(name, text, PrometheusLimits.MaxRuleMapBytes);
            if (!staysInPlace)
            {
                unassignedFiles.Add((name, text));
            }
        }

        foreach (var (name, text) in unassignedFiles)
        {
            var isPlaced = configMaps.Exists(map => map.TryAdd(name, text, map.LimitForNew));
            if (!isPlaced && configMaps.Count >= mountedCount)
            {
                isPlaced = configMaps.Exists(map => map.TryAdd(name, text, PrometheusLimits.MaxRuleMapBytes));
            }

            if (!isPlaced)
            {
                configMaps.Add(new());
                configMaps[^1].TryAdd(name, text, PrometheusLimits.MaxRuleMapBytes);
            }
        }

        var usedCount = Math.Max(1, configMaps.FindLastIndex(map => map.Files.Count > 0) + 1);
        return [.. configMaps.Take(usedCount).Select(map => map.Files.ToImmutable())];
    }

    /// <summary>Returns the number of bytes that a file occupies in a ConfigMap.</summary>
    public static int GetSize(string name, string text) => Encoding.UTF8.GetByteCount(text) + name.Length;

    private sealed class Map
    {
        private int _bytes;

        public ImmutableSortedDictionary<string, string>.Builder Files { get; } =
            ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);

        /// <summary>
        /// The size up to which this ConfigMap accepts new files. The limit leaves room for existing files to grow. If the ConfigMap is
        /// empty, the limit is the maximum size of a ConfigMap.
        /// </summary>
        public int LimitForNew => _bytes == 0 ? PrometheusLimits.MaxRuleMapBytes : PrometheusLimits.RuleMapBytes;

        public bool TryAdd(string name, string text, int limit)
        {
            var size = GetSize(name, text);
            if (_bytes + size > limit)
            {
                return false;
            }

            Files[name] = text;
            _bytes += size;
            return true;
        }
    }
}
