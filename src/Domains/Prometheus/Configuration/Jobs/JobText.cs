using System.Runtime.CompilerServices;
using System.Text;

namespace GitOpsOperator.Domains.Prometheus.Configuration.Jobs;

/// <summary>
/// A job serialized as an item of <c>scrape_configs</c>. The text is cached, so each rendered job is serialized only once.
/// </summary>
internal sealed class JobText
{
    private const string SectionKey = "scrape_configs";

    private static readonly ConditionalWeakTable<ConfigNode, JobText> TextByJob = [];

    private ShardText? _firstShardText;

    private JobText(ConfigNode job)
    {
        var sectionYaml = ConfigWriter.Write(new() { { SectionKey, new ConfigSequence([job]) } });
        var secondLineStart = sectionYaml.IndexOf('\n', StringComparison.Ordinal) + 1;
        Text = sectionYaml[secondLineStart..];
        ByteCount = Encoding.UTF8.GetByteCount(Text);
        MonitorHash = JobFiles.ComputeMonitorHash(GetName(job));
    }

    /// <summary>The job's text, with placeholders for the values that differ between shards.</summary>
    public string Text { get; }

    public int ByteCount { get; }

    /// <summary>
    /// The hash that assigns the job to a file, and to a group for promtool. All jobs of a monitor have the same hash, so they are never
    /// separated.
    /// </summary>
    public uint MonitorHash { get; }

    /// <summary>Returns the job's name, or an empty string if the job has no name.</summary>
    public static string GetName(ConfigNode job) =>
        job is ConfigMapping mapping && mapping["job_name"] is ConfigScalar name ? name.Text : "";

    public static JobText Render(ConfigNode job) => TextByJob.GetValue(job, node => new(node));

    /// <summary>Returns the configuration text for the first shard, with the given jobs appended.</summary>
    /// <param name="baseConfig">The configuration without its jobs.</param>
    public static string RenderFirstShardConfiguration(ConfigMapping baseConfig, IEnumerable<ConfigNode> jobs, SpecNode spec)
    {
        var configurationYaml = new StringBuilder(ShardConfiguration.RenderText(baseConfig, shard: 0, spec))
            .Append(SectionKey)
            .Append(":\n");
        foreach (var job in jobs)
        {
            configurationYaml.Append(Render(job).RenderForFirstShard(spec).Text);
        }

        return configurationYaml.ToString();
    }

    /// <summary>Identifies the result of <see cref="RenderFirstShardConfiguration"/> without building the full text.</summary>
    public static IEnumerable<string> GetCacheKey(ConfigMapping baseConfig, IEnumerable<ConfigNode> jobs, SpecNode spec) =>
        ListDigests(jobs, spec).Prepend(ShardConfiguration.RenderText(baseConfig, shard: 0, spec));

    public static IEnumerable<string> ListDigests(IEnumerable<ConfigNode> jobs, SpecNode spec) =>
        jobs.Select(job => Render(job).RenderForFirstShard(spec).Digest);

    private ShardText RenderForFirstShard(SpecNode spec)
    {
        if (_firstShardText is { } cachedText)
        {
            return cachedText;
        }

        var expandedYaml = ShardConfiguration.ExpandForShard(Text, shard: 0, spec);
        var shardText = new ShardText(expandedYaml, Digests.HashParts([expandedYaml]));
        _firstShardText = shardText;
        return shardText;
    }

    private readonly record struct ShardText(string Text, string Digest);
}
