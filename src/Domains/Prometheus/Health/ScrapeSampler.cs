using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Domains.Prometheus.Health;

/// <summary>
/// Judges each job by its targets. The <c>up</c> series cannot replace the target list, because agents have no query API, and several
/// jobs can share one <c>job</c> label.
/// </summary>
internal static class ScrapeSampler
{
    /// <param name="scrapes">The active targets, or null if they are unknown.</param>
    public static CheckSample Sample(IEnumerable<string> configuredJobs, List<TargetScrape>? scrapes, double? loadedAt)
    {
        var scrapesByJob = (scrapes ?? []).ToLookup(scrape => scrape.Job);
        var allJobNames = configuredJobs.Union(scrapesByJob.Select(job => job.Key));
        var jobsWithUpTarget = scrapesByJob.Where(job => job.Any(IsUp));

        // A target keeps its health across a reload, so only a later scrape tests the new settings.
        bool PrecedesReload(TargetScrape scrape) => scrape.StartedAt < loadedAt;

        return new(HealthCheck.Scrapes)
        {
            IsObserved = scrapes is not null,
            Problems = [.. scrapesByJob.Select(FindProblem).OfType<HealthProblem>()],
            Working = [.. jobsWithUpTarget.Select(job => job.Key)],
            Unproven = [.. allJobNames.Where(jobName => !IsAtLeastHalfUp([.. scrapesByJob[jobName]]))],
            AwaitsEvidence = scrapesByJob.Any(job => job.All(PrecedesReload)),
        };
    }

    private static bool IsUp(TargetScrape scrape) => scrape.Health == "up";

    private static bool IsAtLeastHalfUp(List<TargetScrape> scrapes) => scrapes.Count > 0 && 2 * scrapes.Count(IsUp) >= scrapes.Count;

    private static HealthProblem? FindProblem(IGrouping<string, TargetScrape> job)
    {
        var upCount = job.Count(IsUp);
        var downCount = job.Count(scrape => scrape.Health == "down");
        if (downCount <= upCount)
        {
            return null;
        }

        var (problemKey, share) = upCount == 0 ? (job.Key, "all") : ($"{job.Key}\nmost", "most");
        return new(problemKey, "ScrapesFailing", $"{share} targets of job {HealthText.Quote(job.Key)} are down")
        {
            ParentKey = job.Key,
            ProofKey = job.Key,
            Resource = RenderingWithValues.FindMonitorName(job.Key),
        };
    }
}
