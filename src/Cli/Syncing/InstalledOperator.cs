using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Sync.Git;
using k8s.Autorest;

namespace GitOpsOperator.Cli.Syncing;

/// <summary>
/// Keeps <c>sync</c> from interfering with an installed operator that has the same operator ID. An operator with another ID needs no such
/// protection, because operators do not change objects that carry another ID.
/// </summary>
internal sealed class InstalledOperator(IKubernetes client, OperatorConfiguration configuration)
{
    /// <summary>The fix if <c>sync</c> cannot determine whether an installed operator manages the same clusters.</summary>
    public const string NoInstalledOperatorHint =
        "If no installed operator manages these clusters, set leaderElection.namespace to a namespace without an operator, such as "
        + "default, and set leaderElection.enabled to false";

    private const string OverlapHint =
        "To make that operator apply a commit now, run gitops-operator reconcile. To use sync, shut the operator down";

    private readonly (string Namespace, string Name) _syncLeaseKey = configuration.LeaderElection.GetLeaseKey(
        configuration.OperatorId,
        configuration.Kubeconfig
    );

    private V1Lease? _lease;

    /// <summary>True if the Lease was held when the command read it. A slow query can outlast the renewal that was read.</summary>
    private bool _isLeaseHeld;

    /// <summary>The status of the installed operator, or null if it does not respond.</summary>
    private OperatorStatusDto? _status;

    private bool IsNamespaceSet => configuration.LeaderElection.Namespace.Length > 0;

    /// <summary>True if the command must acquire its own Lease before it changes anything.</summary>
    private bool UsesElection => configuration.LeaderElection.IsEnabled(configuration.Kubeconfig);

    private string Namespace => _lease?.Namespace() ?? ExpectedNamespace;

    private string ExpectedNamespace => IsNamespaceSet ? _syncLeaseKey.Namespace : OperatorConnectionOptions.Namespace;

    private string Name => $"{Namespace}/{configuration.OperatorId}";

    /// <summary>Looks for the operator's Lease and returns the active emergency stop, or null if there is no stop.</summary>
    /// <exception cref="CommandException">The account cannot read the Lease or a ConfigMap, so a stop cannot be ruled out.</exception>
    public async Task<Problem?> LoadLeaseAndFindEmergencyStopAsync(CancellationToken cancellationToken)
    {
        try
        {
            _lease = await FindLeaseAsync(cancellationToken);
            _isLeaseHeld = IsHeld(_lease);
            var configMapNames = Shard
                .ListFromHolder(_lease?.Spec?.HolderIdentity)
                .Select(shard => shard.GetInstanceName(_syncLeaseKey.Name))
                .Prepend(_syncLeaseKey.Name);
            var configMapKeys = configMapNames.Select(name => (Namespace, name)).Append(_syncLeaseKey).Distinct();
            foreach (var (@namespace, name) in configMapKeys)
            {
                // The role of a namespace-scoped operator permits listing this ConfigMap by name, but does not permit getting it.
                var configMaps = await client.CoreV1.ListNamespacedConfigMapAsync(
                    @namespace,
                    fieldSelector: $"metadata.name={name}",
                    cancellationToken: cancellationToken
                );
                if (configMaps.Items.SingleOrDefault()?.GetAnnotation(StopSwitch.Annotation) is { } reason)
                {
                    return new(
                        Verdict.Blocked,
                        $"Cannot sync, because {StopSwitch.FormatMessage(reason)}. To end the emergency stop, run "
                            + $"kubectl -n {@namespace} annotate configmap {name} {StopSwitch.Annotation}-"
                    );
                }
            }

            return null;
        }
        catch (HttpOperationException exception)
        {
            var failure = new KubernetesCallException($"check whether operator {Name} is running or stopped", exception);
            throw new CommandException($"{failure.Message}. Grant this permission. {NoInstalledOperatorHint}");
        }
    }

    /// <summary>Reads the status of the installed operator, unless the operator has released its Lease.</summary>
    /// <exception cref="CommandException">The operator holds its Lease, but the command cannot query the operator.</exception>
    public async Task LoadStatusOrRefuseSyncAsync(CancellationToken cancellationToken)
    {
        // A Lease that seems to have expired does not skip the query, because the local clock may be ahead.
        if (string.IsNullOrEmpty(_lease?.Spec?.HolderIdentity))
        {
            return;
        }

        // A viewer token can hide repositories, so a status that was read with a token cannot prove that the clusters are unrelated.
        using var shards = new OperatorShards(
            new(Name, server: null, configuration.Kubeconfig, configuration.Context, TimeProvider.System)
            {
                LeaseKey = (Namespace, _syncLeaseKey.Name),
            }
        );
        _status = OperatorConnection.Token is null ? await shards.ReadStatusAsync(cancellationToken).ReturnNullOnFailureAsync() : null;
        var waitsForLease = UsesElection && Namespace == _syncLeaseKey.Namespace;
        var mayRunConcurrently = _isLeaseHeld && !waitsForLease;
        if (_status is null && mayRunConcurrently)
        {
            var fix = OperatorConnection.Token is null
                ? $"Check that the operator sets http.listen, and grant get and create on pods/portforward in namespace {Namespace}"
                : "Unset GITOPS_OPERATOR_TOKEN, because a token can hide clusters";
            throw new CommandException(
                $"Cannot sync, because operator {Name} holds its Lease and the command cannot query which clusters it manages. {fix}. "
                    + $"Alternatively, shut the operator down. {NoInstalledOperatorHint}"
            );
        }
    }

