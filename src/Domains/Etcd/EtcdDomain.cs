using System.Collections.Immutable;
using System.Security.Cryptography;
using GitOpsOperator.Domains.Etcd.Faults;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Reporting;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Connecting;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Reconcile.Steps;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Etcd;

/// <summary>etcd clusters: what watches, observes, decides on and changes them, put together.</summary>
public sealed class EtcdDomain : ClusterDomain<EtcdDesired, EtcdLive, EtcdStep>
{
    private readonly EtcdEndpoints _endpoints;
    private readonly EtcdObserver _observer;
    private readonly EtcdExecutor _executor;
    private readonly EtcdDriftDetection _detection;
    private readonly EtcdRecordStore _records;
    private readonly FaultChecks _faults;
    private readonly NodeStates _nodes;

    public EtcdDomain(DomainServices services, EtcdManagement options)
        : this(
            services,
            new KubernetesView(
                services.Cache,
                secrets: options.Tls && services.SecretsDenied is null,
                claims: EtcdNames.MayBeClaim,
                networkPolicies: options.NetworkPolicies
            ),
            new EtcdEndpoints(
                services.Connections is null ? EtcdEndpoints.DefaultDeadline : PodConnections.Deadline,
                services.Time,
                services.Connections is null ? null : services.Connections.ConnectAsync
            ),
            RecordWriters.NewName(),
            options.Image
        ) { }

    internal EtcdDomain(DomainServices services, KubernetesView view, EtcdEndpoints endpoints)
        : this(services, view, endpoints, RecordWriters.NewName()) { }

