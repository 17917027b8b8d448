namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>Predicts the targets that a job gains. The evidence is limited to the targets that the server has already discovered.</summary>
internal sealed class NewTargets(ScrapeChange change, ServerEvidence server)
{
    /// <summary>Counts the targets of a changed job, including those that it drops today.</summary>
    /// <returns>The count, and false if the job may have further targets.</returns>
    public async Task<(int Count, bool IsComplete)> CountAsync(ScrapeJob before, ScrapeJob after, CancellationToken cancellationToken)
    {
        var discovered = new List<AlertLabels>();
        foreach (var state in (string[])["active", "dropped"])
        {
            var targets = await server.ListTargetsAsync(state, [before.Name], cancellationToken);
            discovered.AddRange(targets[before.Name].Select(target => target.Discovered));
        }

        var kept = (after.Rediscover(before, discovered) ?? []).Select(after.Relabel).OfType<AlertLabels>();
        var isComplete = after.IsStatic || (after.HasSameDiscovery(before) && before.GetText("keep_dropped_targets") is null or "0");
        return (kept.DistinctBy(labels => (ScrapeJob.GetUrl(labels), RemoveInternalLabels(labels).ToKey())).Count(), isComplete);
    }

    /// <summary>Finds the current targets that a second job starts to scrape, which copies their series.</summary>
    /// <param name="changes">Shows the targets that only move to another job.</param>
    public async Task<List<TargetChange>> FindCopiesAsync(List<TargetChange> changes, CancellationToken cancellationToken)
    {
        var jobs = change.After.Values.Where(job => change.Before.GetValueOrDefault(job.Name)?.SelectsSameTargets(job) != true).ToList();
        if (jobs.Count == 0)
        {
            return [];
        }

        var targets = (await server.ListTargetsAsync("active", pools: null, cancellationToken)).SelectMany(pool => pool).ToList();
        var lostTargets = changes.Where(target => target.Loss is not null).Select(target => (target.Target.Pool, target.Target.Url));
        var targetsByEndpoint = targets
            .Where(target => target.IsUp)
            .ExceptBy(lostTargets, target => (target.Pool, target.Url))
            .ToLookup(target => target.Url?.Split('?')[0]);
        var keptUrls = changes.Where(target => target.Loss is null).Select(target => (target.After, target.Target.Url)).ToHashSet();
        return
        [
            .. from job in jobs
            from labels in job.Discover(targets.Select(target => target.Discovered)).Select(job.Relabel).OfType<AlertLabels>()
            from target in targetsByEndpoint[$"{labels.Find("__scheme__")}://{labels.Find("__address__")}{labels.Find("__metrics_path__")}"]
            where !keptUrls.Contains((job, target.Url))
            let owner = change.FindRunningJob(target.Pool)
            where owner is not null && ScrapeJob.GetUrl(owner.Relabel(target.Discovered)) == ScrapeJob.GetUrl(labels)
            select new TargetChange(target, owner, job, RemoveInternalLabels(labels), new(owner, job)) { IsCopy = true },
        ];
    }

    private static AlertLabels RemoveInternalLabels(AlertLabels labels) =>
        labels.Without([.. labels.KnownValues.Keys.Where(name => name.StartsWith("__", StringComparison.Ordinal))]);
}
