using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Reconcile.Health;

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
        var jobs = (scrapes ?? []).ToLookup(scrape => scrape.Job);
        return new(HealthCheck.Scrapes)
        {
            IsObserved = scrapes is not null,
            Problems = [.. jobs.Select(FindProblem).OfType<HealthProblem>()],
            Working = [.. from job in jobs where job.Any(scrape => scrape.Health == "up") select job.Key],
            Unproven = [.. configuredJobs.Union(jobs.Select(job => job.Key)).Where(job => !IsHalfUp([.. jobs[job]]))],

            // A target keeps its health across a reload, so only a later scrape tests the new settings.
            AwaitsEvidence = jobs.Any(job => job.All(scrape => scrape.StartedAt < loadedAt)),
        };
    }

    private static bool IsHalfUp(List<TargetScrape> scrapes) =>
        scrapes.Count > 0 && 2 * scrapes.Count(scrape => scrape.Health == "up") >= scrapes.Count;

    private static HealthProblem? FindProblem(IGrouping<string, TargetScrape> job)
    {
        var upCount = job.Count(scrape => scrape.Health == "up");
        if (job.Count(scrape => scrape.Health == "down") <= upCount)
        {
            return null;
        }

        var (key, share) = upCount == 0 ? (job.Key, "all") : ($"{job.Key}\nmost", "most");
        return new(key, "ScrapesFailing", $"{share} targets of job {HealthText.Quote(job.Key)} are down")
        {
            ParentKey = job.Key,
            ProofKey = job.Key,
            Resource = RenderingWithValues.FindMonitor(job.Key),
        };
    }
}
