using System.Collections.Immutable;
using System.Text;
using GitOpsOperator.Domains.Prometheus.Live;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// Which rule file lies in which ConfigMap. Prometheus knows a group by its file's path, of which the ConfigMap's name is a part, and
/// keeps the state of its alerts only while that stays: a file that moved would have a firing alert begin its <c>for</c> again. So a file
/// stays where it is for as long as it fits.
/// </summary>
public static class RuleDistribution
{
    /// <param name="before">Where files are now; empty where there are none.</param>
    /// <param name="mounted">
    /// ConfigMaps that the pods can read. They are filled before there is another one, for which pods are restarted.
    /// </param>
    /// <returns>Files by name of each ConfigMap, of which one in the middle may be empty.</returns>
    public static ImmutableArray<ImmutableSortedDictionary<string, string>> Distribute(
        ImmutableSortedDictionary<string, string> files,
        ImmutableArray<MarkedRules> before,
        int mounted
    )
    {
        var maps = new List<Map> { new() };
        var known = before
            .SelectMany((rules, index) => rules.Files.Keys.Select(name => (name, index)))
            .ToLookup(file => file.name, file => file.index);
        var others = new List<(string Name, string Text)>();
        foreach (var (name, text) in files)
        {
            var index = known[name].FirstOrDefault(-1);
            while (maps.Count <= index)
            {
                maps.Add(new());
            }

            if (index < 0 || !maps[index].TryAdd(name, text, PrometheusLimits.MaxRuleMapBytes))
            {
                others.Add((name, text));
            }
        }

        foreach (var (name, text) in others)
        {
            if (
                !maps.Exists(map => map.TryAdd(name, text, map.LimitForNew))
                && (maps.Count < mounted || !maps.Exists(map => map.TryAdd(name, text, PrometheusLimits.MaxRuleMapBytes)))
            )
            {
                maps.Add(new());
                maps[^1].TryAdd(name, text, PrometheusLimits.MaxRuleMapBytes);
            }
        }

        return
        [
            .. maps.Take(maps.FindLastIndex(map => map.Files.Count > 0) is var last and > 0 ? last + 1 : 1)
                .Select(map => map.Files.ToImmutable()),
        ];
    }

    /// <summary>What a file takes of a ConfigMap.</summary>
    public static int SizeOf(string name, string text) => Encoding.UTF8.GetByteCount(text) + name.Length;

    private sealed class Map
    {
        private int _bytes;

        public ImmutableSortedDictionary<string, string>.Builder Files { get; } =
            ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);

        /// <summary>Files may grow in it later. One that is larger lies by itself.</summary>
        public int LimitForNew => _bytes == 0 ? PrometheusLimits.MaxRuleMapBytes : PrometheusLimits.RuleMapBytes;

        public bool TryAdd(string name, string text, int limit)
        {
            var size = SizeOf(name, text);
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
