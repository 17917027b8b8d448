namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>Remembers the results of a cluster's steps that no observation shows. A restarted operator repeats those steps.</summary>
internal sealed record StepHistory(ValkeySpec? Spec)
{
    /// <summary>Longer than the delay of the alert for blocked clusters, which each attempt resets.</summary>
    public static readonly TimeSpan HandoverPause = TimeSpan.FromMinutes(20);

    private const int MaxAttempts = 3;

    private static readonly TimeSpan FailureLifetime = TimeSpan.FromMinutes(1);

    /// <summary>Later writes can enlarge the rewritten file again.</summary>
    private static readonly TimeSpan RewriteLifetime = TimeSpan.FromMinutes(5);

    /// <summary>A replica that can reach its primary connects within this time.</summary>
    private static readonly TimeSpan ConnectionTime = TimeSpan.FromSeconds(2);

    private long? RolesSetAt { get; init; }

    private (string Name, long At)? FailedStep { get; init; }

    private ImmutableList<(int Target, string Reason, long At)> FailedHandovers { get; init; } = [];

    /// <summary>The time at which each process last failed to store its role.</summary>
    private ImmutableDictionary<string, long> RejectionTimeByRunId { get; init; } = [];

    /// <summary>The processes that were asked to rewrite their files, each with the start of its rewrite, if it has started.</summary>
    private ImmutableDictionary<string, long?> RewriteStartByRunId { get; init; } = [];

    /// <param name="failure">Null if the step has completed.</param>
    public StepHistory WithStepResult(ValkeyLive live, ValkeyStep step, StepFailure? failure, TimeProvider time)
    {
        string GetRunId(int memberIndex) => live.Slots[memberIndex].Server!.RunId;
        var history = ResetIfSpecChanged(live) with { FailedStep = failure is null ? null : (StepKind.GetName(step), time.GetTimestamp()) };
        if (step is ReconnectReplicas or AttachReplica or Promote or FailOver or SwitchOver)
        {
            history = history with { RolesSetAt = time.GetTimestamp() };
        }

        var hasAttemptedWrite = failure is null or { Write: not null };
        if (step is RewriteFiles rewrite && hasAttemptedWrite)
        {
            long? startedAt = failure is null ? time.GetTimestamp() : null;
            return history with { RewriteStartByRunId = history.RewriteStartByRunId.SetItem(GetRunId(rewrite.Index), startedAt) };
        }

        if (failure is { Write: ValkeyWrite.HandOver handover })
        {
            return history with { FailedHandovers = history.FailedHandovers.Add((handover.Target, failure.Reason, time.GetTimestamp())) };
        }

        if (failure is { IsRejected: true, Write: ValkeyWrite rejectedWrite })
        {
            return history with
            {
                RejectionTimeByRunId = history.RejectionTimeByRunId.SetItem(GetRunId(rejectedWrite.Index), time.GetTimestamp()),
            };
        }

        var hasMovedPrimary = failure is null && step is SwitchOver or FailOver;
        return hasMovedPrimary ? history with { FailedHandovers = [] } : history;
    }

    public ValkeyLive ApplyTo(ValkeyLive live, TimeProvider time)
    {
        var history = ResetIfSpecChanged(live);
        bool IsRecent(long failedAt) => time.GetElapsedTime(failedAt) < FailureLifetime;
        return live with
        {
            FailedStep = FailedStep is { } failedStep && IsRecent(failedStep.At) ? failedStep.Name : null,
            HasJustSetRoles = RolesSetAt is { } setAt && time.GetElapsedTime(setAt) < ConnectionTime,
            HandoverError = history.FindHandoverPauseReason(time),
            Slots = [.. live.Slots.Select(member => history.AddRecentFailures(history.MarkIfRewritten(member, time), time))],
        };
    }

    private string? FindHandoverPauseReason(TimeProvider time)
    {
        if (FailedHandovers.Count < MaxAttempts)
        {
            return null;
        }

        var lastFailure = FailedHandovers[^1];
        return time.GetElapsedTime(lastFailure.At) < HandoverPause ? lastFailure.Reason : null;
    }

    private MemberLive MarkIfRewritten(MemberLive member, TimeProvider time)
    {
        if (member.Server is not { } server || !RewriteStartByRunId.TryGetValue(server.RunId, out var startedAt))
        {
            return member;
        }

        var isRecent = startedAt is { } start && time.GetElapsedTime(start) < server.RewriteDuration + RewriteLifetime;
        var hasSucceeded = isRecent && server is { IsRewriting: false, HasRewriteError: false };
        return member with { HasAttemptedRewrite = true, Server = hasSucceeded ? server with { MemoryToLoad = 0 } : server };
    }

    private MemberLive AddRecentFailures(MemberLive member, TimeProvider time) =>
        member with
        {
            CannotStoreRole =
                RejectionTimeByRunId.TryGetValue(member.Server?.RunId ?? "", out var rejectedAt)
                && time.GetElapsedTime(rejectedAt) < FailureLifetime,
            FailedHandovers = FailedHandovers.Count(failure => failure.Target == member.Index),
        };

    /// <summary>A new spec may be the fix for a failure, or may need another rewrite.</summary>
    private StepHistory ResetIfSpecChanged(ValkeyLive live) => Spec == live.Record?.Spec ? this : new(live.Record?.Spec);
}
