using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Planning;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Certificates;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Domains.Valkey;

internal static class ValkeyReport
{
    public static ClusterReport Create(ValkeyDesired desired, ValkeyLive live, Decision<ValkeyStep> decision, string? note)
    {
        var phase = DecisionReport.GetPhase(decision, desired.Manifest.IsSuspended);
        var step = DecisionReport.DescribeCurrentStep(decision, chosen => chosen.Describe(live).Sentence, note);
        var isDeleted = desired.Deletes(live.Record);
        var ready = CheckReadiness(live);

        // Another blocker, such as a rejected write, must not hide the approval that ends an outage.
        if (live.Record is not null && FailoverRules.Decide(new(desired, live))?.Blocker is { } failover)
        {
            ready = ready with { Message = $"{ready.Message}. Failover: {failover.Reason}. {failover.Remediation}" };
        }

        var primary = live.HasPrimary ? $"primary {live.Names.GetMember(live.Primary.Index)}" : "no primary";
        var size = Math.Max(desired.Spec.Size, live.Members.Count());
        var uid = live.Record?.Uid ?? live.LastUid ?? desired.Source.RecordedStatus?.Uid;
        return new()
        {
            Cluster = desired.Cluster,
            Uid = uid,
            Revision = desired.Commit,
            Path = desired.Manifest.Entry.Path,
            Desired = isDeleted ? "deleted" : $"{Plural.Format(desired.Spec.Size, "member")} of {desired.Spec.Version}",
            Spec = desired.Manifest.WrittenSpec,
            Phase = phase,
            Summary =
                isDeleted && phase == ClusterPhase.Converged
                    ? "deleted"
                    : $"{live.Members.Count(member => DescribeMember(live, member).Healthy)}/{size} healthy, {primary}",
            CurrentStep = step,
            Blocker = decision.Blocker,
            Certificates = ListCertificates(live),
            Members =
            [
                .. live.Members.Where(member => !isDeleted || member.Pod is not null).Select(member => DescribeMember(live, member)),
            ],
            Conditions =
            [
                ready,
                new("Progressing", phase == ClusterPhase.Progressing, $"{phase}", step ?? "No changes are in progress"),
                .. Condition.ReportOutage(
                    ready,
                    shouldServe: (!isDeleted || live.Objects.ContainsKey(ObjectId.ForMember(live.Primary.Index)))
                        && (uid is not null || live.Routed is not null)
                        && live.Record?.Operation is not Operation.Bootstrap
                ),
                .. ReportSharedNode(live),
                .. ReportSkippedCommands(live),
                .. ReportPreviousCertificate(live),
                .. from member in live.Members.Where(member => !isDeleted && member.Claim is { IsTerminating: true }).Take(1)
                select new Condition(
                    Condition.DataAtRisk,
                    true,
                    "ClaimDeleted",
                    $"PVC {live.Names.GetClaim(member.Index)} is deleted when its pod ends"
                ),
            ],
        };
    }

    public static ImmutableArray<CertificateReport> ListCertificates(ValkeyLive live)
    {
        if (live is not { Record.Spec.Tls: { } tls, Certificate.Stored: { } stored })
        {
            return [];
        }

        // Another issuer has its own schedule, so its renewal counts as late only in the last tenth of the lifetime.
        var renewsAt = tls.MemberSecret is null
            ? CertificateAuthority.ComputeRenewalTime(stored.NotBefore, stored.NotAfter)
            : stored.NotAfter - ((stored.NotAfter - stored.NotBefore) / 10);
        return [new(live.Names.Certificate, stored.NotAfter, renewsAt)];
    }

    private static IEnumerable<Condition> ReportPreviousCertificate(ValkeyLive live) =>
        live
            .Members.Where(member => member is { HasTls: true, Server.CertificateSerial: not null } && live.Certificate?.Stored is not null)
            .Where(member => member.Server!.CertificateSerial!.TrimStart('0') != live.Certificate!.Stored!.Serial.TrimStart('0'))
            .Take(1)
            .Select(member => new Condition(
                "CertificateLoaded",
                false,
                "PreviousCertificate",
                $"{live.Names.GetMember(member.Index)} still serves its previous certificate. If this lasts five minutes, check its log"
            ));

    private static IEnumerable<Condition> ReportSkippedCommands(ValkeyLive live) =>
        from member in live.Members.Where(member => member.Server is { HasSkippedCommands: true }).Take(1)
        select new Condition(
            "Consistent",
            false,
            "SkippedCommands",
            $"{live.Names.GetMember(member.Index)} could not run some commands, so it may lack writes and is promoted only with an "
                + "approval. Check its log. To copy the primary's data again, run gitops-operator restart"
        );

    /// <summary>Kubernetes does not move a pod back after a drain.</summary>
    private static IEnumerable<Condition> ReportSharedNode(ValkeyLive live) =>
        live
            .Members.GroupBy(member => member.Pod?.Node)
            .Where(node => live.Record!.Size >= 3 && node.Key is not null && node.Count() > 1)
            .Where(node => node.Contains(live.Primary) || live.Replicas.All(node.Contains))
            .Take(1)
            .Select(node => new Condition(
                "Spread",
                false,
                "SharedNode",
                $"If node {node.Key} fails, writes stop until you intervene, because it holds {node.Count()} members. "
                    + "When another node has room, delete the pod of a replica on that node, and its PVC if the volume is local"
            ));

