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
/// Distributes jobs across separate files when they do not fit into one Secret. The kubelet updates each mounted Secret independently, and
/// Prometheus rejects a job that appears in two files. A monitor's jobs therefore remain in the same file unless the number of files
/// changes.
/// </summary>
public static class JobFiles
{
    /// <summary>The folder in which a pod mounts the job files.</summary>
    public const string Folder = "/etc/prometheus/jobs";

    /// <summary>The jobs from which each file was built.</summary>
    private static readonly ConditionalWeakTable<MarkedJobs, JobText[]> JobsOf = [];

    /// <summary>
    /// Returns the glob pattern for the job files. The pattern includes the file count, so it does not match files from an earlier
    /// distribution.
    /// </summary>
    public static string Pattern(int count) => string.Create(CultureInfo.InvariantCulture, $"{Folder}/*-of-{count}.yaml");

    public static string NameOf(int index, int count) => string.Create(CultureInfo.InvariantCulture, $"{index}-of-{count}.yaml");

    /// <param name="atLeast">The current number of job files, or 0 if no job files exist.</param>
    /// <param name="before">The previous files. A file is reused if its jobs have not changed.</param>
    /// <returns>
    /// The job files, or an empty array if the jobs do not fit, for example because one monitor's jobs exceed the capacity of a Secret.
    /// </returns>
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

    /// <summary>Returns the content of a job file for one shard.</summary>
    /// <param name="spec">The Prometheus spec.</param>
    /// <param name="generation">The generation in which the file is written, or null for the first generation.</param>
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

    /// <summary>
    /// Builds a job file that starts with a marker job without targets. Prometheus lists the marker with its other jobs, which shows which
    /// version of the file is loaded.
    /// </summary>
    /// <remarks>Prometheus does not expose the contents of job files, and it reports no error if a listed file is missing.</remarks>
    private static MarkedJobs Mark(int index, JobText[] jobs)
    {
        var text = string.Concat(jobs.Select(job => job.Text));
        var digest = Digests.Combine([text]);
        var marked = new MarkedJobs(digest, $"scrape_configs:\n- job_name: {PrometheusMarkers.Jobs(index, digest, null)}\n{text}");
        JobsOf.Add(marked, jobs);
        return marked;
    }

    /// <summary>Returns a hash that is identical for all jobs of one monitor.</summary>
    internal static uint HashOf(string job) =>
        BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(RenderingWithValues.MonitorOf(job) ?? job)));
}
