using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Members;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Valkey.Steps.ValkeyStep>;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>Replaces a failed primary. The operator acts alone only if it can prove that no other replica has more writes.</summary>
internal static class FailoverRules
{
    public static Decision<ValkeyStep>? Decide(PlanningContext context)
    {
        var live = context.Live;
        var manual = Disputes.FindManualPrimary(live);
        var hasOrphan = live.Replicas.Any(live.FollowsOrphan);
        if (manual is null && !hasOrphan && !Disputes.IsDisputed(live) && (live.HasPrimary || context.IsNew))
        {
            return null;
        }

        // A primary changes its history when the first replica connects, so one observation can show two of them.
        if (hasOrphan && !live.IsSettled)
        {
            return new Progress("the replicas to report the primary's replication ID");
        }

        if (manual is null && (live.HasTwoPrimaryProcesses || Disputes.HasRejoinedDisputedPrimary(live)))
        {
            return new Act(new DetachReplicas(live.Primary.Index));
        }

        if (!hasOrphan && !HasFailed(context, manual ?? live.Primary))
        {
            return context.WaitFor(manual ?? live.Primary);
        }

        var ranked = ListCandidates(live);
        if (ranked.FindAll(member => member.IsUnfitForPromotion == ranked[0].IsUnfitForPromotion) is not [var best, ..] candidates)
        {
            return RestartEmpty(context);
        }

        var doubt = (manual, hasOrphan) switch
        {
            ({ } member, _) => $"the client Service selects {context.GetName(member)}, which may have served instead",
            (_, true) => "a process of the primary has outlived its pod. Shut down its node, but only after the failover",
            _ when Disputes.IsDisputed(live) => "a second primary may have served, so another member may have newer data",
            _ => FindDoubt(context, best),
        };
        if (candidates.Find(member => doubt is null || RequireApproval(context, member, doubt) is null) is not { } candidate)
        {
            var excluded =
                from other in ranked.Except(candidates)
                select $". {DescribeCandidate(context, other)} cannot be promoted until it can write to its volume";
            return RequestChoice(context, candidates, doubt + string.Concat(excluded));
        }

        // The next pass chooses again, from offsets that can no longer change. A member that already serves needs its replicas, and
        // ending live links would change the state that the user has approved.
        var detachment = new DetachReplicas(candidate.Index);
        var isFinal = doubt is not null && (hasOrphan || candidate.Server is { IsPrimary: true } or { HasContact: true });
        return new Act(isFinal || detachment.ListWrites(live).IsEmpty ? new FailOver(candidate.Index) : detachment);
    }

    /// <summary>Returns true if the recorded primary runs, and no other member or process competes with it.</summary>
    public static bool HasUndisputedPrimary(PlanningContext context) => !context.IsNew && Decide(context) is null;

    private static bool HasFailed(PlanningContext context, MemberLive primary)
    {
        if (primary.Server is { } server)
        {
            return !server.IsLoading;
        }

        // A primary sends no pings during a script, but acknowledges the script's writes when it ends.
        if (primary is { Reply: not null, IsOverdue: false })
        {
            return false;
        }

        // A missing pod proves nothing while a replica is still linked, because the pod may have been deleted by force.
        // The silence of a replica without a link proves nothing either, because it may be waiting for its copy.
        var hasTerminated = primary.Pod is not { IsRunning: true };
        var replicas = context.Live.Members.Select(member => member.Server).OfType<ServerState>().ToList();
        return replicas.Count > 0
            && replicas.TrueForAll(replica =>
                replica.Follows != primary.Index
                || (replica.Silence >= context.Accepted.FailoverDelay && (replica.IsLinked || !primary.IsBrieflyUnresponsive))
                || (hasTerminated && !replica.IsLinked)
            );
    }

    /// <summary>Returns the members with data. The order is meaningful only within one replication stream.</summary>
    private static List<MemberLive> ListCandidates(ValkeyLive live) =>
        [
            .. Successors
                .Rank(live, live.Members.Where(member => member.Server is { IsLoading: false } and ({ Offset: not null } or { Keys: > 0 })))
                .OrderBy(member => member.IsUnfitForPromotion)
                .ThenByDescending(member => member.Server!.IsPrimary)
                .ThenByDescending(member => member.Server!.Offset)
                .ThenByDescending(member => member.Server!.Offset is null ? member.Server.Keys : 0),
        ];

    /// <summary>Offsets of different replication streams are not comparable, so the operator recommends none of them.</summary>
    private static Decision<ValkeyStep>? RequestChoice(PlanningContext context, List<MemberLive> candidates, string doubt)
    {
        var choices = candidates.DistinctBy(member => (member.Server!.History, member.Server.HasSkippedCommands)).ToList();
        if (choices is [var only])
        {
            return RequireApproval(context, only, doubt);
        }

        var offers =
            from member in choices
            let blocker = RequireApproval(context, member, doubt)!.Blocker!
            let role = member.Server!.IsPrimary ? "primary" : "replica"
            orderby member.Index != context.Live.Routed, member.Index
            select $"To keep the data of {role} {DescribeCandidate(context, member)}: {blocker.Remediation}";
        var reason = $"cannot choose a primary: {doubt}. All writes that the chosen member lacks are lost";
        return new Blocked(ReconcileBlockers.NeedsApproval, reason, $"Compare the members, and approve one. {string.Join(". ", offers)}");
    }

