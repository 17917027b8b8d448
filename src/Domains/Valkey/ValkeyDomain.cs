using System.Collections.Concurrent;
using GitOpsOperator.Domains.Valkey.Backups;
using GitOpsOperator.Domains.Valkey.Live.Access;
using GitOpsOperator.Domains.Valkey.Live.Observing;
using GitOpsOperator.Domains.Valkey.Planning;
using GitOpsOperator.Domains.Valkey.Rendering;
using GitOpsOperator.Domains.Valkey.Reporting;
using GitOpsOperator.Domains.Valkey.Steps.Execution;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Backups.Steps;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Objects.Drifts;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Status;

namespace GitOpsOperator.Domains.Valkey;

/// <summary>Connects the observer, the planner and the executor to the engine.</summary>
internal sealed class ValkeyDomain
    : ClusterDomain<ValkeyDesired, ValkeyLive, ValkeyStep>,
        ITimedObserver<ValkeyDesired, ValkeyLive>,
        ICertificateRenewer<ValkeyDesired, ValkeyLive, ValkeyStep>,
        IRecordedDomain<ValkeyDesired, ValkeyLive, ValkeyStep>
{
    private const int MaxPlanObservations = 3;

    private readonly ValkeyObserver _observer;
    private readonly ValkeyOptions _options;
    private readonly BackupRunner _backups;
    private readonly ConcurrentDictionary<ClusterKey, StepHistory> _histories = new();
    private readonly ConcurrentDictionary<ClusterKey, RoleMemory> _roles = new();

    public ValkeyDomain(DomainServices services, ValkeyOptions options)
        : base(
            ValkeyNames.Application,
            services with
            {
                Timing = services.Timing.ForFailovers(),
            },
            new(
                services.Cache,
                secrets: true,
                claims: claim => claim.Name.StartsWith("data-valkey-", StringComparison.Ordinal) || ValkeyNames.IsBackupClaim(claim.Name),
                networkPolicies: true
            )
        )
    {
        OtherApplications = [ValkeyNames.BackupApplication];
        (_observer, _options, _backups) = (new(Services, View), options, new(Services, View, options));
    }

    protected override bool DiffersFromAcceptedSpec(ClusterManifest manifest) =>
        _observer.ReadObjects(manifest.Key).Record is { } record
        && ((ValkeyManifest)manifest).Spec is var spec
        && record.Spec != spec
        && !record.LacksOnlyNewDefaults(spec);

    public async Task<ValkeyLive?> ObserveCertificatesAsync(ValkeyDesired accepted, CancellationToken cancellationToken)
    {
        var live = _observer.ReadObjects(accepted.Cluster);
        var certificates = new ServerCertificateObserver(new(Services, View, live.Names), ValkeyBlockers.Certificate)
        {
            ConnectionSecrets = [live.Names.ConnectionSecret],
        };
        return accepted.Spec.Tls is { } tls ? live with { Certificate = await certificates.ObserveAsync(tls, cancellationToken) } : null;
    }

    public ImmutableArray<CertificateReport> ListCertificates(ValkeyDesired accepted, ValkeyLive live) =>
        ValkeyReport.ListCertificates(live);

    public ValkeyStep? DecideRenewal(ValkeyDesired accepted, ValkeyLive live) =>
        live is { Obstacle: null, Certificate.IsOutdated: true } ? new ApplyObject(new(ObjectType.Certificate)) : null;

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
        return live with { Backup = _backups.Observe(live) };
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

        var changesClass =
            live.Record is { Spec: var accepted } && accepted.Storage.FindClassName() != desired.Spec.Storage.FindClassName();
        live = live with
        {
            DefaultStorageClass = changesClass ? await DefaultStorageClass.FindAsync(Services.Kubernetes, cancellationToken) : null,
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

    public async Task<ValkeyLive> ObserveForPlanAsync(ValkeyDesired desired, ValkeyLive? lastObserved, CancellationToken cancellationToken)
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

    public ValkeyLive AssumeStable(ValkeyLive live) =>
        ValkeyTimers.EstimateTimedFacts(live, Services.Time.GetUtcNow().UtcDateTime - Services.GracePeriod);

    protected override Planner<ValkeyLive, ValkeyStep> CreatePlanner(ValkeyDesired desired, ValkeyLive observed) =>
        BackupRules.CreatePlanner(desired, View);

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
        if (step is Common(BackupStep backup))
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

    protected override PlanForecast Plan(ValkeyDesired desired, ValkeyLive live) => ValkeyForecast.ComputePlan(desired, live);

    protected override Task<PlanForecast?> PlanRevertAsync(
        ValkeyDesired desired,
        ValkeyLive observed,
        ValkeyLive end,
        CancellationToken cancellationToken
    ) => Task.FromResult(ValkeyForecast.ComputeRevert(desired, observed, end));

    protected override ClusterReport Report(ValkeyDesired desired, ValkeyLive live, Decision<ValkeyStep> decision, string? note)
    {
        var report = decision is Decision<ValkeyStep>.Act(Common(BackupStep))
            ? ValkeyReport.Create(desired, live, BackupRules.DecideWithoutBackupStep(desired, live, View), note: null)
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

    public object GetDecisionFacts(ValkeyDesired desired, ValkeyLive live, Decision<ValkeyStep> decision) =>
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
