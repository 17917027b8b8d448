using GitOpsOperator.Domains.Etcd.Drifts;
using GitOpsOperator.Domains.Etcd.Faults;
using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Domains.Etcd.Live.Observing;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Domains.Etcd.Reporting;
using GitOpsOperator.Domains.Etcd.Spec.Pods;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Connecting;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Status;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Domains.Etcd;

/// <summary>Manages etcd clusters by combining the Kubernetes watches, the observer, the planner and the executor.</summary>
public sealed partial class EtcdDomain : ClusterDomain<EtcdDesired, EtcdLive, EtcdStep>
{
    private readonly EtcdEndpoints _endpoints;
    private readonly EtcdObserver _observer;
    private readonly EtcdRecordReader _recordReader;
    private readonly EtcdExecutor _executor;
    private readonly EtcdDrift _driftDetection;
    private readonly FaultChecks _faultChecks;
    private readonly NodeStates _nodes;
    private readonly EtcdDefaults _defaults = EtcdDefaults.Latest;

    public EtcdDomain(DomainServices services, EtcdManagement options)
        : this(
            services,
            new KubernetesView(
                services.Cache,
                secrets: options.Tls && services.SecretsDeniedReason is null,
                claims: EtcdNames.MayBeEtcdClaim,
                networkPolicies: options.NetworkPolicies
            ),
            new EtcdEndpoints(
                GetCallTimeout(services),
                services.Time,
                services.Connections is null ? null : services.Connections.ConnectAsync
            ),
            RecordWriters.GenerateName(),
            options.Image
        ) => _defaults = EtcdDefaults.Latest with { AssignsUserIds = options.AssignUserIds };

    internal EtcdDomain(DomainServices services, KubernetesView view, EtcdEndpoints endpoints)
        : this(services, view, endpoints, RecordWriters.GenerateName()) { }

    private EtcdDomain(DomainServices services, KubernetesView view, EtcdEndpoints endpoints, string writer, string? image = null)
        : this(
            services,
            view,
            endpoints,
            new EtcdObserver(
                view,
                new NodeStates(services.Kubernetes, canReadNodes: !services.Cache.IsNamespaced),
                new PodRefusals(services.Kubernetes, services.Time),
                new SecretReader(services.Kubernetes, role: "gitops-operator-etcd-tls"),
                endpoints,
                new()
                {
                    Grace = services.GracePeriod,
                    Settle = services.SettleTime,
                    Writer = writer,
                },
                services.Time
            ),
            new EtcdExecutor(
                services.Kubernetes,
                view,
                endpoints,
                new()
                {
                    Freshness = EtcdExecutorOptions.GetFreshness(GetCallTimeout(services)),
                    Leadership = services.Leadership,
                    Writer = writer,
                    Image = image,
                },
                services.Time
            )
        ) { }

    internal EtcdDomain(DomainServices services, KubernetesView view, EtcdEndpoints endpoints, EtcdObserver observer, EtcdExecutor executor)
        : base(services, view)
    {
        _endpoints = endpoints;
        _observer = observer;
        _recordReader = new(view, services.Owner);
        _executor = executor;
        _driftDetection = new(view, DriftDetector);
        _faultChecks = new(services.Time);
        _nodes = new(services.Kubernetes, canReadNodes: !services.Cache.IsNamespaced);
    }

    public override string Domain => "etcd";

    /// <summary>The record has no such label.</summary>
    protected override bool IsOwnApplication(string? label) => label is null or EtcdLabels.Application or EtcdLabels.ToolApplication;

    public override ImmutableArray<Func<CancellationToken, Task>> BackgroundTasks => [ProtectFromPruningAsync];

    private Task ProtectFromPruningAsync(CancellationToken cancellationToken) =>
        new PruneProtector(
            new(Services.Kubernetes, View, Services.Leadership, Services.Time),
            View,
            Services.Owner,
            Services.ChangeControl,
            Services.Time,
            Services.Loggers.CreateLogger<PruneProtector>()
        ).RunAsync(Services.Leadership, cancellationToken);

    public override bool DiffersFromAcceptedSpec(ClusterManifest manifest) =>
        _recordReader.FindRecord(manifest.Key) is { Accepted: not null } record && !record.IsAlreadyApplied((EtcdClusterManifest)manifest);

    protected override string Explain(EtcdDesired desired, EtcdLive live, Predicate<string> omitsWarning) =>
        EtcdExplanation.Write(desired, live, DescribeUnresponsiveMembers(live));

    protected override EtcdLive AssumeStable(EtcdLive live) => live with { IsSettled = true };

    public override ValueTask DisposeAsync()
    {
        _endpoints.Dispose();
        return base.DisposeAsync();
    }

    /// <summary>
    /// Renews the cluster's certificates according to the manifest that the operator last accepted. This method treats the cluster as
    /// suspended, so the operator changes only the certificates.
    /// </summary>
    public override async Task<ImmutableArray<CertificateReport>> RenewCertificatesAsync(
        ClusterKey cluster,
        CancellationToken cancellationToken
    )
    {
        var acceptedState = LoadAcceptedDesired(cluster, new ManifestRevision(Repository: "", Commit: ""));
        if (acceptedState?.Spec.Tls is null)
        {
            return [];
        }

        var suspendedSpec = acceptedState.Spec with { Suspend = true };
        var desired = acceptedState with { Source = acceptedState.Source with { Spec = suspendedSpec } };
        while (true)
        {
            var observedAt = Services.Time.GetTimestamp();
            var live = await ObserveAsync(desired, cancellationToken);
            var decision = CreatePlanner(desired, live).Next(live).Decision;
            var hasMadeProgress = await TryRenewCertificateAsync(desired, live, observedAt, decision, cancellationToken);
            if (!hasMadeProgress)
            {
                ResetCluster(cluster);
                return EtcdReport.Create(desired, live, decision, note: null).Certificates;
            }
        }
    }