    private static string DescribeCandidate(PlanningContext context, MemberLive member) =>
        $"{context.GetName(member)} ({Plural.Format(member.Server!.Keys, "key")})";

    /// <summary>Returns the reason why the failover needs an approval, or null if the candidate is provably the best.</summary>
    private static string? FindDoubt(PlanningContext context, MemberLive best)
    {
        // A primary that returned with data but without its role may be ahead of all replicas.
        var live = context.Live;
        var contenders = (live.Primary.Server is { Keys: > 0 } or { Offset: not null } ? live.Members : live.Replicas)
            .Where(member => !(HasCacheLostPrimary(context) && HasNoData(member)))
            .ToList();
        if (contenders.FindAll(member => member.Server is not { Offset: not null, IsCopying: false }) is [_, ..] unknown)
        {
            return $"the replication offset of {string.Join(" and ", unknown.Select(context.GetName))} is unknown or may still change";
        }

        if (contenders.DistinctBy(member => member.Server!.History).Count() > 1)
        {
            return "the members followed different primaries, so their offsets cannot be compared";
        }

        if (contenders.Find(member => member.Server!.Offset > best.Server!.Offset) is { } ahead)
        {
            return $"{context.GetName(ahead)} has more writes, but cannot store the primary role on its volume";
        }

        if (best.Server!.HasSkippedCommands)
        {
            return $"{context.GetName(best)} could not run some replicated commands. Restart the cluster afterwards to align the replicas";
        }

        if (live is { IsPrimaryAhead: true, Primary.Server: null })
        {
            return "the primary had lost all replicas, and may have writes that they lack";
        }

        if (!context.Record.IsFenced)
        {
            return "the cluster did not have three healthy members, so the primary could accept writes without a replica";
        }

        return context.Accepted.HasManualFailover || context.Desired.Spec.HasManualFailover ? "failover.mode is Manual" : null;
    }

    /// <summary>An ephemeral primary's earlier data is gone, while an empty volume may only be the wrong one.</summary>
    private static bool HasCacheLostPrimary(PlanningContext context) =>
        context.Accepted.Storage is MemberStorage.Ephemeral && HasNoData(context.Live.Primary);

    private static bool HasNoData(MemberLive member) =>
        member.Server is { Keys: 0, Offset: null, IsLinked: false, IsCopying: false, IsLoading: false };

    private static Decision<ValkeyStep> RestartEmpty(PlanningContext context)
    {
        var (live, isEphemeral) = (context.Live, context.Accepted.Storage is MemberStorage.Ephemeral);
        var members = live.Replicas.Prepend(live.Primary).ToList();
        var empty = members.FindAll(member => member.Server is { IsLoading: false });
        var unknown = members.Except(empty).Where(member => !(isEphemeral && member.Pod is { HasNeverStarted: true })).ToList();
        if (empty.Count == 0 || unknown.Exists(member => !member.IsOverdue))
        {
            return context.WaitFor(unknown.Find(member => !member.IsOverdue) ?? live.Primary);
        }

        var loss =
            unknown.Count == 0
                ? "all members have lost their data, so the cluster would start empty"
                : $"starting empty discards any data on {string.Join(" and ", unknown.Select(context.GetName))}, which may be the only "
                    + "copy. To keep that data, repair the pods that do not respond instead";
        var effect = CreateEffect(context, "start empty", string.Join(',', members.Select(member => member.Server?.RunId)), loss);
        return (isEphemeral && unknown.Count == 0 ? null : context.RequireApproval(effect))
            ?? new Act(new Promote(Successors.Rank(live, empty).First().Index, IsFailover: true));
    }

    /// <summary>The approval covers one state of all members, so a forgotten annotation cannot approve a later failover.</summary>
    private static Decision<ValkeyStep>? RequireApproval(PlanningContext context, MemberLive candidate, string doubt)
    {
        var (name, server) = (context.GetName(candidate), candidate.Server!);
        var position = server.IsPrimary || server.HasContact ? null : server.Offset;
        var processes = string.Join(
            ',',
            context.Live.Replicas.Select(member => member.Server is { IsLoading: false } up ? $"{up.RunId} {up.History}" : null)
        );
        var loss = $"promoting {DescribeCandidate(context, candidate)} discards every write that {name} lacks, and {doubt}";
        if (context.Record.IsFenced && context.Live.Members.Count(member => member.Server is not null) == 1)
        {
            loss += ". Until another member returns, writes also need size: 1";
        }

        return context.RequireApproval(
            CreateEffect(context, $"promote {candidate.Index}", $"{server.History} {position} {processes}", loss)
        );
    }

    private static DataEffect CreateEffect(PlanningContext context, string action, string state, string loss) =>
        new(action, $"{context.Record.EndedWaits} {state}", loss);
}
