using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// Jobs in files of their own, where one Secret cannot hold them all. A kubelet brings each Secret up to date at its own time, and
/// Prometheus refuses a job that two files have. So the jobs of a monitor are in the same file for as long as there are as many files.
/// </summary>
public static class JobFiles
{
    /// <summary>The folder of these files in a pod.</summary>
    public const string Folder = "/etc/prometheus/jobs";

    /// <summary>What each file was made of.</summary>
    private static readonly ConditionalWeakTable<MarkedJobs, JobText[]> JobsOf = [];

    /// <summary>The files that a configuration names: those of an earlier division are not among them.</summary>
    public static string Pattern(int count) => string.Create(CultureInfo.InvariantCulture, $"{Folder}/*-of-{count}.yaml");

    public static string NameOf(int index, int count) => string.Create(CultureInfo.InvariantCulture, $"{index}-of-{count}.yaml");

    /// <param name="atLeast">How many files there are already; 0 where none.</param>
    /// <param name="before">Files whose jobs are still the same are taken from there.</param>
    /// <returns>None where the jobs of one monitor are more than a Secret can hold.</returns>
    internal static ImmutableArray<MarkedJobs> Distribute(ConfigSequence jobs, int atLeast, ImmutableArray<MarkedJobs> before)
    {
        var texts = jobs.OfType<ConfigMapping>().Select(JobText.Render).ToList();
        for (
            var count = Math.Max(PrometheusLayout.FirstJobSecrets, atLeast);
            count <= PrometheusLayout.MaxJobSecrets;
            count *= PrometheusLayout.Leap
        )
        {
            var files = texts.ToLookup(job => (int)(job.Place % (uint)count));
            if (Enumerable.Range(0, count).All(index => files[index].Sum(job => (long)job.Bytes) <= PrometheusLimits.ConfigurationBytes))
            {
                return
                [
                    .. Enumerable
                        .Range(0, count)
                        .Select(index =>
                            before.Length == count && JobsOf.TryGetValue(before[index], out var same) && same.SequenceEqual(files[index])
                                ? before[index]
                                : Mark(index, [.. files[index]])
                        ),
                ];
            }
        }

        return [];
    }

    /// <summary>As the pods of a shard read it.</summary>
    /// <param name="spec">Of the Prometheus.</param>
    /// <param name="generation">In which it is written; null for the first.</param>
    public static string Write(MarkedJobs jobs, int index, int shard, SpecNode spec, string? generation) =>
        ShardConfiguration.ForShard(
            jobs.Text.Replace(
                PrometheusMarkers.Jobs(index, jobs.Digest, null),
                PrometheusMarkers.Jobs(index, jobs.Digest, generation),
                StringComparison.Ordinal
            ),
            shard,
            spec
        );

    /// <summary>A job without targets, which Prometheus lists as it does the others: it has read the file, and which one it was.</summary>
    private static MarkedJobs Mark(int index, JobText[] jobs)
    {
        var text = string.Concat(jobs.Select(job => job.Text));
        var digest = Digests.Combine([text]);
        var marked = new MarkedJobs(digest, $"scrape_configs:\n- job_name: {PrometheusMarkers.Jobs(index, digest, null)}\n{text}");
        JobsOf.Add(marked, jobs);
        return marked;
    }

    /// <summary>The same for all jobs of a monitor.</summary>
    internal static uint HashOf(string job) =>
        BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(RenderingWithValues.MonitorOf(job) ?? job)));
}
