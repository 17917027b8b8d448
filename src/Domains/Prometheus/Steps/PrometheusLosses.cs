using System.Collections.Immutable;
using System.Globalization;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Reconcile.Approvals;

namespace GitOpsOperator.Domains.Prometheus.Steps;

/// <summary>What a change of a Prometheus does to its history and nobody can take back. Pure.</summary>
internal static class PrometheusLosses
{
    /// <summary>Agents keep no history.</summary>
    public static ImmutableArray<DataEffect> Find(PrometheusComparison s) =>
        s.Desired.IsAgent ? [] : [.. Retention(s), .. Replicas(s), .. Storage(s), .. Version(s)];

    public static bool ShortensRetention(PrometheusComparison s) => !s.Desired.IsAgent && Retention(s).Any();

    private static IEnumerable<DataEffect> Retention(PrometheusComparison s)
    {
        var desired = s.Desired.Retention;
        var longer = s
            .Live.Shards.SelectMany(shard => Kept(s, shard))
            .Concat(LeftBehind(s).Select(left => (left.Name, left.Kept.Retention, History: (HistoryLive?)null)))
            .Where(entry => desired.IsShorterThan(entry.Retention))
            .ToArray();
        if (longer.Length == 0)
        {
            yield break;
        }

        // The longest, so that it stays the same until the last process has been told.
        var before = longer
            .Select(entry => entry.Retention)
            .MaxBy(retention => (retention.Time ?? TimeSpan.MaxValue, retention.Bytes ?? long.MaxValue))!;
        var holds = longer
            .Where(entry => entry.History is not null)
            .Select(entry => DescribeHistory(entry.Name, entry.History!, desired))
            .Distinct()
            .ToArray();
        yield return new(
            desired.Effect,
            before.Text,
            $"history beyond {desired.Text} is deleted, where {before.Text} was "
                + $"kept{(holds.Length > 0 ? $" ({string.Join("; ", holds)})" : "")}"
        );
    }

    /// <summary>Blocks go whole, and hold about as much for each day: what goes can only be told about.</summary>
    private static string DescribeHistory(string replica, HistoryLive held, Retention desired)
    {
        var beyond = desired.Time is { } time && held.Age > time ? held.Age - time : TimeSpan.Zero;
        var bytes = Math.Max((long)(held.Bytes * (beyond / held.Age)), desired.Bytes is { } most ? held.Bytes - most : 0);
        return $"{replica} holds {Days(held.Age)} in {Size(held.Bytes)} now, of which {DescribeLoss(beyond, bytes)}";
    }

    private static string DescribeLoss(TimeSpan time, long bytes)
    {
        if (time > TimeSpan.Zero)
        {
            return $"{Days(time)} and about {Size(bytes)} go";
        }

        return bytes > 0 ? $"about {Size(bytes)} go" : "nothing goes yet";
    }

    /// <summary>Returns the retention as the processes report it, or else from their flags, or else from what is stored.</summary>
    private static (string Name, Retention Retention, HistoryLive? History)[] Kept(PrometheusComparison s, ShardLive shard)
    {
        var told = shard
            .Replicas.Where(replica => replica.Process()?.Retention is not null)
            .Select(replica => (s.Replica(shard, replica), replica.Process()!.Retention!, replica.Process()!.History))
            .ToArray();
        if (told.Length > 0)
        {
            return told;
        }

        var known = Live.Retention.OfArguments(shard.Set?.Arguments ?? []) ?? WrittenDown(s, shard)?.Retention;
        return known is null ? [] : [(s.Names.Shard(shard.Index), known, null)];
    }

    /// <summary>Returns by what the history of a shard was last kept. Null if it has neither volumes nor pods.</summary>
    private static KeptHistory? WrittenDown(PrometheusComparison s, ShardLive shard) =>
        shard.Set?.Claim is not null || !shard.Replicas.IsEmpty ? s.Live.Kept : null;

