using GitOpsOperator.Preview.Impact;
using static GitOpsOperator.Domains.Prometheus.Preview.Impact.ScrapeJob;

namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>Applies the changed jobs to the targets that the server has discovered, and finds what becomes of each active target.</summary>
/// <param name="request">Shows whether a removed job's monitor still exists.</param>
internal sealed class TargetPrediction(ScrapeChange change, TraceRequest request, ServerEvidence server)
{
    private readonly Dictionary<(ScrapeJob, ScrapeJob), MetricRelabeling> _relabelings = [];

    public async Task<List<TargetChange>> PredictAsync(CancellationToken cancellationToken)
    {
        var activeTargets = (await server.ListTargetsAsync("active", change.Before.Keys, cancellationToken))
            .SelectMany(targets => targets)
            .ToLookup(target => target.Pool, target => MergedContainers.PreferRegularContainer(target, change.Before[target.Pool]));
        var changes = await FollowTargetsAsync(activeTargets, cancellationToken);
        var urlsByLabels = changes
            .Where(target => target.Loss is null)
            .Select(target => target.Target)
            .Concat(server.KnownTargets?.Where(target => !change.Before.ContainsKey(target.Pool)) ?? [])
            .ToLookup(target => target.Labels.ToKey(), target => target.Url);
        return
        [
            .. changes.Select(target =>
                target with
                {
                    SharesLabels = urlsByLabels[target.Target.Labels.ToKey()].Any(url => url != target.Target.Url),
                }
            ),
            .. await FollowFormerTargetsAsync([.. change.Before.Values.Where(job => !activeTargets.Contains(job.Name))], cancellationToken),
        ];
    }

    /// <summary>A workload can be scaled to zero. Stored series do not name their monitor, so no loss is certain.</summary>
    private async Task<List<TargetChange>> FollowFormerTargetsAsync(List<ScrapeJob> idleJobs, CancellationToken cancellationToken)
    {
        idleJobs.RemoveAll(job => !change.After.ContainsKey(job.Name) && !request.Unselected.Contains(job.Title));
        var formerTargets = idleJobs.Count == 0 ? [] : await server.ListFormerTargetsAsync(cancellationToken);
        var changes = new List<TargetChange>();
        foreach (var job in idleJobs)
        {
            var newJob = change.After.GetValueOrDefault(job.Name);
            var candidates = formerTargets.FindAll(labels =>
                labels.Find("job") == job.Name
                || (job.MayDiscoverIn(labels.Find("namespace")) && job.Text.Contains(labels.Find("endpoint")!, StringComparison.Ordinal))
            );
            var keepsTargets = newJob?.SelectsSameTargets(job) == true;
            var isRepair =
                candidates.Count > 0
                && !keepsTargets
                && newJob is not null
                && (await new NewTargets(change, server).CountAsync(job, newJob, cancellationToken)).Count > 0;
            var doubt = new LossCause(Certainty.Possible, $"{job.Title} has no target now, and may not select its former targets again");
            changes.AddRange(
                from labels in isRepair ? [] : candidates
                let target = Keep(new(job.Name, AlertLabels.None, labels, job.Interval, default, IsUp: true), job, newJob ?? job, labels)
                select target with
                {
                    Loss = keepsTargets ? target.Loss : doubt,
                    SharesLabels = true,
                    IsFormer = true,
                }
            );
        }

        return changes;
    }

