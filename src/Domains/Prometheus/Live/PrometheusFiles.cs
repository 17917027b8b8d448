using System.Buffers;
using System.Security.Cryptography;
using System.Text;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// All files that the pods of one Prometheus load. The files contain digest markers that Prometheus reports through its API. The operator
/// can therefore identify the loaded files without comparing Prometheus' normalized output with the original files. In a server
/// configuration, the marker is a <c>rule_files</c> pattern that matches no files. In an agent configuration, the marker is a job without
/// targets. In rule files, the marker is a label on a rule that produces no samples. An additional generation marker distinguishes a file
/// that the operator rewrote from a manually edited file (see <see cref="PrometheusMarkers"/>).
/// </summary>
/// <param name="Shards">The configuration of each shard.</param>
/// <param name="Rules">The rule files of each ConfigMap.</param>
public sealed partial record PrometheusFiles(ImmutableArray<MarkedText> Shards, ImmutableArray<MarkedRules> Rules) : ServerFiles
{
    private readonly Lazy<string?>? _redactedText;

    /// <summary>The first shard's configuration with Secret values masked, for display to users. Null if the text is unavailable.</summary>
    public string? RedactedText
    {
        get => _redactedText?.Value;
        init => _redactedText = new(value);
    }

    /// <summary>Computes <c>RedactedText</c> on first use, because the text is as large as all job files and is rarely needed.</summary>
    internal Lazy<string?> LazyRedactedText
    {
        init => _redactedText = value;
    }

    /// <summary>
    /// The files that hold the scrape jobs if the jobs do not fit into the configuration Secret. All scraping shards use these files. Empty
    /// if the configuration contains all jobs.
    /// </summary>
    public ImmutableArray<MarkedJobs> Jobs { get; init; } = [];

    /// <summary>
    /// The Git path of each included monitor and rule, keyed by <c>Kind namespace/name</c>. The path is empty for resources from the
    /// Kubernetes cluster. Null if the files were stored by an operator version that did not record paths.
    /// </summary>
    public ImmutableSortedDictionary<string, string>? Sources { get; init; }

    /// <summary>
    /// The scrape job files of newly added shards. These files already use the new shard count, while the existing shards still use the old
    /// count.
    /// </summary>
    public ImmutableArray<MarkedJobs> JobsOfNewShards { get; init; } = [];

    /// <summary>
    /// The settings of the Prometheus resource itself. Null if the files were stored by an operator version that did not record these
    /// settings.
    /// </summary>
    public OwnSettings? Settings { get; init; }

    /// <summary>Returns the scrape job files that one shard mounts in addition to its configuration.</summary>
    public ImmutableArray<MarkedJobs> GetJobs(int shard)
    {
        if (!Shards[shard].HasScrapeJobs)
        {
            return [];
        }

        return IsNewShard(shard) ? JobsOfNewShards : Jobs;
    }

    /// <summary>Returns the texts that contain scrape jobs, without the job files that <c>except</c> also has.</summary>
    public IEnumerable<string> ListJobTexts(PrometheusFiles? except = null)
    {
        var excludedDigests = except?.Jobs.Select(file => file.Digest) ?? [];
        var jobFiles = Jobs.ExceptBy(excludedDigests, file => file.Digest);
        return jobFiles.Select(file => file.Text).Prepend(Shards[0].Text);
    }

    /// <summary>
    /// Returns true if a shard was just added. Such a shard already uses the new shard count, while the first shard still uses the old
    /// count.
    /// </summary>
    public bool IsNewShard(int shard) => shard > 0 && Shards[shard].ScrapingShards > Shards[0].ScrapingShards;

    /// <summary>
    /// Returns a copy of these files that also contains the configurations of the new shards in <c>desired</c>. The new shards start
    /// scraping before the existing shards drop any targets. Some targets are temporarily scraped twice, but no target is missed.
    /// </summary>
    public PrometheusFiles WithNewShardsFrom(PrometheusFiles desired)
    {
        var shardCount = Shards[0].ScrapingShards;
        return shardCount >= desired.Shards[0].ScrapingShards
            ? this
            : this with
            {
                Shards = [.. Shards.Take(shardCount), .. desired.Shards.Skip(shardCount)],
                JobsOfNewShards = desired.Jobs,
            };
    }

    public override string Digest => CombineDigests(Shards.Select(shard => shard.Digest), Rules.Select(rules => rules.Digest));

    /// <summary>Whether the configuration sets the retention, which Prometheus supports since version 3.11.</summary>
    public bool SetsRetention =>
        ConfigReader.ReadSection(Shards[0].Text, "storage")?["tsdb"] is ConfigMapping tsdb
        && tsdb["retention"] is ConfigMapping { Count: > 0 };

    public override int ShardCount => Shards.Length;

    /// <summary>Returns the content of each rule file, keyed by file name. Marker files are excluded.</summary>
    public SortedDictionary<string, string> ListRuleFiles()
    {
        var ruleFiles = new SortedDictionary<string, string>(StringComparer.Ordinal);
        var allFiles = Rules.SelectMany(map => map.Files);
        foreach (var (name, text) in allFiles.Where(file => !file.Value.Contains(PrometheusMarkers.RuleLabel, StringComparison.Ordinal)))
        {
            ruleFiles[name] = text;
        }

        return ruleFiles;
    }

