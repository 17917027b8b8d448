using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Domains.Etcd;

public sealed partial class EtcdDomain
{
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

    /// <summary>Marks the members for which a user has requested a restart.</summary>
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

    /// <summary>
    /// Throws if the cluster uses TLS and the operator cannot access Secrets. Without a client certificate, the operator would mistake
    /// healthy members for unresponsive ones.
    /// </summary>
    private void EnsureSecrets(EtcdDesired desired, bool hasTls)
    {
        if (hasTls && Services.SecretsDenied is { } why)
        {
            throw new SecretsDeniedException(desired.Cluster, "its certificates are", why);
        }
    }

    /// <summary>Sets <c>NamespaceMissing</c> if the cluster has not been created yet and its namespace does not exist.</summary>
    private async Task<EtcdLive> WithNamespaceAsync(EtcdDesired desired, EtcdLive live, CancellationToken cancellationToken) =>
        live is { Record: null, RecordFault: null, Members.IsEmpty: true } && !desired.Spec.Suspend
            ? live with
            {
                NamespaceMissing = await _records.IsNamespaceMissingAsync(desired.Cluster, Services.Owner, cancellationToken),
            }
            : live;

    /// <summary>
    /// Observes the cluster in order to compute a plan. Reuses the reconcile loop's observation if one exists. When an observation is
    /// reused, the API server is called only if the cluster has not been created yet.
    /// </summary>
    protected override async Task<EtcdLive> ObserveForPlanAsync(EtcdDesired desired, EtcdLive? seen, CancellationToken cancellationToken) =>
        seen is null
            ? await ObserveAfterElectionAsync(desired, cancellationToken)
            : await WithNamespaceAsync(desired, WithDrifts(desired, WithRestarts(desired, seen)), cancellationToken);

    /// <inheritdoc/>
    protected override ImmutableArray<DriftFact> DriftsOf(EtcdLive live) => live.Drifts;

    /// <inheritdoc/>
    protected override EtcdLive WithDrifts(EtcdLive live, ImmutableArray<DriftFact> drifts) => live with { Drifts = drifts };

    /// <summary>
    /// Observes a cluster for the first time. A single observation cannot distinguish an election from a partition, so this method waits
    /// for the settle time if a majority responds without quorum.
    /// </summary>
    private async Task<EtcdLive> ObserveAfterElectionAsync(EtcdDesired desired, CancellationToken cancellationToken)
    {
        var live = await ObserveAsync(desired, cancellationToken);
        if (!EtcdModel.MayBeElecting(live) || live.SettlesIn is not { } left)
        {
            return live;
        }

        await Task.Delay(left, Services.Time, cancellationToken);
        var later = await ObserveAsync(desired, cancellationToken);
        return EtcdModel.MayBeElecting(later) ? Steady(later) : later;
    }

    private EtcdLive WithDrifts(EtcdDesired desired, EtcdLive live) =>
        live with
        {
            Drifts = _detection.DetectDrift(desired, live),
            KeptElsewhere = _observer.FindKeptElsewhere(live, Services.Owner, desired.Spec.Restore),
        };
}
