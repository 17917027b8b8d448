using GitOpsOperator.Domains.Postgres.Planning;
using GitOpsOperator.Reconcile.Members.Hibernation;
using GitOpsOperator.Reconcile.Status;
using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Domains.Postgres.Reporting;

internal static class PostgresReport
{
    public static ClusterReport Create(PostgresDesired desired, PostgresLive live, Decision<PostgresStep> decision, string? note)
    {
        var record = live.Record;
        var phase = DecisionReport.GetPhase(decision, desired.Manifest.IsSuspended);
        var currentStep = DecisionReport.DescribeCurrentStep(decision, step => step.Describe(live).Sentence, note);
        var isDeleted = desired.RequestsDeletion(record);
        var hasNewerSpec = !isDeleted && record is not null && record.Spec != desired.Spec;
        var ready = ReportReadiness(live);
        return new()
        {
            Cluster = desired.Cluster,
            Uid = record?.Uid ?? desired.ManifestRevision.RecordedStatus?.Uid,
            Revision = desired.Commit,
            CompletedRevision = hasNewerSpec && record!.IsApplied ? record.Commit : null,
            AcceptedRevision = hasNewerSpec || phase == ClusterPhase.Refused ? record?.Commit : null,
            Refusal = hasNewerSpec ? new AcceptanceRules(new(desired, live)).DecideRefusal()?.Cause : null,
            Path = desired.Manifest.Entry.Path,
            Desired = isDeleted ? ClusterReport.DeletedState : $"{Plural.Format(desired.Spec.Size, "member")} of {desired.Spec.Version}",
            Spec = desired.Manifest.WrittenSpec,
            Phase = phase,
            Summary = isDeleted && phase == ClusterPhase.Converged ? "deleted" : Summarize(desired, live, phase),
            CurrentStep = currentStep,
            Blocker = decision.Blocker,
            Certificates = live.Certificate?.ListReports(live.Names, record?.Spec.Tls) ?? [],
            Members =
            [
                .. from member in live.Members
                where
                    record is not ({ IsDeleted: true } or { Hibernates: true } or { HasData: false, Replacement: not null })
                    || member.Pod is not null
                select DescribeMember(live, member),
            ],
            Conditions =
            [
                ready,
                new("Progressing", phase == ClusterPhase.Progressing, $"{phase}", currentStep ?? "No changes are in progress"),
                .. Condition.CreateOutageConditions(ready, live.ShouldServe),
                .. hasNewerSpec && phase == ClusterPhase.Suspended ? [Condition.SuspendedChange] : (Condition[])[],
                .. RotationReport.ReportOverlap(live.Certificate?.Issued, record?.Spec.Tls, restartsMembers: false),
                .. isDeleted ? [] : ReportRisks(desired, live),
            ],
        };
    }

    private static string Summarize(PostgresDesired desired, PostgresLive live, ClusterPhase phase)
    {
        var primaryText = live.HasPrimary ? $"primary {live.GetName(live.Primary!.Index)}" : "no primary";
        return (live.Record is { Hibernates: true } ? HibernationReport.Summarize(phase) : null)
            ?? $"{live.Members.Count(live.IsHealthy)}/{Math.Max(desired.Spec.Size, live.Members.Length)} healthy, {primaryText}";
    }

    private static Condition ReportReadiness(PostgresLive live)
    {
        static Condition NotReady(string reason, string message) => new("Ready", false, reason, message);

        var routed = live.FindMember(live.Routed);
        return routed switch
        {
            _ when live.Record is { Hibernates: true } => HibernationReport.NotReady,
            null => NotReady("NoPrimary", "The client Service selects no member"),
            { Server: null, Pod.IsReady: true, IsDown: false } => new(
                "Ready",
                null,
                "PrimaryUnreachable",
                "The operator cannot query the primary"
            ),
            { Server: not { IsPrimary: true } } => NotReady(
                "NoPrimary",
                "The client Service selects a member that is not serving as the primary"
            ),
            _ when routed != live.Primary || !live.HasPrimary => new(
                "Ready",
                null,
                "ManualPrimary",
                "The client Service selects another member than the recorded primary"
            ),
            { Server.AcceptsClients: true, Server.StandbyNames.Indexes.Count: 0 } => new(
                "Ready",
                true,
                "Serving",
                "The primary serves clients"
            ),
            { Server.AcceptsClients: true } when live.Members.Any(live.IsReplicating) => new(
                "Ready",
                true,
                "Serving",
                "The primary serves clients"
            ),
            _ => NotReady("NoReplica", "The primary completes no write until a standby is connected. If none can return, set size: 1"),
        };
    }

    private static IEnumerable<Condition> ReportRisks(PostgresDesired desired, PostgresLive live)
    {
        if (live.Record is { Hibernates: true })
        {
            if (HibernationRules.CountVolumes(live).ReportDataAtRisk() is { } risk)
            {
                yield return risk;
            }
        }
        else if (live.Members.FirstOrDefault(member => member.LosesClaim) is { } member)
        {
            yield return new(
                Condition.DataAtRisk,
                true,
                "ClaimDeleted",
                $"PVC {live.Names.GetClaim(member.Index)} is deleted or has lost its volume"
            );
        }

        if (HibernationRules.DefersChange(desired, live))
        {
            yield return new("Accepted", false, HibernationReport.DeferredChange.Rule, HibernationReport.DeferredChange.Reason);
        }

        if (live.Catalog?.Databases.FirstOrDefault(database => database.Collations.Any(collation => collation.IsOutdated)) is { } outdated)
        {
            var message =
                $"The indexes of database {outdated.Name} were built with another collation version. "
                + "Rebuild them as described in docs/postgres/change.md";
            yield return new("Consistent", false, "CollationChanged", message);
        }
        else if (live.Catalog?.PendingRestarts is [_, ..] names)
        {
            var message =
                $"After ALTER SYSTEM, the primary keeps its previous {string.Join(", ", names)} until it restarts. "
                + $"Run: gitops-operator restart {live.Cluster}";
            yield return new("Consistent", false, "RestartPending", message);
        }
    }

    private static MemberReport DescribeMember(PostgresLive live, MemberLive member)
    {
        var isHealthy = live.IsHealthy(member);
        var detail = member switch
        {
            _ when isHealthy => "healthy",
            { Server: null } => member.Error ?? "not running",
            _ => live.IsReplicating(member) ? "catching up" : "not replicating",
        };
        var maxConnections = member.Server?.Limits.FirstOrDefault(limit => limit.Name == "max_connections")?.Value;
        return new(
            live.GetName(member.Index),
            member == live.Primary ? "primary" : "replica",
            member.Server?.Version ?? "",
            isHealthy,
            detail
        )
        {
            IsResponsive = member.Server is not null,
            HasLostData = member is { HasNoData: true, Pod: not null },
            LastCrash = member.Pod?.LastCrash,
            AwaitsReadiness = isHealthy && member.Pod is { IsReady: false },
            Figures =
                member.Server is { ConnectionCount: var count } && maxConnections is not null
                    ? [new("connections", count, double.Parse(maxConnections, CultureInfo.InvariantCulture), $"{count}")]
                    : [],
        };
    }
}