    private static Condition CheckReadiness(ValkeyLive live) =>
        live switch
        {
            { Record: null, Obstacle: null, Routed: null } => new("Ready", false, "NoPrimary", "The client Service selects no member"),
            { Record: null, Routed: { } routed } when !MayServe(live.Slots[routed]) => new(
                "Ready",
                false,
                "NoPrimary",
                "The client Service selects a member that is not ready or rejects writes"
            ),
            { Record: null } => new("Ready", null, "NoRecord", "The primary is unknown"),
            { Primary.Reply: { AffectsAllClients: true } reply } when live.Routed == live.Primary.Index => new(
                "Ready",
                false,
                "ErrorReply",
                $"The primary is running, but {reply}"
            ),
            { Primary: { Server: null, Pod.IsReady: true } }
                when !live.Record.IsFenced || live.Replicas.Any(member => member.Pod is { IsReady: true }) => new(
                "Ready",
                null,
                "PrimaryUnreachable",
                "The operator cannot query the primary"
            ),
            _ when Disputes.FindManualPrimary(live) is { } manual && MayServe(manual) => new(
                "Ready",
                null,
                "ManualPrimary",
                "The client Service selects another member than the recorded primary"
            ),
            _ when (live.IsSettled && live.Replicas.Any(live.FollowsOrphan)) || (live.HasPrimary && Disputes.IsDisputed(live)) => new(
                "Ready",
                live.Routed is { } routed && MayServe(live.Slots[routed]) ? null : false,
                "DisputedPrimary",
                "A second primary may have served, so clients may see outdated data until you approve one"
            ),
            { HasPrimary: false } => new("Ready", false, "NoPrimary", "The recorded primary is not serving"),
            { Primary.Server.HasExpiredCertificate: true } => new(
                "Ready",
                false,
                "CertificateExpired",
                "Neither clients nor replicas can connect with TLS, because the primary's certificate has expired"
            ),
            { Primary.Server: { HasDiskError: false } primary } when primary.LacksReplica ?? live.IsPrimaryAlone => new(
                "Ready",
                false,
                "NoReplica",
                "The primary rejects writes, and after a restart also reads, until a replica is connected. "
                    + "If none can return, set size: 1, which deletes the PVCs of the removed members"
            ),
            _ when live.Routed != live.Primary.Index || live.Primary.Pod is not { IsReady: true, IsTerminating: false } => new(
                "Ready",
                false,
                "NotRouted",
                "The client Service does not lead to the primary"
            ),
            { Primary.Server.HasDiskError: true } => new(
                "Ready",
                false,
                "DiskError",
                "The primary rejects writes, because it cannot write to its volume"
            ),

            { Primary.Server.IsFull: true } => new(
                "Ready",
                false,
                "MemoryFull",
                "The primary rejects new data, because it has reached maxmemory"
            ),
            _ when live.Drifts.Any(fact => AffectsRoute(live, fact)) => new(
                "Ready",
                null,
                "ServiceChanged",
                "The selector or the ports of the client Service differ from Git, so clients may not reach the primary"
            ),
            _ => new("Ready", true, "Serving", "The primary serves clients"),
        };

    private static bool AffectsRoute(ValkeyLive live, DriftFact fact) =>
        fact.IsDrift
        && fact.Target == $"Service/{live.Names.ClientService}"
        && (
            fact.Path.StartsWith("spec.selector", StringComparison.Ordinal)
            || (fact.Git is not null && fact.Path.StartsWith("spec.ports", StringComparison.Ordinal))
        );

    private static bool MayServe(MemberLive member) =>
        member is { Pod.IsReady: true, Server: null or { IsPrimary: true, HasDiskError: false, LacksReplica: not true, IsFull: false } };

    private static MemberReport DescribeMember(ValkeyLive live, MemberLive member)
    {
        var isHealthy = live.IsHealthy(member) && member.Server is { HasRewriteError: false };
        var detail = member.Server switch
        {
            null => member.Error ?? "not running",
            { HasDiskError: true } => "cannot write to its volume",
            { HasRewriteError: true } => "cannot rewrite its append-only file",
            { HasSkippedCommands: true } when isHealthy => "could not run some commands",
            { IsLoading: true } => "loading its data",
            { Follows: ServerState.ImportedServer } => "copying the imported server",
            { Follows: var follows } when follows == member.Index => "detached",
            _ when isHealthy => "healthy",
            _ => member.Pod?.SidecarError ?? "not synchronized or not ready",
        };
        return new(
            live.Names.GetMember(member.Index),
            member == live.Primary ? "primary" : "replica",
            $"{member.Server?.Version}",
            isHealthy,
            detail
        )
        {
            IsResponsive = member.Server is not null || member.Reply is not null,
            Figures = member.Server is { } server ? ListFigures(server) : [],
        };
    }

    private static ImmutableArray<Figure> ListFigures(ServerState server)
    {
        var limit = server.Settings?.GetMaxMemory();
        return
        [
            new("memory", server.UsedMemory, limit == long.MaxValue ? null : limit, ByteSize.Format(server.UsedMemory)),
            new("keys", server.Keys, null, $"{server.Keys}"),
        ];
    }
}
