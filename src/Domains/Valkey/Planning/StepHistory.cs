using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>Remembers the results of a cluster's steps that no observation shows. A restarted operator merely repeats those steps.</summary>
internal sealed record StepHistory(ValkeySpec? Spec)
{
    public static readonly TimeSpan HandoverPause = TimeSpan.FromMinutes(5);

    private const int HandoverAttempts = 3;

    private string? FailedStep { get; init; }

    private (int Count, string Reason, long At)? FailedHandovers { get; init; }

    private ImmutableHashSet<string> RewrittenProcesses { get; init; } = [];

    /// <param name="outcome">Null if the step has thrown an exception.</param>
    public StepHistory Add(ValkeyLive live, ValkeyStep step, StepOutcome? outcome, TimeProvider time)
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
                RewrittenProcesses = history.RewrittenProcesses.Add(live.Slots[index].Server!.RunId),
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
                history.FailedHandovers is (>= HandoverAttempts, var reason, var at) && time.GetElapsedTime(at) < HandoverPause
                    ? reason
                    : null,
            Slots = [.. live.Slots.Select(history.MarkIfRewritten)],
        };
    }

    /// <summary>A new spec may be the fix for a failure, or may need another rewrite.</summary>
    private StepHistory SelectCurrent(ValkeyLive live) => Spec == live.Record?.Spec ? this : new(live.Record?.Spec);

    private MemberLive MarkIfRewritten(MemberLive member) =>
        member.Server is { IsRewriting: false, HasRewriteError: false } server && RewrittenProcesses.Contains(server.RunId)
            ? member with
            {
                Server = server with { MemoryToLoad = 0 },
            }
            : member;
}
