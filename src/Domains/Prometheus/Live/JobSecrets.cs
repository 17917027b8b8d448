using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>Reads the scrape job files that a configuration stores in separate Secrets.</summary>
internal static class JobSecrets
{
    /// <summary>Returns the markers that a process reports after it loads the job files, ordered by Secret index.</summary>
    public static IEnumerable<string> ListMarkers(ImmutableArray<AdditionalFilesLive> jobs) =>
        jobs.Select((file, index) => PrometheusMarkers.FormatJobName(index, file.Digest, file.Generation));

    /// <summary>
    /// Returns the scrape job files of a configuration. Returns null if any file is missing or belongs to a different configuration.
    /// </summary>
    public static ImmutableArray<AdditionalFilesLive>? ReadIfComplete(V1Secret? configurationSecret, Func<int, V1Secret?> findSecret)
    {
        if (configurationSecret?.GetAnnotation(PrometheusLimits.JobsAnnotation)?.Split(' ') is not [var countText, var digest])
        {
            return [];
        }

        var count = int.TryParse(countText, NumberStyles.None, CultureInfo.InvariantCulture, out var parsedCount) ? parsedCount : 0;
        var jobs = Enumerable.Range(0, count).Select(findSecret).Select(ReadJobFile).OfType<AdditionalFilesLive>().ToImmutableArray();
        return jobs.Length == count && Digests.HashParts(jobs.Select(file => file.Digest)) == digest ? jobs : null;
    }

    private static AdditionalFilesLive? ReadJobFile(V1Secret? secret) =>
        secret?.GetAnnotation(PrometheusLimits.DigestAnnotation) is { } digest
            ? new AdditionalFilesLive(digest, secret.GetAnnotation(PrometheusLimits.GenerationAnnotation))
            : null;
}