    public IEnumerable<string> ListJobNames(PrometheusFiles? except = null) =>
        ListJobTexts(except)
            .SelectMany(text => JobNameRegex().Matches(text))
            .Select(match => match.Groups[1].Value)
            .Where(job => !job.StartsWith(PrometheusMarkers.JobPrefix, StringComparison.Ordinal));

    public override IEnumerable<string> ListDuties()
    {
        var text = Shards.FirstOrDefault()?.Text ?? "";
        (bool IsConfigured, string Loss)[] duties =
        [
            (ListJobNames().Any(), "no targets are scraped after this change"),
            (ListRuleFiles().Count > 0, "no rules are evaluated after this change"),
            (text.Contains("\n  alertmanagers:\n", StringComparison.Ordinal), "no alerts are delivered after this change"),
            (text.Contains("\nremote_write:\n", StringComparison.Ordinal), "no samples are written to remote storage after this change"),
        ];
        return duties.Where(duty => duty.IsConfigured).Select(duty => duty.Loss);
    }

    [GeneratedRegex("^- job_name: (.+)$", RegexOptions.Multiline)]
    private static partial Regex JobNameRegex();

    public override bool FitsInto(FileLayout layout) => layout.RuleMaps >= Rules.Length && layout.JobSecrets >= Jobs.Length;

    public static string CombineDigests(IEnumerable<string> shards, IEnumerable<string> rules) =>
        Digests.HashParts(shards.Append("rules").Concat(rules));

    public bool Equals(PrometheusFiles? other) => other is not null && Digest == other.Digest;

    public override int GetHashCode() => Digest.GetHashCode(StringComparison.Ordinal);

    /// <summary>Returns only the digest, because the content may contain passwords.</summary>
    public override string ToString() => Digest;
}

/// <summary>A configuration that contains its own digest marker.</summary>
public sealed record MarkedText(string Digest, string Text)
{
    /// <summary>
    /// True if the configuration has a section for scrape jobs. False for a shard that is retained only for its data after a scale-down.
    /// </summary>
    public bool HasScrapeJobs
    {
        get
        {
            var hasJobSection =
                Text.Contains("scrape_configs:", StringComparison.Ordinal)
                || Text.Contains("scrape_config_files:", StringComparison.Ordinal);
            return hasJobSection
                && !Text.Contains(PrometheusMarkers.FormatConfiguration(Digest, scrapingShards: 0), StringComparison.Ordinal);
        }
    }

    /// <summary>The number of shards that share the targets, or 0 if this shard scrapes no targets.</summary>
    public int ScrapingShards => PrometheusMarkers.ParseShardCount(Text, Digest);

    /// <summary>
    /// The contents of the certificate and key files that the configuration refers to, keyed by file name. The digest covers these files.
    /// </summary>
    public ImmutableSortedDictionary<string, string> Assets { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    public override string ToString() => Digest;
}

/// <summary>A job file that contains its own digest marker.</summary>
/// <param name="Text">The file content, with a placeholder for the shard number.</param>
public sealed record MarkedJobs(string Digest, string Text)
{
    /// <summary>A placeholder for a cached file that has been garbage collected.</summary>
    internal static readonly MarkedJobs None = new("", "");

    public override string ToString() => Digest;
}

/// <summary>The rule files of one ConfigMap. One of the files contains the digest of the others.</summary>
public sealed record MarkedRules(string Digest, ImmutableSortedDictionary<string, string> Files)
{
    public override string ToString() => Digest;
}

/// <summary>Computes content digests of 16 hexadecimal digits.</summary>
public static class Digests
{
    public const int Length = 16;

    private const int ChunkLength = 4096;

    public static string HashBytes(ReadOnlySpan<byte> content) => Convert.ToHexStringLower(SHA256.HashData(content))[..Length];

    public static string HashParts(IEnumerable<string> parts)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = ArrayPool<byte>.Shared.Rent(Encoding.UTF8.GetMaxByteCount(ChunkLength));
        foreach (var part in parts)
        {
            // Prefix each part with its length, so that moving text between parts changes the digest.
            AppendUtf8(hash, string.Create(CultureInfo.InvariantCulture, $"{part.Length}:"), buffer);
            AppendUtf8(hash, part, buffer);
            AppendUtf8(hash, "\n", buffer);
        }

        ArrayPool<byte>.Shared.Return(buffer);
        return Convert.ToHexStringLower(hash.GetHashAndReset())[..Length];
    }

    private static void AppendUtf8(IncrementalHash hash, ReadOnlySpan<char> text, byte[] buffer)
    {
        while (!text.IsEmpty)
        {
            var splitsSurrogatePair = text.Length > ChunkLength && char.IsHighSurrogate(text[ChunkLength - 1]);
            var chunkEnd = splitsSurrogatePair ? ChunkLength - 1 : Math.Min(text.Length, ChunkLength);
            var byteCount = Encoding.UTF8.GetBytes(text[..chunkEnd], buffer);
            hash.AppendData(buffer, 0, byteCount);
            text = text[chunkEnd..];
        }
    }
}