    /// <summary>
    /// Verifies that a running operator has no repository and no cluster in common with the command. Different URLs do not prove this,
    /// because a fork or a local clone defines the same clusters.
    /// </summary>
    /// <exception cref="CommandException">The operator manages one of the clusters, or might manage one.</exception>
    public async Task ThrowIfClustersOverlapAsync(IEnumerable<RepositoryFollower> repositories, CancellationToken cancellationToken)
    {
        if (_status is not { } operatorStatus)
        {
            return;
        }

        ThrowIfOperatorFollowsSameRepository(operatorStatus);
        ThrowIfOperatorHasUnreadRepository(operatorStatus);
        foreach (var repository in repositories)
        {
            await ThrowIfOperatorManagesSameClusterAsync(operatorStatus, repository, cancellationToken);
        }
    }

    private void ThrowIfOperatorFollowsSameRepository(OperatorStatusDto status)
    {
        var urlIdentities = configuration
            .Repositories.SelectMany(repository => repository.FormerUrls.Append(repository.Url))
            .Select(RepositoryUrl.GetIdentity);
        var sharedRepository = status.Repositories?.Find(repository =>
            urlIdentities.Contains(RepositoryUrl.GetIdentity(repository.Url ?? ""))
        );
        if (sharedRepository is not null)
        {
            throw CreateRefusal($"follows {sharedRepository.Url}. {OverlapHint}");
        }
    }

    private void ThrowIfOperatorHasUnreadRepository(OperatorStatusDto status)
    {
        if (status.Repositories?.Find(repository => repository.Polled is null) is { } unreadRepository)
        {
            throw CreateRefusal(
                $"has not read repository {unreadRepository.Name}, which might define the same clusters. {NoInstalledOperatorHint}"
            );
        }
    }

    private async Task ThrowIfOperatorManagesSameClusterAsync(
        OperatorStatusDto status,
        RepositoryFollower repository,
        CancellationToken cancellationToken
    )
    {
        var (manifests, findings) = await repository.ReadWithoutApplyingAsync(cancellationToken);
        var manifestClusterNames = manifests.Select(manifest => $"{manifest.Cluster}");
        var clusterNames = manifestClusterNames.Concat(findings.Select(finding => $"{finding.Subject}")).ToHashSet();
        var managedReports = status.Reports.Where(report => report.Phase != ClusterPhase.Orphaned);
        if (managedReports.FirstOrDefault(report => clusterNames.Contains($"{report.Cluster}")) is { } managedReport)
        {
            throw CreateRefusal($"manages {managedReport.Cluster}. {OverlapHint}");
        }
    }

    private CommandException CreateRefusal(string reason) => new($"Cannot sync, because operator {Name} is running and {reason}");

    private static bool IsHeld(V1Lease? lease) =>
        lease?.Spec is { HolderIdentity.Length: > 0, RenewTime: { } renewTime, LeaseDurationSeconds: { } seconds }
        && TimeProvider.System.GetUtcNow() - renewTime < TimeSpan.FromSeconds(seconds);

    /// <summary>
    /// Searches all namespaces for the Lease if that is permitted. Otherwise, checks only the expected namespace. The user can skip the
    /// search by selecting a namespace and disabling leader election.
    /// </summary>
    private async Task<V1Lease?> FindLeaseAsync(CancellationToken cancellationToken)
    {
        var isElectionDisabled = configuration.LeaderElection.Enabled is false;
        if (IsNamespaceSet && isElectionDisabled)
        {
            return null;
        }

        var leaseApi = client.CoordinationV1;
        if (!IsNamespaceSet)
        {
            var leasesInAllNamespaces = await leaseApi
                .ListLeaseForAllNamespacesAsync(fieldSelector: $"metadata.name={_syncLeaseKey.Name}", cancellationToken: cancellationToken)
                .ReturnNullOnStatusAsync(HttpStatusCode.Forbidden);
            if (leasesInAllNamespaces is not null)
            {
                return SelectOperatorLease(leasesInAllNamespaces.Items);
            }
        }

        return await leaseApi
            .ReadNamespacedLeaseAsync(_syncLeaseKey.Name, Namespace, cancellationToken: cancellationToken)
            .ReturnNullOnStatusAsync(HttpStatusCode.NotFound);
    }

    private V1Lease? SelectOperatorLease(IEnumerable<V1Lease> leases)
    {
        bool IsInOwnNamespace(V1Lease lease) => lease.Namespace() == _syncLeaseKey.Namespace;

        // The command's own Lease can remain from an earlier run. If an operator holds that Lease, the election stops the command.
        var candidates = leases.ToList();
        candidates.RemoveAll(lease => UsesElection && IsInOwnNamespace(lease));
        if (candidates.Count > 1)
        {
            // An earlier run with leader election leaves a released Lease in the command's own namespace.
            candidates.RemoveAll(lease => IsInOwnNamespace(lease) && !IsHeld(lease));
        }

        if (candidates.Count <= 1)
        {
            return candidates.SingleOrDefault();
        }

        throw new CommandException(
            $"Cannot identify the installed operator, because the Lease {_syncLeaseKey.Name} exists in several namespaces: "
                + $"{string.Join(", ", candidates.Select(lease => lease.Namespace()))}. Select one with leaderElection.namespace"
        );
    }
}
