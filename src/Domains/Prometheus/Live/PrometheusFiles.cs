using System.Buffers;
using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using GitOpsOperator.Domains.Prometheus.Live.Access;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// All files that the pods of one Prometheus read. Each carries its own digest inside, where Prometheus gives it back: in a pattern of
/// <c>rule_files</c> that matches nothing, of agents in a job without targets, and as a label of a rule that yields nothing. So what a
/// process runs is told without comparing its own rewriting of a configuration with ours; edits of the files are told by their generation
/// (<see cref="PrometheusMarkers"/>).
/// </summary>
/// <param name="Shards">The configuration of each shard.</param>
/// <param name="Rules">Rule files by name, of each ConfigMap.</param>
public sealed record PrometheusFiles(ImmutableArray<MarkedText> Shards, ImmutableArray<MarkedRules> Rules) : ServerFiles
{
    private readonly Lazy<string?>? _shown;

    /// <summary>
    /// The first shard's configuration as people may see it: nothing in it is from a Secret. Null where there is no such text.
    /// </summary>
    public string? Shown
    {
        get => _shown?.Value;
        init => _shown = new(value);
    }

    /// <summary>The same, put together when it is asked for: it is as long as all files, and few compare it.</summary>
    internal Lazy<string?> ShownLater
    {
        init => _shown = value;
    }

    /// <summary>Jobs beside the configurations, of every shard that scrapes; empty where configurations have them all.</summary>
    public ImmutableArray<MarkedJobs> Jobs { get; init; } = [];

    /// <summary>
    /// The file in git of each monitor and rule that they are made of, by <c>Kind namespace/name</c>; empty for objects of the cluster.
    /// Null where an earlier release has written them down.
    /// </summary>
    public ImmutableSortedDictionary<string, string>? Sources { get; init; }

    /// <summary>The jobs of new shards, which divide targets among more shards than the others do yet.</summary>
    public ImmutableArray<MarkedJobs> JobsOfNewShards { get; init; } = [];

    /// <summary>Null where an earlier release has written the files down.</summary>
    public OwnSettings? Own { get; init; }

    /// <summary>Returns the jobs beside the configuration of one shard.</summary>
    public ImmutableArray<MarkedJobs> JobsOf(int shard)
    {
        if (!Shards[shard].Scrapes)
        {
            return [];
        }

        return IsNewShard(shard) ? JobsOfNewShards : Jobs;
    }

    /// <summary>Returns whether a shard has its share of the targets while the first one still has them, too.</summary>
    public bool IsNewShard(int shard) => shard > 0 && Shards[shard].ScrapingShards > Shards[0].ScrapingShards;

    /// <summary>
    /// Returns the same with the further shards of other files. These begin with their own share: until the others let go of it some
    /// targets are scraped twice, and none is missed.
    /// </summary>
    public PrometheusFiles WithNewShardsOf(PrometheusFiles desired)
    {
        var divided = Shards[0].ScrapingShards;
        return divided >= desired.Shards[0].ScrapingShards
            ? this
            : this with
            {
                Shards = [.. Shards.Take(divided), .. desired.Shards.Skip(divided)],
                JobsOfNewShards = desired.Jobs,
            };
    }

    /// <summary>The digest of all files together.</summary>
    public override string Digest => Combine(Shards.Select(shard => shard.Digest), Rules.Select(rules => rules.Digest));

    public static string Combine(IEnumerable<string> shards, IEnumerable<string> rules) =>
        Digests.Combine(shards.Append("rules").Concat(rules));

    public bool Equals(PrometheusFiles? other) => other is not null && Digest == other.Digest;

    public override int GetHashCode() => Digest.GetHashCode(StringComparison.Ordinal);

    /// <summary>The content may hold passwords.</summary>
    public override string ToString() => Digest;
}

/// <summary>A configuration that names its own digest.</summary>
public sealed record MarkedText(string Digest, string Text)
{
    /// <summary>It has jobs, or could have; a shard that is only kept for its history has none.</summary>
    public bool Scrapes =>
        (Text.Contains("scrape_configs:", StringComparison.Ordinal) || Text.Contains("scrape_config_files:", StringComparison.Ordinal))
        && !Text.Contains(PrometheusMarkers.Configuration(Digest, scrapingShards: 0), StringComparison.Ordinal);

    /// <summary>Among how many shards it divides targets; 0 where it has none.</summary>
    public int ScrapingShards => PrometheusMarkers.ScrapingShardsIn(Text, Digest);

    /// <summary>
    /// Files that it names and that lie beside it, such as certificates: their content by their name. They are part of the digest.
    /// </summary>
    public ImmutableSortedDictionary<string, string> Assets { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    public override string ToString() => Digest;
}

/// <summary>A file of jobs that names its own digest.</summary>
/// <param name="Text">With a placeholder for the shard's number.</param>
public sealed record MarkedJobs(string Digest, string Text)
{
    /// <summary>Stands for a file that is no more.</summary>
    internal static readonly MarkedJobs None = new("", "");

    public override string ToString() => Digest;
}

/// <summary>The files of one ConfigMap, one of which names the digest of the others.</summary>
public sealed record MarkedRules(string Digest, ImmutableSortedDictionary<string, string> Files)
{
    public override string ToString() => Digest;
}

/// <summary>Digests of content: 16 hexadecimal digits.</summary>
public static class Digests
{
    public const int Length = 16;

    private const int CharsAtOnce = 4096;

    public static string OfBytes(ReadOnlySpan<byte> content) => Convert.ToHexStringLower(SHA256.HashData(content))[..Length];

    public static string Combine(IEnumerable<string> parts)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = ArrayPool<byte>.Shared.Rent(Encoding.UTF8.GetMaxByteCount(CharsAtOnce));
        foreach (var part in parts)
        {
            // Lengths between the parts: moving text from one to the next is another content.
            Append(string.Create(CultureInfo.InvariantCulture, $"{part.Length}:"));
            Append(part);
            Append("\n");
        }

        ArrayPool<byte>.Shared.Return(buffer);
        return Convert.ToHexStringLower(hash.GetHashAndReset())[..Length];

        void Append(ReadOnlySpan<char> text)
        {
            while (!text.IsEmpty)
            {
                // Two chars may be one letter, and are encoded together.
                var end = text.Length <= CharsAtOnce ? text.Length : CharsAtOnce - (char.IsHighSurrogate(text[CharsAtOnce - 1]) ? 1 : 0);
                hash.AppendData(buffer, 0, Encoding.UTF8.GetBytes(text[..end], buffer));
                text = text[end..];
            }
        }
    }
}
