using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Domains.Etcd.Reporting;

/// <summary>Builds the status report of an etcd cluster, in the same format as for Prometheus and Alertmanager.</summary>
public static class EtcdReport
{
    /// <param name="note">The error from etcd or the API server that delayed the current step. Null if the step was not delayed.</param>
    public static ClusterReport Create(EtcdDesired desired, EtcdLive live, Decision<EtcdStep> decision, string? note)
    {
        var context = EtcdPlanner.CreateContext(desired, live);
        var phase = DecisionReport.GetPhase(decision, desired.Spec.Suspend);
        var certificates = ReportCertificates(context);
        var nextIndex = live.Record?.NextIndex ?? live.DeletedRecord?.NextIndex ?? desired.KnownNextIndex;
        return new()
        {
            Cluster = live.Cluster,
            Uid = live.Record?.Incarnation ?? live.DeletedRecord?.Incarnation ?? desired.KnownUid,
            NextMember = nextIndex is { } index ? context.GetName(index) : null,
            Revision = desired.Source.Commit,
            Path = desired.Source.Path,
            Desired = desired.Tombstone is not null
                ? "deleted"
                : $"{Plural.Format(desired.Spec.Size, "member")}, etcd {desired.Spec.Version}",
            Spec = EtcdSpecFields.Write(desired.Spec),
            Phase = phase,
            Summary = Summarize(context, phase),
            Conditions =
            [
                .. EtcdConditions.Create(context, phase, decision),
                .. phase == ClusterPhase.Suspended ? CertificateValidity.CreateConditions(certificates) : [],
            ],
            Members =
            [
                .. live.Members.Where(Exists).Select(member => ReportMember(context, member)),
                .. live.Record is { Import: not null } ? live.ForeignVoters.Select(member => ReportMember(context, member)) : [],
            ],
            Certificates = certificates,
            Backup = ReportBackup(context),
            CurrentStep = DecisionReport.DescribeCurrentStep(decision, step => step.Describe(live).Sentence, note),
            Blocker = ChooseBlocker(context, decision),
        };
    }

    // Report a postponed change even if the operator is currently busy with a repair, or skips one in report mode.
    private static Blocker? ChooseBlocker(EtcdPlanningContext context, Decision<EtcdStep> decision) =>
        decision.Blocker is { } blocker && blocker.Kind != ReconcileBlockers.ReportOnly
            ? blocker
            : ReviewRules.BlockIfRiskier(context)?.Cause ?? decision.Blocker;

    public static ImmutableArray<DriftEntry> ExplainDrift(EtcdDesired desired, ImmutableArray<DriftEntry> entries) =>
        ClusterReport.ExplainDrift(entries, desired.Mode, desired.Spec.Suspend ? "not reverted while spec.suspend is true" : null);

    private static string DescribeHealth(EtcdPlanningContext context)
    {
        if (context.Live.Membership is not null)
        {
            return $"{context.HealthyCount}/{context.VoterCount} healthy{(context.Live.Alarms.Any() ? ", rejecting writes" : "")}";
        }

        if (context.Live.Record is not { ClusterId: not null })
        {
            return "no members yet";
        }

        return context.Live.Members.Any(MemberHealth.IsUp) ? "no quorum" : "all members unresponsive";
    }

    private static string Summarize(EtcdPlanningContext context, ClusterPhase phase)
    {
        var health = DescribeHealth(context);
        return phase switch
        {
            ClusterPhase.Converged when context.Desired.Tombstone is not null => HibernationRules.CountIntactVolumes(context) > 0
                ? "deleted, volumes retained"
                : "deleted",
            ClusterPhase.Converged when context.Live.Record is { Hibernates: true } => "hibernating, volumes retained",
            ClusterPhase.Progressing when context.Live.Record is { Hibernates: true } => "stopping all members",
            ClusterPhase.Blocked when context.Live.Record is { Hibernates: true } => "hibernating, blocked",
            ClusterPhase.Progressing when context.Live.Record is { Deleted: not null } =>
                $"deleting members, {context.Live.Members.Count(HasWorkload)} remaining",
            ClusterPhase.Progressing when context.Live is { Membership: null, Record: not { ClusterId: not null } } =>
                "starting the first member",
            ClusterPhase.Progressing when context.Live.Membership is null => $"{health}, waiting",
            ClusterPhase.Progressing when context.Live.Record is { Rescue: not null } => $"{health}, moving members to new PVCs",
            ClusterPhase.Progressing => $"{health}, {ImportRules.DescribeProgress(context) ?? DescribeMemberChange(context)}",
            ClusterPhase.Blocked => $"{health}, blocked",
            ClusterPhase.Refused => $"{health}, refused",
            ClusterPhase.Suspended => $"{health}, suspended",
            _ => health,
        };
    }

    private static string DescribeMemberChange(EtcdPlanningContext context)
    {
        var voters = context.VoterCount;
        var size = context.Desired.Spec.Size;
        if (voters < size && context.Live.Record?.Voters == size)
        {
            return size - voters == 1 ? "replacing a lost member" : $"replacing {size - voters} lost members";
        }

        if (voters != size)
        {
            return $"scaling {voters}→{size}";
        }

        var remaining = context.Live.Record is null ? 0 : context.Voters.Count(context.IsOutdated);
        if (remaining > 0)
        {
            return $"restarting members, {remaining} of {voters} remaining";
        }

        var unhealthy = context.UnhealthyVoters;
        var verb = unhealthy.Length == 1 ? "is" : "are";
        return unhealthy.Length == 0 ? "stabilizing" : $"{context.JoinNames(unhealthy)} {verb} unhealthy";
    }

