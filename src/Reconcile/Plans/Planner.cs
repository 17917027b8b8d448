using GitOpsOperator.Reconcile.Preflight.Admission;
using GitOpsOperator.Reconcile.Preflight.Restarts;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Reconcile.Plans;

/// <summary>
/// A domain's pure functions for one desired state. The reconcile loop and every plan get their steps from <see cref="Next"/>.
/// </summary>
/// <param name="Decide">Returns the decision of the domain's rules, and the ID of the deciding rule.</param>
public sealed record Planner<TLive, TStep>(Func<TLive, (Decision<TStep> Decision, string Rule)> Decide)
    where TLive : LiveState
    where TStep : class, IStep<TLive>
{
    /// <summary>
    /// Decides on the work that does not depend on a refused or postponed step, such as a repair. The predicate returns whether a step may
    /// run now. <c>Converged</c> means that only the refused steps remain, and null that no other work is possible.
    /// </summary>
    public Func<TLive, Func<TStep, bool>, (Decision<TStep> Decision, string Rule)?> DecideInstead { get; init; } = (_, _) => null;

    /// <summary>Lists the objects that a step creates, changes or deletes.</summary>
    public Func<TLive, TStep, IEnumerable<ObjectWrite>> ListWrites { get; init; } = (_, _) => [];

    /// <summary>Lists the objects that a scheduled backup creates once the manifest is applied.</summary>
    public Func<TLive, IEnumerable<ObjectWrite>> ListBackupWrites { get; init; } = _ => [];

    /// <summary>Decides whether a converged cluster still waits for its bucket. Plans take no backups, so only the loop asks.</summary>
    public Func<TLive, Decision<TStep>?> AwaitFirstUpload { get; init; } = _ => null;

    /// <summary>Describes the pod that a step replaces, for the restart checks. Null for all other steps, including failovers.</summary>
    public Func<TLive, TStep, PodReplacement?> FindReplacement { get; init; } = (_, _) => null;

    /// <summary>Returns a pod of a manifest that is not accepted yet. Null if the manifest neither adds nor changes pods.</summary>
    public Func<TLive, ProposedPod?> FindProposedPod { get; init; } = _ => null;

    /// <summary>Returns the violation of the repository's policy that forbids a step, or null.</summary>
    public Func<TLive, TStep, Finding?> FindViolation { get; init; } = (_, _) => null;

    /// <summary>Chooses the next step that is not refused. The cluster is blocked once only refused work remains.</summary>
    public Choice<TStep> Next(TLive live)
    {
        var (decision, rule) = Decide(live);
        if (live.PodCheck?.Warning is { } reason && decision.Blocker?.Kind == ReconcileBlockers.Waiting)
        {
            return new(new Decision<TStep>.Progress(WaitKind.Check, $"a result, because {reason}"), rule);
        }

        if (decision is not Decision<TStep>.Act(var step) || FindRefusal(live, step) is not { } refusal)
        {
            return new(decision, rule);
        }

        bool MayRun(TStep candidate) => FindRefusal(live, candidate) is null;

        var blocked = new Choice<TStep>(new Decision<TStep>.Blocked(refusal), rule) { Refused = new(step, rule, refusal) };
        return DecideInstead(live, MayRun) switch
        {
            (Decision<TStep>.Act other, var otherRule) when MayRun(other.Step) => blocked with { Decision = other, Rule = otherRule },
            ({ } stop, _) when IsMoreUrgent(stop) => blocked with { Decision = stop },
            (Decision<TStep>.Progress, _) => blocked with { AwaitsOtherWork = true },
            (Decision<TStep>.Converged, _) when !live.Refusals.IsEmpty => blocked with
            {
                Decision = new Decision<TStep>.Blocked(refusal with { HeldPart = "" }),
            },
            ({ Blocker: { } other }, _) when other.Kind != ReconcileBlockers.Waiting => blocked with
            {
                Decision = new Decision<TStep>.Blocked(
                    refusal with
                    {
                        Remediation = $"{refusal.Remediation}. In addition, {other.Reason}. {other.Remediation}",
                    }
                ),
            },
            _ => blocked,
        };
    }

    public Decision<TStep> AddUploadWait(TLive live, Decision<TStep> decision) =>
        decision is Decision<TStep>.Converged ? AwaitFirstUpload(live) ?? decision : decision;

    /// <summary>A refused manifest may be the attempted fix, and a missing approval may keep the cluster down.</summary>
    private static bool IsMoreUrgent(Decision<TStep> stop) =>
        stop.Blocker is { } blocker
        && blocker.Kind != ReconcileBlockers.Waiting
        && (stop is Decision<TStep>.Refused || blocker.NeedsApproval());

    public Blocker? FindRefusal(TLive live, TStep step)
    {
        if (FindViolation(live, step) is { } violation)
        {
            return ReconcileBlockers.CreateNotAllowedBlocker($"the next step ({step.Describe(live).Sentence})", violation);
        }

        if (live.Refusals.IsEmpty)
        {
            return null;
        }

        string?[] keys = [Refusal.IdentifyStep(step, live), FindReplacement(live, step)?.CheckKey];
        var writes = live.Refusals.Any(refusal => refusal.Write is not null) ? ListWrites(live, step).ToList() : [];
        return live.Refusals.FirstOrDefault(refusal => keys.Contains(refusal.Key) || writes.Exists(refusal.AppliesTo))?.Blocker;
    }
}

/// <param name="Rule">The ID of the rule that made the decision.</param>
public sealed record Choice<TStep>(Decision<TStep> Decision, string Rule)
{
    /// <summary>The step that the domain's rules prefer, or null if the decision is their first choice.</summary>
    public RefusedStep<TStep>? Refused { get; init; }

    /// <summary>True if the cluster is blocked, but other work continues after an expected event.</summary>
    public bool AwaitsOtherWork { get; init; }
}

public sealed record RefusedStep<TStep>(TStep Step, string Rule, Blocker Cause);
