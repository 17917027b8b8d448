using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;

namespace GitOpsOperator.Domains.Prometheus.Configuration.Jobs;

/// <summary>
/// Distributes scrape jobs across separate files if the jobs do not fit into one Secret. The kubelet updates each mounted Secret
/// independently, and Prometheus rejects a job that appears in two files. A monitor's jobs therefore never move to another file unless the
/// number of files changes.
/// </summary>
public static class JobFiles
{
    public const string Folder = "/etc/prometheus/jobs";

    private static readonly ConditionalWeakTable<MarkedJobs, JobText[]> JobsByFile = [];

    /// <summary>
    /// Returns the glob pattern for the files that contain the scrape jobs. The pattern includes the number of files, so leftover files no
    /// longer match after that number changes.
    /// </summary>
    public static string GetGlob(int fileCount) => string.Create(CultureInfo.InvariantCulture, $"{Folder}/*-of-{fileCount}.yaml");

    public static string GetFileName(int index, int fileCount) =>
        string.Create(CultureInfo.InvariantCulture, $"{index}-of-{fileCount}.yaml");

    /// <param name="minCount">The current number of job files, or 0 if no job files exist.</param>
    /// <param name="previousFiles">The previous job files. A file is reused if its jobs have not changed.</param>
    /// <returns>
    /// The job files, or an empty array if the jobs do not fit into the allowed number of Secrets. For example, the jobs of a single
    /// monitor may exceed the capacity of a Secret.
    /// </returns>
    internal static ImmutableArray<MarkedJobs> Distribute(ConfigSequence jobs, int minCount, ImmutableArray<MarkedJobs> previousFiles)
    {
        var jobTexts = jobs.OfType<ConfigMapping>().Select(JobText.Render).ToList();
        var minFileCount = Math.Max(PrometheusLayout.InitialJobSecretCount, minCount);
        for (var fileCount = minFileCount; fileCount <= PrometheusLayout.MaxJobSecrets; fileCount *= PrometheusLayout.GrowthFactor)
        {
            var jobsByFileIndex = jobTexts.ToLookup(job => (int)(job.MonitorHash % (uint)fileCount));
            if (jobsByFileIndex.All(FitsIntoSecret))
            {
                return ReuseOrCreateFiles(jobsByFileIndex, fileCount, previousFiles);
            }
        }

        return [];
    }

    private static bool FitsIntoSecret(IEnumerable<JobText> jobs) =>
        jobs.Sum(job => (long)job.ByteCount) <= PrometheusLimits.ConfigurationBytes;

    private static ImmutableArray<MarkedJobs> ReuseOrCreateFiles(
        ILookup<int, JobText> jobsByFileIndex,
        int fileCount,
        ImmutableArray<MarkedJobs> previousFiles
    )
    {
        var files = new List<MarkedJobs>(fileCount);
        for (var index = 0; index < fileCount; index++)
        {
            var jobs = jobsByFileIndex[index];
            var canReuseFile = previousFiles.Length == fileCount && HasSameJobs(previousFiles[index], jobs);
            var file = canReuseFile ? previousFiles[index] : CreateMarkedFile(index, [.. jobs]);
            files.Add(file);
        }

        return [.. files];
    }

    private static bool HasSameJobs(MarkedJobs file, IEnumerable<JobText> jobs) =>
        JobsByFile.TryGetValue(file, out var jobsInFile) && jobsInFile.SequenceEqual(jobs);

    /// <param name="generation">The generation marker that identifies this rewrite of the file, or null for the first write.</param>
    public static string RenderForShard(MarkedJobs jobs, int index, int shard, SpecNode spec, string? generation)
    {
        var oldMarker = PrometheusMarkers.FormatJobName(index, jobs.Digest, generation: null);
        var newMarker = PrometheusMarkers.FormatJobName(index, jobs.Digest, generation);
        return ShardConfiguration.ExpandForShard(jobs.Text.Replace(oldMarker, newMarker, StringComparison.Ordinal), shard, spec);
    }

    /// <summary>
    /// Builds a file of scrape jobs. The first job is a dummy job that has no targets and whose name contains the file's digest. Prometheus
    /// lists the dummy job with its other jobs, so the operator can determine which version of the file is loaded.
    /// </summary>
    /// <remarks>Prometheus does not expose the contents of job files, and it reports no error if a listed file is missing.</remarks>
    private static MarkedJobs CreateMarkedFile(int index, JobText[] jobs)
    {
        var jobsYaml = string.Concat(jobs.Select(job => job.Text));
        var digest = Digests.HashParts([jobsYaml]);
        var markerJobName = PrometheusMarkers.FormatJobName(index, digest, generation: null);
        var file = new MarkedJobs(digest, $"scrape_configs:\n- job_name: {markerJobName}\n{jobsYaml}");
        JobsByFile.Add(file, jobs);
        return file;
    }

    /// <summary>Returns a hash that is identical for all jobs of one monitor.</summary>
    internal static uint ComputeMonitorHash(string jobName)
    {
        var monitorName = RenderingWithValues.FindMonitorName(jobName) ?? jobName;
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(monitorName));
        return BinaryPrimitives.ReadUInt32BigEndian(hash);
    }
}