    private static bool IsStopped(EtcdPlanningContext context) => context.Live.Record is { Hibernates: true } or { Deleted: not null };

    private static BackupReport? ReportBackup(EtcdPlanningContext context)
    {
        if (context.Live.Record is not { } record || context.Accepted.Spec.Backup is not { } backup || IsStopped(context))
        {
            return null;
        }

        var lastBackup = record.Scheduled?.LastSuccess;
        var firstAttempt =
            record.Scheduled?.FirstAttempt
            ?? record.Scheduled?.AttemptedAt
            ?? BackupSchedule.ParseStartTime(context.Live.Snapshot?.File ?? "");
        return new(
            SnapshotConditions.AreAllLost(context.Live) ? null : lastBackup,
            lastBackup is { } takenAt ? backup.GetNextStart(takenAt, record.Incarnation) : firstAttempt
        );
    }

    private static ImmutableArray<CertificateReport> ReportCertificates(EtcdPlanningContext context)
    {
        var usesCertificates = context.Accepted.Transport.Trust is not null && !IsStopped(context);
        if (!usesCertificates || context.Live.Certificates is not { Authority: { } authority } certificates)
        {
            return [];
        }

        return
        [
            .. authority.Expires == default
                ? ImmutableArray<CertificateReport>.Empty
                : [new(context.Accepted.Spec.Tls?.ExternalSecret ?? context.Names.Authority, authority.Expires, authority.Renews)],
            .. certificates.Clients is { } clients
                ? [new(context.Names.ClientCertificate, clients.Expires, clients.Renews)]
                : ImmutableArray<CertificateReport>.Empty,
            .. certificates.Users.Select(user => Report(context.Names.GetUserSecretName(user.Key), user.Value)),
            .. certificates.Members.Select(member => Report(context.Names.GetMemberSecretName(member.Key), member.Value)),
        ];

        static CertificateReport Report(string secret, CertificateLive certificate) => new(secret, certificate.Expires, certificate.Renews);
    }

    internal static bool HasWorkload(MemberLive member) => member.StatefulSet is not null || member.Pod is not null;

    private static bool Exists(MemberLive member) => member.Entry is not null || member.StatefulSet is not null || member.Pod is not null;

    private static MemberReport ReportMember(EtcdPlanningContext context, MemberLive member)
    {
        var status = MemberHealth.GetStatus(member);
        var role = member.Entry switch
        {
            null => context.Live.Membership is null ? "unknown" : "none",
            { IsLearner: true } => "learner",
            { } entry when context.Leader?.Entry?.Id == entry.Id => "leader",
            _ => "voter",
        };
        var leaderStatus = status is not null && context.Leader is { } leader ? MemberHealth.GetStatus(leader) : null;
        var isRespondingLearner = member.Entry is { IsLearner: true } && status is not null;
        var healthy = MemberHealth.IsHealthyVoter(member) || isRespondingLearner;
        return new(context.GetName(member.Index), role, status?.Version ?? "unknown", healthy, DescribeMember(context, member, status))
        {
            IsResponsive = status is not null,
            Figures = status is null ? [] : EtcdFigures.FromStatus(status, leaderStatus, context.Accepted.Quota),
        };
    }

    private static MemberReport ReportMember(EtcdPlanningContext context, ForeignMemberLive member) =>
        new(
            member.Member.Name,
            context.ForeignLeader?.Id == member.Id ? "leader" : "voter",
            member.Status?.Version ?? "unknown",
            member.IsHealthy,
            member.IsHealthy ? "original member of the imported cluster" : "unresponsive original member of the imported cluster"
        );

    private static string DescribeMember(EtcdPlanningContext context, MemberLive member, EndpointStatus? status) =>
        member switch
        {
            { Pod.DataLost: true } => "data lost",
            { Entry: null, StatefulSet.Terminating: true } => "removed from etcd, pod is terminating",
            { Entry: null } when context.Live.Membership is not null => "not in the etcd member list",
            { Pod: null } => "pod is missing",
            { Endpoint: EndpointLive.Closed } => "responds but requires etcd authentication",
            { Pod.Problem: null } when MemberHealth.IsLoading(member) => "starting and loading the database",
            _ when MemberHealth.IsLoading(member) => $"starting again after {MemberDiagnostics.DescribeStartProblem(member)}",
            _ when MemberDiagnostics.DescribeStartProblem(member) is { } problem => problem,
            _ when status is null && MemberHealth.GetNotRunningReason(member) is { } reason => reason,
            { Pod.Terminating: true } => "pod is terminating",
            _ when status is not null => DescribeResponding(context, member, status),
            _ => MemberHealth.IsUnresponsiveForLong(member) ? "unresponsive for longer than the grace period" : "does not respond",
        };

    private static string DescribeResponding(EtcdPlanningContext context, MemberLive member, EndpointStatus status) =>
        member switch
        {
            _ when !status.Alarms.IsEmpty => $"alarms: {string.Join(", ", status.Alarms)}",
            { Entry.IsLearner: true } => "catching up",
            _ when VolumeHealth.FindProblem(member) is { } error => $"responds, but its PVC {VolumeHealth.Describe(error)}",
            _ when !status.LinearizableRead => "responds but cannot serve linearizable reads",
            _ when context.Live.Settled && MemberHealth.IsUnready(member) => "responds, but its pod is not ready",
            { Pod.WasOomKilled: true } => $"healthy after a restart ({MemberDiagnostics.OomKilled})",
            _ => "healthy",
        };
}