    /// <summary>
    /// Shards of which neither a pod nor a StatefulSet is left to say by what their volumes were written: what was written down says it.
    /// </summary>
    private static IEnumerable<(string Name, KeptHistory Kept)> LeftBehind(PrometheusComparison s) =>
        s.Live is { Kept: { } kept, Confirmed: { } confirmed } && PrometheusRendering.Claim(s.Desired) is not null
            ? s
                .ActiveShards.Where(shard =>
                    shard < confirmed.Shards.Length && s.Live.Shard(shard) is null or { Set: null, Replicas.IsEmpty: true }
                )
                .Select(shard => (s.Names.Shard(shard), kept))
            : [];

    /// <summary>Until the last replica has its volume, so that an approval holds as long.</summary>
    private static IEnumerable<DataEffect> Storage(PrometheusComparison s)
    {
        if (PrometheusRendering.Claim(s.Desired) is null)
        {
            yield break;
        }

        var without = s
            .Live.Shards.SelectMany(shard =>
                shard
                    .Replicas.Where(replica => replica is { DataInPod: true, Terminating: false })
                    .Select(replica => s.Replica(shard, replica))
            )
            .ToArray();
        if (without.Length > 0)
        {
            yield return new(
                "storage on volumes",
                "in the pods",
                $"the history of {string.Join(", ", without)} goes with their pods: each begins anew on its volume, one after the other"
            );
        }
    }

    /// <summary>Fewer replicas lose history only where it goes with them.</summary>
    private static IEnumerable<DataEffect> Replicas(PrometheusComparison s)
    {
        if (KeptVolumes.Has(s.Desired.Spec))
        {
            yield break;
        }

        var claims = PrometheusRendering.Claim(s.Desired) is not null;

        // Pods that still end count: until they are gone this is under way.
        foreach (var shard in s.Running)
        {
            var last = Math.Max(shard.Set!.Replicas, shard.Replicas.Select(replica => replica.Ordinal + 1).DefaultIfEmpty(0).Max());
            if (last > s.Desired.Replicas)
            {
                var names = string.Join(
                    ", ",
                    Enumerable.Range(s.Desired.Replicas, last - s.Desired.Replicas).Select(ordinal => s.Names.Pod(shard.Index, ordinal))
                );
                yield return new(
                    $"replicas of {s.Names.Shard(shard.Index)} {s.Desired.Replicas}",
                    "more",
                    $"the history of {names} goes with "
                        + (
                            claims
                                ? "their volumes (persistentVolumeClaimRetentionPolicy.whenScaled is Delete)"
                                : "their pods, which have no volumes"
                        )
                );
            }
        }
    }

    private static IEnumerable<DataEffect> Version(PrometheusComparison s)
    {
        // Patch releases change no format.
        var desired = PrometheusRendering.VersionOf(s.Desired);
        var unheard = s.Live.Shards.Where(shard => shard.Replicas.All(replica => replica.Server is null));
        var newer = s
            .Live.Shards.SelectMany(shard => shard.Replicas)
            .Select(replica => PrometheusVersion.TryParse(replica.Server?.Version, out var version) ? version : desired)
            .Concat(LeftBehind(s).Select(left => left.Kept.Version))
            .Concat(unheard.Select(shard => WrittenDown(s, shard)?.Version ?? desired))
            .Where(version => (version.Major, version.Minor).CompareTo((desired.Major, desired.Minor)) > 0)
            .ToArray();
        if (newer.Length > 0)
        {
            yield return new(
                $"version {desired}",
                newer.Max().ToString(),
                $"{desired} may be unable to read the history that {newer.Max()} has written, and then does not start"
            );
        }
    }

    private static string Days(TimeSpan history) =>
        history < TimeSpan.FromDays(2)
            ? string.Create(CultureInfo.InvariantCulture, $"{(int)history.TotalHours} h")
            : string.Create(CultureInfo.InvariantCulture, $"{(int)history.TotalDays} d");

    private static string Size(long bytes)
    {
        string[] units = ["B", "KiB", "MiB", "GiB", "TiB"];
        var unit = bytes < 1024 ? 0 : Math.Min(units.Length - 1, (int)Math.Log(bytes, 1024));
        return string.Create(CultureInfo.InvariantCulture, $"{bytes / Math.Pow(1024, unit):0.#} {units[unit]}");
    }
}