    private async Task<List<TargetChange>> FollowTargetsAsync(
        ILookup<string, LiveTarget> activeTargets,
        CancellationToken cancellationToken
    )
    {
        var changes = activeTargets.SelectMany(targets => PredictWithinJob(change.Before[targets.Key], [.. targets])).ToList();
        var jobsWithLosses = changes.Where(target => target.Loss is not null).Select(target => target.Before).ToHashSet();
        if (jobsWithLosses.Count == 0)
        {
            return changes;
        }

        // Another job may scrape a lost target already, or take it over. A job may also replace it with one that it drops today.
        var allTargets = (await server.ListTargetsAsync("active", pools: null, cancellationToken)).SelectMany(targets => targets);
        var remainingTargets = allTargets
            .Where(target => !change.Before.ContainsKey(target.Pool))
            .Select(target => (target.Url, target.Labels.ToKey()))
            .ToHashSet();
        var jobsWithHeirs = jobsWithLosses.Where(job => change.ListHeirs(job).Any()).Select(job => job.Name).ToList();
        var droppedTargets = await server.ListTargetsAsync("dropped", jobsWithHeirs, cancellationToken);
        var scrapedUrls = jobsWithLosses
            .SelectMany(job => change.Before.Values.Where(sibling => sibling.Title == job.Title))
            .Distinct()
            .SelectMany(job => activeTargets[job.Name].Select(target => GetUrl(job.Relabel(target.Discovered))))
            .ToHashSet();
        changes.RemoveAll(target => jobsWithLosses.Contains(target.Before));
        foreach (var job in jobsWithLosses)
        {
            var targets = activeTargets[job.Name].Where(target => !remainingTargets.Contains((target.Url, target.Labels.ToKey())));
            var discovered = activeTargets[job.Name].Concat(droppedTargets[job.Name]).Select(target => target.Discovered).ToList();
            var successors = ListSuccessors(job, change.ListHeirs(job), discovered);
            var newTargets = successors.Where(successor => !scrapedUrls.Contains(successor.Key)).SelectMany(group => group).ToList();
            changes.AddRange(targets.Select(target => FindSuccessor(target, job, successors) ?? Lose(target, job, newTargets)));
        }

        return changes;
    }

    private IEnumerable<TargetChange> PredictWithinJob(ScrapeJob job, List<LiveTarget> targets)
    {
        var newJob = change.After.GetValueOrDefault(job.Name);
        var keepsTimes =
            newJob is not null
            && (
                (newJob.Interval, newJob.Timeout) == (job.Interval, job.Timeout)
                || !newJob.Text.Contains("__scrape_", StringComparison.Ordinal)
            );
        if (keepsTimes && newJob!.SelectsSameTargets(job))
        {
            return targets.Select(target => Keep(target, job, newJob, target.Labels));
        }

        var staticTargets = job.IsStatic ? ListSuccessors(job, [job], []) : null;
        if (targets.Exists(target => staticTargets?.Contains(GetUrl(job.Relabel(target.Discovered))) == false))
        {
            throw CreateMismatchError(job);
        }

        var successors = ListSuccessors(job, newJob is null ? [] : [newJob], [.. targets.Select(target => target.Discovered)]);
        return targets.Select(target => FindSuccessor(target, job, successors) ?? Lose(target, job, newTargets: []));
    }

    private static ILookup<string, Successor> ListSuccessors(ScrapeJob job, IEnumerable<ScrapeJob> heirs, List<AlertLabels> discovered) =>
        (
            from heir in heirs
            from target in heir.Rediscover(job, discovered) ?? []
            let labels = heir.Relabel(target)
            where labels is not null
            select new Successor(heir, labels)
        ).ToLookup(successor => GetUrl(successor.Labels));

    /// <summary>Only the predicted difference is applied to the live labels, so a detail that the prediction lacks cancels out.</summary>
    private TargetChange? FindSuccessor(LiveTarget target, ScrapeJob job, ILookup<string, Successor> successors)
    {
        var oldLabels = job.Relabel(target.Discovered) ?? throw CreateMismatchError(job);
        IEnumerable<string> ListChangedLabels(Successor successor) =>
            from name in oldLabels.KnownValues.Keys.Union(successor.Labels.KnownValues.Keys)
            where !InternalLabels.Contains(name) && oldLabels.Find(name) != successor.Labels.Find(name)
            select name;

        if (successors[GetUrl(oldLabels)].MinBy(successor => ListChangedLabels(successor).Count()) is not { } closest)
        {
            return null;
        }

        var labels = ListChangedLabels(closest).Aggregate(target.Labels, (result, name) => result.CopyFrom(closest.Labels, name));
        return InternalLabels.Apply(Keep(target, job, closest.Job, labels), oldLabels, closest.Labels);
    }

