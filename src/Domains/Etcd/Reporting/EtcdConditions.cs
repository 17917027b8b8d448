using System.Collections.Immutable;
using System.Globalization;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Domains.Etcd.Reporting;

/// <summary>The conditions of an etcd cluster. What is not known is said to be unknown, and is neither fine nor broken.</summary>
internal static class EtcdConditions
{
    private const string Hibernating = "Hibernating";

    public static ImmutableArray<Condition> Create(EtcdPlanningContext context, ClusterPhase phase, Decision<EtcdStep> decision) =>
        [
            Ready(context),
            new(
                "Progressing",
                phase == ClusterPhase.Progressing,
                phase.ToString(),
                phase == ClusterPhase.Progressing ? "A step is being taken or waited for" : "Nothing is being changed"
            ),
            Degraded(context),
            Refusal(context, decision) is { } refused
                ? new("Accepted", false, refused.Rule, refused.Reason)
                : new("Accepted", true, "Accepted", "No rule is against what git says"),
            .. Protection(context.Live),
            .. Snapshot(context.Live),
            .. Backup(context),
            .. Overlap(context),
            .. Import(context),
            .. Retained(context.Live),
            .. Former(context.Live),
            .. Deletion(context),
        ];

    /// <summary>Why the newest document is not taken, also where something else is said first.</summary>
    private static Blocker? Refusal(EtcdPlanningContext context, Decision<EtcdStep> decision)
    {
        if (decision is Decision<EtcdStep>.Refused refused)
        {
            return refused.By;
        }

        return
            context.Live.Record is { ClusterId: not null, Accepted: { } accepted }
            && context.Desired.IsFromGit
            && accepted != context.Desired.Source
            ? VersionChangeRules.ChangeRefused(context)?.By
            : null;
    }

    /// <summary>Whether clients can write.</summary>
    private static Condition Ready(EtcdPlanningContext context)
    {
        var live = context.Live;
        var voters = context.VoterCount;
        var healthy = context.HealthyCount;
        var closed = live.Members.Select(member => member.Endpoint).OfType<EndpointLive.Closed>().ToArray();
        var (status, reason, message) = live switch
        {
            { Record: null or { ClusterId: null } } => (false, "NotFounded", "No member has started yet"),
            { Record.Hibernates: true } => (false, Hibernating, "The members are stopped, as git says, and their volumes are kept"),
            _ when closed.Length > 0 => (
                closed.Any(member => member.HasQuorum),
                closed.Any(member => member.HasQuorum) ? "Quorum" : "NoQuorum",
                "etcd's authentication is on: members say that they have "
                    + (closed.Any(member => member.HasQuorum) ? "a quorum, and nothing else" : "no quorum")
            ),
            { Membership: null } when live.Members.Any(MemberHealth.IsUp) => (
                false,
                "NoQuorum",
                "The members that answer can reach no majority"
            ),
            { Membership: null } => ((bool?)null, "MembersSilent", "No member answers this operator"),
            _ when live.Alarms.FirstOrDefault() is { } alarm => (false, Reason(alarm), $"etcd takes no writes: {Names(context)}"),
            _ => (
                voters > 0 && healthy >= Quorum.Majority(voters),
                voters > 0 && healthy >= Quorum.Majority(voters) ? "Quorum" : "NoQuorum",
                $"{healthy} of {voters} voters are healthy, a quorum is {Quorum.Majority(voters)}"
            ),
        };
        return new("Ready", status, reason, message);
    }

