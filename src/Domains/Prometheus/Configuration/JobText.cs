using System.Runtime.CompilerServices;
using System.Text;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>A job as an item of <c>scrape_configs</c>. Of one that is rendered once it is written once.</summary>
internal sealed class JobText
{
    private const string List = "scrape_configs";

    private static readonly ConditionalWeakTable<ConfigNode, JobText> Known = [];

    private (string Text, string Digest)? _first;

    private JobText(ConfigNode job)
    {
        var text = ConfigWriter.Write(new() { { List, new ConfigSequence([job]) } });
        Text = text[(text.IndexOf('\n', StringComparison.Ordinal) + 1)..];
        Bytes = Encoding.UTF8.GetByteCount(Text);
        Place = JobFiles.HashOf(NameOf(job));
    }

    /// <summary>The job's text, with placeholders for what differs between shards.</summary>
    public string Text { get; }

    public int Bytes { get; }

    /// <summary>The same for all jobs of a monitor, so that they stay together wherever jobs are divided.</summary>
    public uint Place { get; }

    /// <summary>Empty where it has none.</summary>
    public static string NameOf(ConfigNode job) =>
        job is ConfigMapping mapping && mapping["job_name"] is ConfigScalar name ? name.Text : "";

    public static JobText Render(ConfigNode job) => Known.GetValue(job, node => new(node));

    /// <summary>A configuration as the first shard reads it, with these jobs at its end.</summary>
    /// <param name="rest">All but its jobs.</param>
    /// <param name="spec">Of the Prometheus.</param>
    public static string Join(ConfigMapping rest, IEnumerable<ConfigNode> jobs, SpecNode spec)
    {
        var text = new StringBuilder(ShardConfiguration.TextOf(rest, 0, spec)).Append(List).Append(":\n");
        foreach (var job in jobs)
        {
            text.Append(Render(job).OfFirstShard(spec).Text);
        }

        return text.ToString();
    }

    /// <summary>What tells <see cref="Join"/> of these from that of others, without putting it together.</summary>
    public static IEnumerable<string> IdentityOf(ConfigMapping rest, IEnumerable<ConfigNode> jobs, SpecNode spec) =>
        jobs.Select(job => Render(job).OfFirstShard(spec).Digest).Prepend(ShardConfiguration.TextOf(rest, 0, spec));

    private (string Text, string Digest) OfFirstShard(SpecNode spec)
    {
        if (_first is { } known)
        {
            return known;
        }

        var text = ShardConfiguration.ForShard(Text, 0, spec);
        _first = known = (text, Digests.Combine([text]));
        return known;
    }
}