    /// <summary>A target that is down has no series to lose.</summary>
    private TargetChange Keep(LiveTarget target, ScrapeJob job, ScrapeJob newJob, AlertLabels labels)
    {
        var relabeling = _relabelings.GetValueOrDefault((job, newJob)) ?? (_relabelings[(job, newJob)] = new(job, newJob));
        var field = target.IsUp ? newJob.FindUnpredictableField(job) : null;
        return new(target, job, newJob, labels, relabeling)
        {
            Loss = field is null ? null : new(Certainty.Possible, $"{newJob.Title} changes {field}, which only a scrape can test"),
        };
    }

    /// <param name="newTargets">The targets that the job's heirs scrape, and that the job's monitor does not scrape today.</param>
    private TargetChange Lose(LiveTarget target, ScrapeJob job, List<Successor> newTargets)
    {
        var heirs = change.ListHeirs(job).ToList();
        var isDeleted = !request.Change.After.Selection.ContainsKey(job.Title) && !heirs.Exists(heir => heir.Title == job.Title);
        var ownHeirs = heirs.FindAll(heir => isDeleted || heir.Title == job.Title);
        var host = GetHost(job.Relabel(target.Discovered));
        var replacement = newTargets.Find(successor => ownHeirs.Contains(successor.Job) && GetHost(successor.Labels) == host);
        var isDelisted =
            job.IsStatic
            && ownHeirs.Exists(heir => heir.Name == job.Name)
            && !newTargets.Exists(successor => ownHeirs.Contains(successor.Job))
            && !ownHeirs.SelectMany(job.ListStaticUrls).Contains(GetUrl(job.Relabel(target.Discovered)));
        LossCause loss = (replacement, ownHeirs.Find(heir => heir.Rediscover(job, []) is null)) switch
        {
            ({ }, _) => new(
                Certainty.Possible,
                $"{replacement.Job.Title} scrapes another port, path or parameter, which only a scrape can test"
            ),
            (_, { } heir) => new(Certainty.Possible, $"{heir.Title} discovers its targets in a new way"),
            _ when isDeleted => new(Certainty.Deliberate, $"{job.Title} is removed"),
            _ when request.Unselected.Contains(job.Title) => new(Certainty.Certain, $"{job.Title} is no longer selected"),
            _ when request.Change.After.Selection.GetValueOrDefault(job.Title, true) is false => new(
                Certainty.Deliberate,
                $"{job.Title} moves to another server"
            ),
            _ when isDelisted => new(Certainty.Deliberate, $"{job.Title} no longer lists a target"),
            _ when ownHeirs.Exists(MergedContainers.ReadsContainerLabels) && MergedContainers.MayBeMerged(target, job) => new(
                Certainty.Possible,
                $"{job.Title} selects containers, and the server reports only one container of each pod"
            ),
            _ when newTargets.Count > 0
                    || ownHeirs.Exists(heir => !heir.HasSameDiscovery(job))
                    || job.GetText("keep_dropped_targets") is not (null or "0") => new(
                Certainty.Partial,
                $"{job.Title} no longer selects a current target"
            ),
            _ => new(Certainty.Certain, $"{job.Title} no longer selects a current target"),
        };

        // A new address is the usual repair for a target that is down.
        var isRepair = !target.IsUp && loss.Certainty == Certainty.Possible;
        return Keep(target, job, job, target.Labels) with { Loss = isRepair ? loss with { Certainty = Certainty.Deliberate } : loss };
    }

    private static RelabelingException CreateMismatchError(ScrapeJob job) => new($"the running version of {job.Title} differs from Git");

    /// <summary>A prober has one address for all of its targets.</summary>
    private static string? GetHost(AlertLabels? labels) =>
        labels?.Find("__address__") is { } address
            ? $"{address[..Math.Max(0, address.LastIndexOf(':'))]} {labels.Find("__param_target")}"
            : null;

    private sealed record Successor(ScrapeJob Job, AlertLabels Labels);
}