    /// <summary>Whether something is broken, be it that clients notice or not.</summary>
    private static Condition Degraded(EtcdPlanningContext context)
    {
        var live = context.Live;
        var voters = context.VoterCount;
        var healthy = context.HealthyCount;
        var tolerates = Math.Max(0, Quorum.Tolerates(voters, healthy));
        var (status, reason, message) = live switch
        {
            { Record: null or { ClusterId: null } } => (false, "NotFounded", "No member has started yet"),
            { Record.Hibernates: true } => (false, Hibernating, "The members are stopped, as git says"),
            { Membership: null } => ((bool?)null, "MembershipUnknown", "The member list cannot be read"),
            _ when live.Alarms.FirstOrDefault() is { } alarm => (true, Reason(alarm), Names(context)),
            _ when healthy < voters => (
                true,
                "VotersUnhealthy",
                $"{voters - healthy} of {voters} voters are not healthy; {tolerates} more may fail"
            ),
            _ when voters < live.Record.Voters => (
                true,
                "VotersMissing",
                $"{voters} of {live.Record.Voters} voters are left; {tolerates} more may fail"
            ),

            // While a new one is elected they disagree for a moment; where they keep to it, some follow another history.
            _ when context is { Live.Settled: true, Leader: null, ForeignLeader: null } && context.Statuses.Skip(1).Any() => (
                true,
                "LeaderUnclear",
                "The members that answer do not agree on a leader"
            ),
            _ when live.Settled && context.Voters.Where(MemberHealth.IsUnready).ToArray() is { Length: > 0 } unready => (
                true,
                "PodsNotReady",
                $"{context.NamesOf(unready)} answer, and Kubernetes finds their pods not ready, so that it sends no clients there"
            ),
            _ => (false, "AllHealthy", $"{healthy} of {voters} voters are healthy; {tolerates} may fail"),
        };
        return new("Degraded", status, reason, message);
    }

    private static string Reason(MemberAlarm alarm) => alarm.Name == MemberAlarm.NoSpace ? "NoSpace" : "Corrupt";

    private static string Names(EtcdPlanningContext context) =>
        string.Join(", ", context.Live.Alarms.Select(alarm => $"alarm {alarm.Name} of {NameOfAlarmed(context, alarm)}"));

    private static string NameOfAlarmed(EtcdPlanningContext context, MemberAlarm alarm)
    {
        if (context.Live.Members.FirstOrDefault(member => member.Entry?.Id == alarm.MemberId) is { } member)
        {
            return context.Name(member.Index);
        }

        return alarm == MemberAlarm.CorruptSomewhere ? "a member that etcd does not name" : "a member that has left";
    }

    /// <summary>Said only where something is amiss: a node that is drained may take more voters than a quorum can spare.</summary>
    private static ImmutableArray<Condition> Protection(EtcdLive live)
    {
        if (live.ServesDisruptionBudgets)
        {
            return [];
        }

        return
        [
            new(
                "Protected",
                false,
                "NoDisruptionBudgets",
                "This API server has no PodDisruptionBudgets of policy/v1 (Kubernetes 1.21): drain one node at a time"
            ),
        ];
    }

    private static ImmutableArray<Condition> Snapshot(EtcdLive live)
    {
        if (live.Record is not { Snapshot: { } kept })
        {
            return [];
        }

        return
        [
            new(
                "SnapshotKept",
                true,
                "Verified",
                $"{Described(kept)} is on claim {new EtcdNames(live.Cluster).SnapshotClaim}"
                    + (live.Record.Earlier is { } earlier ? $", after {string.Join(", ", earlier.Files.Select(Described))}" : "")
                    + (kept.Served is { } served ? $". {Said(served)}" : "")
            ),
        ];
    }

