using System.Runtime.CompilerServices;
using System.Text;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// A job serialized as an item of <c>scrape_configs</c>. The text is cached, so each rendered job is serialized only once.
/// </summary>
internal sealed class JobText
{
    private const string SectionKey = "scrape_configs";

    private static readonly ConditionalWeakTable<ConfigNode, JobText> Cache = [];

    private (string Text, string Digest)? _firstShard;

    private JobText(ConfigNode job)
    {
        var text = ConfigWriter.Write(new() { { SectionKey, new ConfigSequence([job]) } });
        Text = text[(text.IndexOf('\n', StringComparison.Ordinal) + 1)..];
        Bytes = Encoding.UTF8.GetByteCount(Text);
        MonitorHash = JobFiles.ComputeMonitorHash(GetName(job));
    }

    /// <summary>The job's text, with placeholders for the values that differ between shards.</summary>
    public string Text { get; }

    public int Bytes { get; }

    /// <summary>
    /// The hash that assigns the job to a file, and to a group for promtool. All jobs of a monitor have the same hash, so they are never
    /// separated.
    /// </summary>
    public uint MonitorHash { get; }

    /// <summary>Returns the job's name, or an empty string if the job has no name.</summary>
    public static string GetName(ConfigNode job) =>
        job is ConfigMapping mapping && mapping["job_name"] is ConfigScalar name ? name.Text : "";

    public static JobText Render(ConfigNode job) => Cache.GetValue(job, node => new(node));

    /// <summary>Returns the configuration text for the first shard, with the given jobs appended.</summary>
    /// <param name="baseConfig">The configuration without its jobs.</param>
    public static string RenderConfiguration(ConfigMapping baseConfig, IEnumerable<ConfigNode> jobs, SpecNode spec)
    {
        var text = new StringBuilder(ShardConfiguration.RenderText(baseConfig, 0, spec)).Append(SectionKey).Append(":\n");
        foreach (var job in jobs)
        {
            text.Append(Render(job).RenderForFirstShard(spec).Text);
        }

        return text.ToString();
    }

    /// <summary>Identifies the result of <see cref="RenderConfiguration"/> without building the full text.</summary>
    public static IEnumerable<string> GetCacheKey(ConfigMapping baseConfig, IEnumerable<ConfigNode> jobs, SpecNode spec) =>
        ListDigests(jobs, spec).Prepend(ShardConfiguration.RenderText(baseConfig, 0, spec));

    public static IEnumerable<string> ListDigests(IEnumerable<ConfigNode> jobs, SpecNode spec) =>
        jobs.Select(job => Render(job).RenderForFirstShard(spec).Digest);

    private (string Text, string Digest) RenderForFirstShard(SpecNode spec)
    {
        if (_firstShard is { } result)
        {
            return result;
        }

        var text = ShardConfiguration.ExpandForShard(Text, 0, spec);
        result = (text, Digests.Combine([text]));
        _firstShard = result;
        return result;
    }
}
