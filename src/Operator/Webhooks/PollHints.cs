using System.Collections.Concurrent;
using GitOpsOperator.Operator.PullRequests;
using GitOpsOperator.Operator.Repositories;
using Quartz;

namespace GitOpsOperator.Operator.Webhooks;

/// <summary>
/// Schedules an early poll of a repository and its pull requests. A "hint" is a request for an early poll, such as a webhook call. A hint
/// has no effect other than triggering the poll.
/// </summary>
/// <param name="time">The scheduler's clock.</param>
internal sealed class PollHints(ISchedulerFactory schedulers, TimeProvider time)
{
    /// <summary>The minimum interval between two early polls of a repository, regardless of the number of hints.</summary>
    public static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, DateTimeOffset> _pollTimes = [];
    private readonly ConcurrentDictionary<JobKey, TriggerKey> _latestTriggers = [];
    private int _hintCount;

    /// <summary>Schedules the poll and returns without waiting for it.</summary>
    public async Task RequestPollAsync(string repository, CancellationToken cancellationToken)
    {
        if (ReservePollTime(repository) is not { } pollTime)
        {
            return;
        }

        var scheduler = await schedulers.GetScheduler(cancellationToken);
        foreach (var job in (JobKey[])[RepositoryJob.CreateKey(repository), PullRequestJob.CreateKey(repository)])
        {
            if (
                await scheduler.GetJobDetail(job, cancellationToken) is null
                || await HasPendingTriggerAsync(scheduler, job, cancellationToken)
            )
            {
                continue;
            }

            // Use a separate one-shot trigger, which waits if the job is already running. The repeating trigger would misfire in that case,
            // and the poll would be delayed until the next interval.
            var key = new TriggerKey($"{job} {Interlocked.Increment(ref _hintCount)}", "hints");
            _latestTriggers[job] = key;
            var trigger = TriggerBuilder.Create().ForJob(job).WithIdentity(key).StartAt(pollTime).Build();
            await scheduler.ScheduleJob(trigger, cancellationToken: cancellationToken);
        }
    }

    /// <summary>
    /// Returns true if an early poll of the job is scheduled but has not started. Once the job has started, its one-shot trigger has no
    /// next fire time.
    /// </summary>
    private async Task<bool> HasPendingTriggerAsync(IScheduler scheduler, JobKey job, CancellationToken cancellationToken) =>
        _latestTriggers.TryGetValue(job, out var key)
        && await scheduler.GetTrigger(key, cancellationToken) is { NextFireTimeUtc: not null };

    /// <returns>The time for the early poll, or null if an early poll is already scheduled.</returns>
    private DateTimeOffset? ReservePollTime(string repository)
    {
        lock (_lock)
        {
            var now = time.GetUtcNow();
            var lastPoll = _pollTimes.GetValueOrDefault(repository);
            if (lastPoll > now)
            {
                return null;
            }

            var earliest = lastPoll + MinInterval;
            var nextPoll = earliest > now ? earliest : now;
            _pollTimes[repository] = nextPoll;
            return nextPoll;
        }
    }
}
