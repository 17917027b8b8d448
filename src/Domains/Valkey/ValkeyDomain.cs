using System.Collections.Concurrent;
using GitOpsOperator.Domains.Valkey.Backups;
using GitOpsOperator.Domains.Valkey.Live.Access;
using GitOpsOperator.Domains.Valkey.Live.Observing;
using GitOpsOperator.Domains.Valkey.Planning;
using GitOpsOperator.Domains.Valkey.Rendering;
using GitOpsOperator.Domains.Valkey.Reporting;
using GitOpsOperator.Domains.Valkey.Steps.Backups;
using GitOpsOperator.Domains.Valkey.Steps.Execution;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Objects.Drifts;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Status;

namespace GitOpsOperator.Domains.Valkey;

/// <summary>Connects the observer, the planner and the executor to the engine.</summary>
internal sealed class ValkeyDomain : ClusterDomain<ValkeyDesired, ValkeyLive, ValkeyStep>
{
    private const int MaxPlanObservations = 3;

    /// <summary>The loop ignores pod events while it backs off after an error, so a longer delay would postpone a failover.</summary>
    private static readonly Backoff FailureBackoff = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(4));

    /// <summary>A slow admission webhook must not postpone a failover either.</summary>
    private static readonly TimeSpan DryRunWait = TimeSpan.FromSeconds(1);

    /// <summary>Clients cannot write between the exit of a primary and the pass that replaces it.</summary>
    private static readonly TimeSpan EventDelay = TimeSpan.FromMilliseconds(10);

    private readonly ValkeyObserver _observer;
    private readonly ValkeyOptions _options;
    private readonly BackupRunner _backups;
    private readonly ConcurrentDictionary<ClusterKey, StepHistory> _histories = new();
    private readonly ConcurrentDictionary<ClusterKey, RoleMemory> _roles = new();

    public ValkeyDomain(DomainServices services, ValkeyOptions options)
        : base(
            services with
            {
                Timing = services.Timing with { Failure = FailureBackoff, CheckWait = DryRunWait, MinInterval = EventDelay },
            },
            new(
                services.Cache,
                secrets: true,
                claims: claim => claim.Name.StartsWith("data-valkey-", StringComparison.Ordinal) || ValkeyNames.IsBackupClaim(claim.Name),
                networkPolicies: true
            )
        ) => (_observer, _options, _backups) = (new(Services, View), options, new(Services, View, options));

    public override string Domain => ValkeyNames.Application;

    protected override bool IsOwnApplication(string? label) => label is ValkeyNames.Application or ValkeyNames.BackupApplication;

    public override bool DiffersFromAcceptedSpec(ClusterManifest manifest) =>
        _observer.ReadObjects(manifest.Key).Record is { } record
        && ((ValkeyManifest)manifest).Spec is var spec
        && record.Spec != spec
        && !record.LacksOnlyNewDefaults(spec);

    public override async Task<ImmutableArray<CertificateReport>> RenewCertificatesAsync(
        ClusterKey cluster,
        CancellationToken cancellationToken
    )
    {
        var manifestRevision = new ManifestRevision(KnownOrigins.GetValueOrDefault(cluster)?.Repository ?? "", Commit: "");
        if (LoadAcceptedDesired(cluster, manifestRevision) is not { Spec.Tls: { } tls } accepted)
        {
            return [];
        }

        var live = _observer.ReadObjects(cluster);
        var certificates = new MemberCertificates(new(Services, View, live.Names), live.Names, Services.Time.GetUtcNow());
        live = live with { Certificate = await certificates.ObserveAsync(tls, cancellationToken) };
        if (live is not { Obstacle: null, Certificate.IsOutdated: true })
        {
            return ValkeyReport.ListCertificates(live);
        }

        var denial = Services.ChangeControl.ReserveSlotOrDeny(new(cluster, Disruptive: false, Urgent: false));
        if (denial is null)
        {
            await new StepExecution(Services, View, accepted, live).RunAsync(
                new ApplyObject(new(ObjectType.Certificate)),
                cancellationToken
            );
            live = live with { Certificate = await certificates.ObserveAsync(tls, cancellationToken) };
        }

        return ValkeyReport.ListCertificates(live);
    }

    protected override ValkeyDesired BuildDesired(
        ClusterManifest manifest,
        ManifestRevision manifestRevision,
        ValkeyDesired? previousDesired
    ) =>
        new((ValkeyManifest)manifest, manifestRevision, Services.Owner)
        {
            OperatorNamespace = Services.Namespace,
            AssignsUserIds = _options.AssignUserIds,
            OperatorImage = _options.Image,
        };

    protected override Task<ValkeyDesired> CompleteDesiredAsync(ValkeyDesired desired, CancellationToken cancellationToken)
    {
        var record = _observer.ReadObjects(desired.Cluster).Record;
        return _backups.AddRestoreImageAsync(desired.KeepRecordedDefaults(record), record, cancellationToken);
    }

    protected override ValkeyDesired? LoadAcceptedDesired(ClusterKey cluster, ManifestRevision manifestRevision)
    {
        if (_observer.ReadObjects(cluster).Record is not { IsDeleted: false } record)
        {
            return null;
        }

        var emptyMap = ImmutableSortedDictionary<string, string>.Empty;
        var manifest = new ValkeyManifest(cluster, new(record.Path, 1, 1), BlobId: "", emptyMap, emptyMap, record.Spec)
        {
            Policy = manifestRevision.Policy,
            Suspend = record.IsSuspended,
        };
        return BuildDesired(manifest, manifestRevision with { Commit = record.Commit }, previousDesired: null) with { IsFromRecord = true };
    }

    protected override async Task<ValkeyLive> ObserveAsync(ValkeyDesired desired, CancellationToken cancellationToken)
    {
        var live = BackupRunner.RejectIfRestoreImageIsMissing(
            desired,
            await ObserveWithDriftAsync(desired, isForLoop: true, cancellationToken)
        );
        var changesClass = live.Record is { } record && record.Spec.Storage.FindClassName() != desired.Spec.Storage.FindClassName();
        var defaultClass = changesClass ? await DefaultStorageClass.FindAsync(Services.Kubernetes, cancellationToken) : null;
        return live with { Backup = _backups.Observe(live), DefaultStorageClass = defaultClass };
    }

    private async Task<ValkeyLive> ObserveWithDriftAsync(ValkeyDesired desired, bool isForLoop, CancellationToken cancellationToken)
    {
        var live = GetStepHistory(desired.Cluster)
            .ApplyTo(await _observer.ObserveAsync(desired, isForLoop, cancellationToken), Services.Time);
        if (live.Obstacle is not null || desired.RequestsDeletion(live.Record))
        {
            return live with
            {
                Drifts = [DriftFact.CreateNotChecked(DriftFact.AllTargets, "", live.Obstacle?.Reason ?? "the cluster is deleted")],
            };
        }

        live = live with
        {
            PodCheck = await new ManifestPrerequisites(Services, View).FindMissingPrerequisiteAsync(desired, live, cancellationToken),
        };
        if (live.Record is not { } record)
        {
            return live with { Drifts = [DriftFact.CreateNotChecked(DriftFact.AllTargets, "", "the cluster has no record")] };
        }

        ImmutableArray<DriftFact> drifts =
        [
            .. await DriftDetector.DetectAsync(ListExpectedObjects(desired, live), cancellationToken),
            .. new ValkeyStateDrift(desired, live, record, _roles.GetOrAdd(live.Cluster, _ => new())).Detect(),
        ];
        return await new SecretsObserver(Services, View).AddPasswordAndCertificateStateAsync(
            live with
            {
                Drifts = drifts,
            },
            record.Spec,
            cancellationToken
        );
    }

    protected override async Task<ValkeyLive> ObserveForPlanAsync(
        ValkeyDesired desired,
        ValkeyLive? lastObserved,
        CancellationToken cancellationToken
    )
    {
        var live = await ObserveWithDriftAsync(desired, isForLoop: false, cancellationToken);

        for (var attempt = 1; attempt < MaxPlanObservations && MayOverlapHandover(live); attempt++)
        {
            live = await ObserveWithDriftAsync(desired, isForLoop: false, cancellationToken);
        }

        return lastObserved is null ? AssumeStable(live) : live;
    }

    /// <summary>A handover between the reading of the record and the queries would look like a failure of the primary.</summary>
    private bool MayOverlapHandover(ValkeyLive live) =>
        live.Record?.Operation is Operation.Switchover or Operation.Promotion
        || live.RecordVersion != _observer.ReadObjects(live.Cluster).RecordVersion;

    protected override ValkeyLive AssumeStable(ValkeyLive live) =>
        ValkeyTimers.EstimateTimedFacts(live, Services.Time.GetUtcNow().UtcDateTime - Services.GracePeriod);

    protected override Planner<ValkeyLive, ValkeyStep> CreatePlanner(ValkeyDesired desired, ValkeyLive observed) =>
        ValkeyPlanner.Create(
            desired,
            live => Plan(desired, live),
            (live, decision) => BackupRules.Decide(desired, live, decision),
            View
        ) with
        {
            ListBackupWrites = live => BackupRules.ListWrites(desired, live),
        };

    protected override ValkeyLive WithRestrictions(ValkeyDesired desired, ValkeyLive live) =>
        live.Policy is null ? live : live with { Violations = ValkeyPlanner.CheckPolicy(desired, live) };

    protected override async Task<StepOutcome> ExecuteAsync(
        ValkeyDesired desired,
        ValkeyLive live,
        long observedAt,
        ValkeyStep step,
        CancellationToken cancellationToken
    )
    {
        if (step is BackupStep backup)
        {
            return await _backups.RunAsync(desired, live, backup, cancellationToken);
        }

        if (step is WriteRecord write && write.EndsRollout(live))
        {
            Services.ChangeControl.ReleaseSlot(live.Cluster);
        }

        var execution = new StepExecution(Services, View, desired, live);
        try
        {
            return await execution.RunAsync(step, cancellationToken);
        }
        finally
        {
            _histories[live.Cluster] = GetStepHistory(live.Cluster).WithStepResult(live, step, execution.Failure, Services.Time);
        }
    }

    /// <summary>
    /// The recovery of an unready replica causes no event, but may permit a failover. Neither does the deletion of another owner's Service,
    /// or the return of an unreachable source.
    /// </summary>
    protected override bool NeedsPolling(ValkeyLive live)
    {
        var mayFailOver = live is { HasPrimary: false, Record.Operation: not Operation.Bootstrap };
        var awaitsSource = live is { Source.Error: not null, SourceFix: null };
        return live.Record is { IsDeleted: false, IsSuspended: false } && (mayFailOver || awaitsSource || live.IsAdditionalNameTaken);
    }

    protected override TimeSpan? GetNextTimeout(ValkeyLive live)
    {
        if (live is { HasPrimary: true, IsSettled: true, IsAdditionalNameTaken: false })
        {
            return null;
        }

        // The replicas count whole seconds, so only frequent queries show when a failover becomes due.
        var timesLeft = live.Replicas.Select(member => live.FailoverSilence.TotalSeconds - member.Server?.Silence.TotalSeconds);
        var isFailoverNear = !live.HasPrimary && timesLeft.Any(seconds => seconds is > 0 and <= 2);
        return TimeSpan.FromMilliseconds(isFailoverNear ? 100 : 1000);
    }

    protected override PlanForecast Plan(ValkeyDesired desired, ValkeyLive live) => ValkeyForecast.ComputePlan(desired, live);

    protected override Task<PlanForecast?> PlanRevertAsync(
        ValkeyDesired desired,
        ValkeyLive observed,
        ValkeyLive end,
        CancellationToken cancellationToken
    ) => Task.FromResult(ValkeyForecast.ComputeRevert(desired, observed, end));

    protected override ClusterReport Report(ValkeyDesired desired, ValkeyLive live, Decision<ValkeyStep> decision, string? note)
    {
        var report = decision is Decision<ValkeyStep>.Act(BackupStep)
            ? ValkeyReport.Create(desired, live, CreatePlanner(desired, live).Next(live with { Backup = null }).Decision, note: null)
            : ValkeyReport.Create(desired, live, decision, note);
        return BackupRules.AddBackupStatus(report, desired, live);
    }

    protected override Task ExportStatusAsync(
        ValkeyDesired desired,
        ValkeyLive? live,
        ClusterReport report,
        CancellationToken cancellationToken
    )
    {
        var names = new ValkeyNames(desired.Cluster);
        var isDeleted = live is { Obstacle: null, Record.IsDeleted: true };
        var passwordSecret = (live?.Record?.Spec ?? desired.Spec).PasswordSecret;
        return ConnectionSecrets.UpdateAsync(
            new(desired.Cluster, desired.ManifestRevision.Repository, names.ConnectionSecret, isDeleted, passwordSecret),
            oldEntries => ConnectionDetails.ReadAsync(live, oldEntries, new(Services, View, names), cancellationToken),
            cancellationToken
        );
    }

    protected override ExpectedObjects ListExpectedObjects(ValkeyDesired desired, ValkeyLive live) =>
        live is { Obstacle: null, Record: { } record } && !desired.RequestsDeletion(record)
            ? new ValkeyExpectedObjects(desired, live, record).List()
            : new(live.Cluster, []);

    protected override ImmutableArray<DriftEntry> ExplainDrift(ValkeyDesired desired, ImmutableArray<DriftEntry> entries)
    {
        var pauseReason = desired.Manifest.IsSuspended ? "no action while spec.suspend is true" : null;
        return
        [
            .. from entry in entries
            let mode = ValkeyStateDrift.IsAlwaysCorrected(entry.Fact) ? DriftMode.Correct : desired.Mode
            select ClusterReport.ExplainDrift([entry], mode, pauseReason)[0],
        ];
    }

    protected override IEnumerable<string> ListUnresponsiveMembers(ValkeyLive live) =>
        from member in live.Members
        where member is { Pod.IsRunning: true, Server: null }
        select live.Names.GetMember(member.Index);

    protected override object GetDecisionFacts(ValkeyDesired desired, ValkeyLive live, Decision<ValkeyStep> decision) =>
        new
        {
            live.Record?.Primary,
            Operation = $"{live.Record?.Operation}",
            live.Routed,
            Members = live.Members.Select(member => $"{member}"),
        };

    protected override void ResetCluster(ClusterKey cluster)
    {
        _observer.Forget(cluster);
        _backups.Forget(cluster);
        _roles.TryRemove(cluster, out _);
        _histories.TryRemove(cluster, out _);
    }

    private StepHistory GetStepHistory(ClusterKey cluster) => _histories.GetValueOrDefault(cluster) ?? new(Spec: null);
}