    /// <returns>False if the decision renews no certificate, or if the renewal is not permitted or not possible yet.</returns>
    private async Task<bool> TryRenewCertificateAsync(
        EtcdDesired desired,
        EtcdLive live,
        long observedAt,
        Decision<EtcdStep> decision,
        CancellationToken cancellationToken
    )
    {
        if (decision is not Decision<EtcdStep>.Act { Step: EtcdStep.IssueCertificate renewal })
        {
            return false;
        }

        var denial = Services.ChangeControl.ReserveSlotOrDeny(new(desired.Cluster, Disruptive: false, Urgent: false));
        if (denial is not null)
        {
            return false;
        }

        var outcome = await ExecuteAsync(desired, live, observedAt, renewal, cancellationToken);
        return outcome is not StepOutcome.NotYet;
    }

    protected override Planner<EtcdLive, EtcdStep> CreatePlanner(EtcdDesired desired, EtcdLive observed) =>
        EtcdPlanner.Create(desired, RenderCache.For(desired).Hashes);

    protected override async Task<StepOutcome> ExecuteAsync(
        EtcdDesired desired,
        EtcdLive live,
        long observedAt,
        EtcdStep step,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await _executor.ExecuteAsync(desired, live, observedAt, step, cancellationToken);
        }
        catch (EtcdCallException exception) when (step is EtcdStep.Defragment { Index: var index })
        {
            _observer.RecordDefragmentationError(live, index, exception.Detail);
            return new StepOutcome.NotYet(exception.Message);
        }
    }

    protected override IEnumerable<string> ListUnresponsiveMembers(EtcdLive live) =>
        live
            .Members.Where(member => MemberHealth.IsUnresponsive(member) && member.Pod is { Phase: PodPhase.Running })
            .Select(member => new EtcdNames(live.Cluster).GetMemberName(member.Index));

    protected override TimeSpan? GetNextTimeout(EtcdLive live) => live.SettlesIn;

    protected override bool NeedsPolling(EtcdLive live) => live.IsHalfFull;

    protected override ClusterReport Report(EtcdDesired desired, EtcdLive live, Decision<EtcdStep> decision, string? note) =>
        EtcdReport.Create(desired, live, decision, note);

    protected override Task ExportStatusAsync(
        EtcdDesired desired,
        EtcdLive? live,
        ClusterReport report,
        CancellationToken cancellationToken
    ) =>
        ConnectionSecrets.UpdateAsync(
            new(
                desired.Cluster,
                desired.Repository,
                new EtcdNames(desired.Cluster).ConnectionSecret,
                IsDeleted: live is { Record.Deleted.IsRecreated: false }
            ),
            oldEntries => Task.FromResult(ListConnectionDetails(live, oldEntries)),
            cancellationToken
        );

    /// <summary>Returns the content of the connection Secret, or null if the cluster does not exist. Its keys are public names.</summary>
    private static Dictionary<string, string>? ListConnectionDetails(EtcdLive? live, Dictionary<string, string> oldEntries)
    {
        if (live is not { Record: { Accepted.Spec: var spec, Deleted: null or { IsRecreated: true } } })
        {
            return null;
        }

        var names = new EtcdNames(live.Cluster);

        // While the members accept both, an application may support only the protocol that it has used so far.
        var usedTls = oldEntries.GetValueOrDefault("certificateSecret") is { Length: > 0 };
        var prefersTls = spec.Tls?.Clients == TlsMode.Required || (spec.Tls?.Clients == TlsMode.Allowed && usedTls);
        var usesTls = prefersTls && live.Members.All(member => member.Pod is null or { ServesTls: true });
        var address = $"{names.ClientService}.{live.Cluster.Namespace}.svc:{EtcdNames.ClientPort}";
        return new()
        {
            ["endpoints"] = $"{(usesTls ? "https" : "http")}://{address}",
            ["certificateSecret"] = usesTls ? names.ClientCertificate : "",
            ["plainEndpoints"] = $"http://{address}",
            ["tlsEndpoints"] = $"https://{address}",
            ["tlsCertificateSecret"] = names.ClientCertificate,
        };
    }

    protected override ImmutableArray<DriftEntry> ExplainDrift(EtcdDesired desired, ImmutableArray<DriftEntry> entries) =>
        EtcdReport.ExplainDrift(desired, entries);

    protected override object GetDecisionFacts(EtcdDesired desired, EtcdLive live, Decision<EtcdStep> decision) =>
        new EtcdFacts(desired, live);

    protected override void ResetCluster(ClusterKey cluster)
    {
        _observer.Forget(cluster);
        _driftDetection.Forget(cluster);
    }

    private static TimeSpan GetCallTimeout(DomainServices services) =>
        services.Connections is null ? EtcdEndpoints.DefaultDeadline : PodConnections.Deadline;
}
