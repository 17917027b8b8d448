using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>Remembers the results of a cluster's steps that no observation shows. A restarted operator repeats those steps.</summary>
internal sealed record StepHistory(ValkeySpec? Spec)
{
    public static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(5);

    private const int HandoverAttempts = 3;

    private string? FailedStep { get; init; }

    private (int Count, string Reason, long At)? FailedHandovers { get; init; }

    /// <summary>The start of the last rewrite for each process.</summary>
    private ImmutableDictionary<string, long> Rewrites { get; init; } = [];

    public StepHistory Add(ValkeyLive live, ValkeyStep step, StepOutcome outcome, TimeProvider time)
    {
        var history = SelectCurrent(live) with { FailedStep = outcome is StepOutcome.Done ? null : step.GetType().Name };
        return (step, outcome) switch
        {
            (SwitchOver, StepOutcome.NotYet failure) => history with
            {
                FailedHandovers = (1 + (history.FailedHandovers?.Count ?? 0), failure.Reason, time.GetTimestamp()),
            },
            (SwitchOver or FailOver, StepOutcome.Done) => history with { FailedHandovers = null },
            (RewriteFiles(var index), StepOutcome.Done) => history with
            {
                Rewrites = history.Rewrites.SetItem(live.Slots[index].Server!.RunId, time.GetTimestamp()),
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
            HandoverError = history.FailedHandovers is (>= HandoverAttempts, var reason, var at) && IsRecent(at) ? reason : null,
            Slots = [.. live.Slots.Select(MarkIfRewritten)],
        };

        bool IsRecent(long timestamp) => time.GetElapsedTime(timestamp) < RetryPause;

        MemberLive MarkIfRewritten(MemberLive member) =>
            member.Server switch
            {
                null or { IsRewriting: true } => member,
                var server when !history.Rewrites.ContainsKey(server.RunId) => member,
                { HasRewriteError: true } server => member with { IsRewritePaused = IsRecent(history.Rewrites[server.RunId]) },
                var server => member with { Server = server with { MemoryToLoad = 0 } },
            };
    }

    /// <summary>A new spec may be the fix for a failure, or may need another rewrite.</summary>
    private StepHistory SelectCurrent(ValkeyLive live) => Spec == live.Record?.Spec ? this : new(live.Record?.Spec);
}