    private EtcdDomain(DomainServices services, KubernetesView view, EtcdEndpoints endpoints, string writer, string? image = null)
        : this(
            services,
            view,
            endpoints,
            new EtcdObserver(
                view,
                new NodeStates(services.Kubernetes, mayAsk: !services.Cache.IsNamespaced),
                new PodRefusals(services.Kubernetes, services.Time),
                new SecretReader(services.Kubernetes),
                endpoints,
                new()
                {
                    Grace = services.Grace,
                    Settle = services.Settle,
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
        _executor = executor;
        _detection = new(view);
        _records = new(services.Kubernetes, "");
        _faults = new(services.Time);
        _nodes = new(services.Kubernetes, mayAsk: !services.Cache.IsNamespaced);
    }

    /// <inheritdoc/>
    public override string Domain => "etcd";

    /// <inheritdoc/>
    public override bool IsChange(ClusterDocument document) =>
        _observer.RecordOf(document.Key, Services.Owner) is { Accepted: not null } record
        && !record.IsCarriedOut((EtcdClusterDocument)document);

    /// <inheritdoc/>
    protected override string Explain(EtcdDesired desired, EtcdLive live) => EtcdExplanation.Write(desired, live, NoteOnSilent(live));

    /// <inheritdoc/>
    protected override EtcdLive Steady(EtcdLive live) => live with { Settled = true };

    /// <inheritdoc/>
    public override ValueTask DisposeAsync()
    {
        _endpoints.Dispose();
        return base.DisposeAsync();
    }

    internal static EtcdDesired DesiredOf(OwnerId owner, EtcdClusterDocument document, DocumentSource source) =>
        new(
            document.Key,
            owner,
            source.Repository,
            new(source.Commit, document.Location.Path, document.Location.Line, document.BlobId, document.Spec),
            NewIncarnation()
        )
        {
            WrittenFor = document.WrittenFor,
            RepositoryMode = source.Mode,
            Reviewed = source.Reviewed,
            Tombstone = document.Tombstone,
            Approvals = document.Approvals,
            RestartBefore = document.RestartBefore,
            RepositoryApprovals = source.Approvals,
            KnownUid = source.Known?.Uid,
            KnownNextIndex = source.Known?.NextMember is { } next ? new EtcdNames(document.Key).IndexOfMember(next) : null,
            StatusUnread = source.StatusUnread,
            Import = document.Spec.ImportFrom is { } import
                ? new(import, url => document.Policy.MayCall(url, isMerged: !source.IsProposal))
                : null,
        };

    /// <inheritdoc/>
    protected override EtcdDesired DesiredOf(ClusterDocument document, DocumentSource source, EtcdDesired? before)
    {
        var desired = DesiredOf(Services.Owner, (EtcdClusterDocument)document, source).After(before) with
        {
            OperatorNamespace = Services.Namespace,
        };
        if (source.IsProposal && before is not null)
        {
            // The cluster is observed as what is merged has it.
            desired = desired with
            {
                Import = before.Import,
            };
        }

        return
            source.IsDraft
            && _observer.RecordOf(document.Key, Services.Owner)?.Accepted is { } accepted
            && accepted.Spec == desired.Source.Spec
            ? desired with
            {
                Source = accepted,
            }
            : desired;
    }

    /// <inheritdoc/>
    protected override EtcdDesired? Accepted(ClusterKey cluster, DocumentSource source)
    {
        if (_observer.RecordOf(cluster, Services.Owner) is not { } record)
        {
            return null;
        }

        // What is not known must not wake anybody.
        var wasSuspended = source.StatusUnread is not null || source.Known is { IsSuspended: true };
        var desired = EtcdDesired.FromRecord(cluster, Services.Owner, source.Repository, record, wasSuspended, NewIncarnation());
        if (desired is null)
        {
            return null;
        }

        return desired with
        {
            RepositoryMode = source.Mode,
            RepositoryApprovals = source.Approvals,
            KnownUid = source.Known?.Uid,
            OperatorNamespace = Services.Namespace,
        };
    }

    /// <summary>The last accepted document stays in force as if it were suspended.</summary>
    public override async Task<ImmutableArray<CertificateReport>> RenewAsync(ClusterKey cluster, CancellationToken cancellationToken)
    {
        if (Accepted(cluster, new DocumentSource(Repository: "", Commit: "")) is not { Spec.Tls: not null } accepted)
        {
            return [];
        }

        var desired = accepted with { Source = accepted.Source with { Spec = accepted.Spec with { Suspend = true } } };
        while (true)
        {
            var begun = Services.Time.GetTimestamp();
            var live = await ObserveAsync(desired, cancellationToken);
            var decision = Decide(desired, live).Decision;
            if (
                decision is not Decision<EtcdStep>.Act { Step: EtcdStep.IssueCertificate renew }
                || Services.Admission.Ask(new(cluster, Disruptive: false, Urgent: false)) is not null
                || await ExecuteAsync(desired, live, begun, renew, cancellationToken) is StepOutcome.NotYet
            )
            {
                Reset(cluster);
                return EtcdReport.Create(desired, live, decision, note: null).Certificates;
            }
        }
    }

    /// <inheritdoc/>
    protected override async Task<EtcdLive> ObserveAsync(EtcdDesired desired, CancellationToken cancellationToken)
    {
        EnsureSecrets(desired, desired.Spec.Tls is not null);
        var seen = await _observer.ObserveAsync(
            desired.Cluster,
            Services.Owner,
            cancellationToken,
            desired.Spec.Grace,
            desired.Import,
            mayBegin: desired.Tombstone is null
        );
        EnsureSecrets(desired, seen.Members.Any(member => member.Pod is { ServesTls: true }));
        seen = WithRestarts(desired, HistoryChoice.Apply(desired, seen));
        return await WithNamespaceAsync(desired, WithDrifts(desired, seen), cancellationToken);
    }

    /// <summary>Marks the members of which people have asked for a restart.</summary>
    private EtcdLive WithRestarts(EtcdDesired desired, EtcdLive live) =>
        live with
        {
            Members =
            [
                .. live.Members.Select(member =>
                    member.Pod is { } pod
                        ? member with
                        {
                            Pod = pod with { IsRestartDue = Services.Restarts.IsDue(live.Cluster, desired.RestartBefore, pod.Made) },
                        }
                        : member
                ),
            ],
        };

    /// <summary>Members with TLS answer nobody who has no certificate: that is no silence of theirs.</summary>
    private void EnsureSecrets(EtcdDesired desired, bool hasTls)
    {
        if (hasTls && Services.SecretsDenied is { } why)
        {
            throw new SecretsDeniedException(desired.Cluster, "its certificates are", why);
        }
    }

    /// <summary>Whether a cluster can be founded at all is asked while it is to be.</summary>
    private async Task<EtcdLive> WithNamespaceAsync(EtcdDesired desired, EtcdLive live, CancellationToken cancellationToken) =>
        live is { Record: null, RecordFault: null, Members.IsEmpty: true } && !desired.Spec.Suspend
            ? live with
            {
                NamespaceMissing = await _records.IsNamespaceMissingAsync(desired.Cluster, Services.Owner, cancellationToken),
            }
            : live;

    /// <summary>What the cluster's own loop saw last costs no call, but for one that is still to be founded.</summary>
    protected override async Task<EtcdLive> ObserveForPlanAsync(EtcdDesired desired, EtcdLive? seen, CancellationToken cancellationToken) =>
        seen is null
            ? await ObserveAsync(desired, cancellationToken)
            : await WithNamespaceAsync(desired, WithDrifts(desired, WithRestarts(desired, seen)), cancellationToken);

    /// <inheritdoc/>
    protected override ImmutableArray<DriftFact> DriftsOf(EtcdLive live) => live.Drifts;

    /// <inheritdoc/>
    protected override EtcdLive WithDrifts(EtcdLive live, ImmutableArray<DriftFact> drifts) => live with { Drifts = drifts };

    /// <inheritdoc/>
    protected override (Decision<EtcdStep> Decision, string Rule) Decide(EtcdDesired desired, EtcdLive live) =>
        EtcdPlanner.Decide(desired, live, EtcdHashes.Rendered.Remembering());

    /// <inheritdoc/>
    protected override (Decision<EtcdStep> Decision, string Rule)? DecideMeanwhile(
        EtcdDesired desired,
        EtcdLive live,
        Func<EtcdStep, bool> mayRun
    ) => EtcdPlanner.DecideMeanwhile(desired, live, EtcdHashes.Rendered.Remembering(), mayRun);

    /// <inheritdoc/>
    protected override Task<StepOutcome> ExecuteAsync(
        EtcdDesired desired,
        EtcdLive live,
        long observedAt,
        EtcdStep step,
        CancellationToken cancellationToken
    ) =>
        new RefusalRecorder(desired, live, _observer.RefusalsOf(desired.Cluster)).ExecuteAsync(
            step,
            () => _executor.ExecuteAsync(desired, live, observedAt, step, cancellationToken)
        );

    /// <summary>A voter is down: one more, and the cluster may have no quorum.</summary>
    protected override bool IsUrgent(EtcdLive live) =>
        live.Voters.Any(member => !MemberHealth.IsHealthyVoter(member)) || live.ForeignVoters.Any(member => !member.IsHealthy);

    /// <summary>
    /// While an alarm is raised etcd takes no writes. Another version cures none, and what stops the whole cluster repairs nothing.
    /// </summary>
    protected override bool IsUrgent(EtcdLive live, EtcdStep step)
    {
        if (step is EtcdStep.WriteRecord write && write.StopsCluster(live))
        {
            return false;
        }

        return IsUrgent(live) || (live.Alarms.Any() && step is not EtcdStep.WriteRecord { BeginsAnotherVersion: true });
    }

    /// <inheritdoc/>
    protected override bool HasBegun(EtcdLive live, EtcdStep step) => BegunChange.IsContinuedBy(live, step);

    /// <inheritdoc/>
    protected override IEnumerable<string> Silent(EtcdLive live) =>
        live
            .Members.Where(member => MemberHealth.IsSilent(member) && member.Pod is { Phase: PodPhase.Running })
            .Select(member => new EtcdNames(live.Cluster).Member(member.Index));

    /// <inheritdoc/>
    protected override TimeSpan? DueIn(EtcdLive live) => live.SettlesIn;

    /// <inheritdoc/>
    protected override ClusterReport Report(EtcdDesired desired, EtcdLive live, Decision<EtcdStep> decision, string? note) =>
        EtcdReport.Create(desired, live, decision, note);

    /// <inheritdoc/>
    protected override ImmutableArray<DriftEntry> ExplainDrift(EtcdDesired desired, ImmutableArray<DriftEntry> entries) =>
        EtcdReport.ExplainDrift(desired, entries);

    /// <inheritdoc/>
    protected override PlanForecast Plan(EtcdDesired desired, EtcdLive live)
    {
        var hashes = EtcdHashes.Rendered.Remembering();
        return _faults.Check(desired, live, EtcdForecast.Unfold(desired, live, hashes), hashes);
    }

    /// <inheritdoc/>
    protected override async Task<ImmutableArray<PlanForecast>> PlanAfterAsync(
        Loss loss,
        EtcdDesired desired,
        EtcdLive live,
        CancellationToken cancellationToken
    )
    {
        if (loss == Loss.Member)
        {
            return LossForecast.Unfold(desired, live, places: null, EtcdHashes.Rendered.Remembering());
        }

        var places = new Dictionary<int, string>();
        foreach (var member in live.Members.Where(member => member.Pod?.Node is not null))
        {
            var node = member.Pod!.Node!;
            places[member.Index] = loss == Loss.Node ? $"node {node}" : $"zone {await ZoneAsync(node, cancellationToken)}";
        }

        return LossForecast.Unfold(desired, live, places, EtcdHashes.Rendered.Remembering());
    }

    private async Task<string> ZoneAsync(string node, CancellationToken cancellationToken) =>
        await _nodes.ReadZoneAsync(node, cancellationToken)
        ?? throw new CommandException(
            $"It is not known in which zone node {node} is. Give it the label {NodeStates.ZoneLabel}, and this account the right to get "
                + "nodes"
        );

    /// <inheritdoc/>
    protected override object Facts(EtcdDesired desired, EtcdLive live, Decision<EtcdStep> decision) => new EtcdFacts(desired, live);

    /// <inheritdoc/>
    protected override void Reset(ClusterKey cluster) => _observer.Forget(cluster);

    private static string NewIncarnation() => Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(8));

    private EtcdLive WithDrifts(EtcdDesired desired, EtcdLive live) =>
        live with
        {
            Drifts = _detection.Look(desired, live),
            KeptElsewhere = _observer.FindKeptElsewhere(live, Services.Owner, desired.Spec.Restore),
        };
}