    private static string Said(ServedSnapshot served) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"Restored on trial, it was served by {(served.Content is { By: var by } ? $"etcd {by}" : "an etcd")} after {served.Seconds} s"
        )
        + (
            served.Content is { } content
                ? string.Create(
                    CultureInfo.InvariantCulture,
                    $": {content.Keys} {(content.Keys == 1 ? "key" : "keys")} at revision {content.Revision}"
                )
                : ""
        );

    private static string Described(KeptSnapshot kept)
    {
        string[] details =
        [
            .. new[]
            {
                kept.Object is { } name ? $"object {name}" : kept.For,
                kept.Taken is { } taken ? RestoreRequest.Shown(taken) : null,
            }.OfType<string>(),
        ];
        return $"{kept.File} of etcd {kept.Of}{(details.Length > 0 ? $" ({string.Join(", ", details)})" : "")}";
    }

    private static ImmutableArray<Condition> Backup(EtcdPlanningContext context)
    {
        if (
            context.Live.Record is not { Scheduled: var last, Incarnation: var incarnation }
            || context.Accepted.Spec.Backup is not { } backup
        )
        {
            return [];
        }

        var kept = last?.Kept is { } time ? $"The newest backup is of {RestoreRequest.Shown(time)}" : "There is no backup yet";
        var next = last is null ? null : backup.Next(last.Tried, incarnation);
        return
        [
            last switch
            {
                null => new("BackedUp", null, "NotYet", "The first backup is taken once a member is healthy"),
                { Fault: { } fault } => new(
                    "BackedUp",
                    false,
                    "Failed",
                    $"{kept}. That of {RestoreRequest.Shown(last.Tried)} failed: {fault}{KeptSnapshots.AnotherClaim(context)}"
                ),
                _ => new(
                    "BackedUp",
                    true,
                    "Verified",
                    $"{kept}, the next is taken at {(next is { } due ? RestoreRequest.Shown(due) : "no time")}"
                ),
            },
        ];
    }

    private static ImmutableArray<Condition> Overlap(EtcdPlanningContext context)
    {
        if (context.Accepted.Transport.Trust is null || context.Live.Certificates is not { Authority.OverlapEnds: { } end })
        {
            return [];
        }

        return
        [
            new(
                "FormerAuthorityTrusted",
                true,
                "Overlap",
                $"Certificates of the authority before are accepted until {RestoreRequest.Shown(end)}; then each member is restarted "
                    + "once more, without it. spec.tls.overlap: 0s ends it now"
            ),
        ];
    }

    private static ImmutableArray<Condition> Import(EtcdPlanningContext context)
    {
        if (context.Live.Record is not { Import: { } import })
        {
            return [];
        }

        var joined = context.Voters.Length;
        var size = context.Size;
        var from = import.From.Endpoint;
        var others = string.Join(", ", import.Members.Select(member => member.Name));
        if (ImportRules.IsUndone(context))
        {
            var message = $"{joined} members have still to leave the etcd at {from}, which goes on with {others}";
            return [new("TakenOver", false, "GivingBack", message)];
        }

        return joined < size
            ? [new("TakenOver", false, "Joining", $"{joined} of {size} members have joined the etcd at {from}; then {others} leave")]
            : [new("TakenOver", false, "Leaving", $"All members have joined the etcd at {from}; still to leave: {others}")];
    }

    private static ImmutableArray<Condition> Retained(EtcdLive live)
    {
        if (live.RetainedVolumes.IsEmpty)
        {
            return [];
        }

        return
        [
            new(
                "VolumesRetained",
                true,
                "Replacing",
                $"{string.Join(", ", live.RetainedVolumes.Select(kept => new EtcdNames(live.Cluster).Claim(kept.Index)))} of members "
                    + "that were replaced: they are deleted once as many members vote as are desired, and all are healthy"
            ),
        ];
    }

    private static ImmutableArray<Condition> Former(EtcdLive live)
    {
        if (live.FormerVolumes.IsEmpty)
        {
            return [];
        }

        return
        [
            new(
                "FormerVolumesKept",
                true,
                "Restored",
                $"{string.Join(", ", live.FormerVolumes.Select(kept => new EtcdNames(live.Cluster).Claim(kept.Index)))} hold what "
                    + "the cluster had stored before a snapshot took its place. Nothing uses them: delete them when nobody needs them"
            ),
        ];
    }

    /// <summary>What a tombstone has deleted, for as long as it stands in git.</summary>
    private static ImmutableArray<Condition> Deletion(EtcdPlanningContext context)
    {
        if (context.Live.Record is not { Deleted: { } deleted })
        {
            return [];
        }

        var kept = context
            .Live.Members.Where(member => member.Claim is not null && !deleted.Volumes.Contains(context.Names.Claim(member.Index)))
            .Select(member => context.Names.Claim(member.Index))
            .ToArray();
        return
        [
            new(
                "Deleted",
                !context.Live.Members.Any(EtcdReport.Runs),
                deleted.BeginsAnew ? "DataLost" : "Tombstone",
                $"members {string.Join(", ", deleted.Members)}"
                    + (deleted.Volumes.Count > 0 ? $"; volumes {string.Join(", ", deleted.Volumes)}" : "")
                    + (kept.Length > 0 ? $"; kept: volumes {string.Join(", ", kept)}" : "")
            ),
        ];
    }
}
