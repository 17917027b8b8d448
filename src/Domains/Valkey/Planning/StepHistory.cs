using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>Remembers the results of a cluster's steps that no observation shows. A restarted operator repeats those steps.</summary>
internal sealed record StepHistory(ValkeySpec? Spec)
{
    /// <summary>Longer than the delay of the alert for blocked clusters, which each attempt resets.</summary>
    public static readonly TimeSpan HandoverPause = TimeSpan.FromMinutes(20);

    private const int MaxAttempts = 3;

    private string? FailedStep { get; init; }

    private (int Count, string Reason, long At)? FailedHandovers { get; init; }

    /// <summary>The ID of the candidate's process for each failed failover.</summary>
    private ImmutableList<string> FailedPromotions { get; init; } = [];

    /// <summary>The processes that were asked to rewrite their files, and whether the rewrite has started.</summary>
    private ImmutableDictionary<string, bool> Rewrites { get; init; } = [];

    public StepHistory Add(ValkeyLive live, ValkeyStep step, StepOutcome outcome, TimeProvider time)
    {
        var history = SelectCurrent(live) with { FailedStep = outcome is StepOutcome.Done ? null : step.GetType().Name };
        return (step, outcome) switch
        {
            (SwitchOver, StepOutcome.NotYet failure) => history with
            {
                FailedHandovers = (1 + (history.FailedHandovers?.Count ?? 0), failure.Reason, time.GetTimestamp()),
            },
            (FailOver(var index), StepOutcome.NotYet) when !live.Slots[index].HasFailedPromotions => history with
            {
                FailedPromotions = history.FailedPromotions.Add(live.Slots[index].Server!.RunId),
            },
            (SwitchOver or FailOver or Promote { IsFailover: true }, StepOutcome.Done) => history with
            {
                FailedHandovers = null,
                FailedPromotions = [],
            },
            (RewriteFiles(var index), _) => history with
            {
                Rewrites = history.Rewrites.SetItem(live.Slots[index].Server!.RunId, outcome is StepOutcome.Done),
            },
            _ => history,
        };
    }

    public ValkeyLive ApplyTo(ValkeyLive live, TimeProvider time)
    {
        var history = SelectCurrent(live);
        return live with
        {
            FailedStep = FailedStep,
            HandoverError =
                history.FailedHandovers is (>= MaxAttempts, var reason, var at) && time.GetElapsedTime(at) < HandoverPause ? reason : null,
            Slots = [.. live.Slots.Select(history.MarkIfRewritten).Select(history.MarkIfPromotionsFail)],
        };
    }

    private MemberLive MarkIfRewritten(MemberLive member)
    {
        if (member.Server is not { } server || !Rewrites.TryGetValue(server.RunId, out var hasStarted))
        {
            return member;
        }

        var hasSucceeded = hasStarted && server is { IsRewriting: false, HasRewriteError: false };
        return member with { HasAttemptedRewrite = true, Server = hasSucceeded ? server with { MemoryToLoad = 0 } : server };
    }

    private MemberLive MarkIfPromotionsFail(MemberLive member) =>
        member with
        {
            HasFailedPromotions = FailedPromotions.Count(runId => runId == member.Server?.RunId) >= MaxAttempts,
        };

    /// <summary>A new spec may be the fix for a failure, or may need another rewrite.</summary>
    private StepHistory SelectCurrent(ValkeyLive live) => Spec == live.Record?.Spec ? this : new(live.Record?.Spec);
}
