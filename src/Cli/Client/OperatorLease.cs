using GitOpsOperator.Operator.Election;
using GitOpsOperator.Reconcile.Status.Text;

namespace GitOpsOperator.Cli.Client;

/// <summary>
/// Reads an operator's leader election Lease, which commands use to find the active replica. The ConfigMap for stop and reconcile requests
/// has the same name as the Lease.
/// </summary>
/// <param name="names">The possible names of the Lease, most likely first.</param>
internal sealed class OperatorLease(OperatorClient operatorClient, string @namespace, ImmutableArray<string> names, TimeProvider time)
{
    private string? _resolvedName;

    public string Namespace => @namespace;

    public string Name => _resolvedName ?? names[0];

    /// <summary>A suffix for error messages that describes the Lease's last renewal. It is empty until the Lease has been read.</summary>
    public string LastRenewalSuffix { get; private set; } = "";

    /// <exception cref="NoOperatorException">The Lease does not exist.</exception>
    /// <exception cref="CommandException">The user lacks permission to read the Lease.</exception>
    public async Task<V1Lease> ReadAsync(CancellationToken cancellationToken)
    {
        ImmutableArray<string> candidateNames = _resolvedName is null ? names : [_resolvedName];
        foreach (var name in candidateNames)
        {
            var request = operatorClient.KubernetesClient.CoordinationV1.ReadNamespacedLeaseAsync(
                name,
                @namespace,
                cancellationToken: cancellationToken
            );
            var operation = $"read the operator's Lease {@namespace}/{name}";
            var lease = await request.ReturnNullOnStatusAsync(HttpStatusCode.NotFound).WrapApiErrorAsync(operation);
            if (lease is not null)
            {
                _resolvedName = name;
                LastRenewalSuffix = DescribeRenewal(lease.Spec);
                return lease;
            }
        }

        throw new NoOperatorException(await DescribeMissingLeaseAsync(cancellationToken));
    }

    private async Task<string> DescribeMissingLeaseAsync(CancellationToken cancellationToken)
    {
        // The list of other operators is only a hint, so the message omits it if the user is not allowed to list Leases.
        var listTask = operatorClient.KubernetesClient.CoordinationV1.ListNamespacedLeaseAsync(
            @namespace,
            cancellationToken: cancellationToken
        );
        var leases = (await listTask.ReturnNullOnStatusAsync(HttpStatusCode.Forbidden))?.Items ?? [];
        var leaseNames = leases
            .Where(lease => lease.GetAnnotation(LeaseCalls.PageAnnotation) is not null)
            .Select(lease => $"{@namespace}/{lease.Metadata.Name}")
            .ToList();
        var hint = leaseNames.Count > 0 ? $". Other operators found: {string.Join(", ", leaseNames)}" : "";
        return $"Cannot find operator {operatorClient.Name} in this Kubernetes cluster: "
            + $"the Lease {@namespace}/{names[0]} does not exist{hint}. "
            + "Use --operator NAMESPACE/ID to select another operator, or --server URL if the operator runs outside Kubernetes";
    }

    /// <exception cref="OperatorUnresponsiveException">The Lease has no holder.</exception>
    /// <exception cref="CommandException">The Lease does not exist, or the user lacks permission to read it.</exception>
    public async Task<HeldLease> ReadLeaseAndHolderAsync(CancellationToken cancellationToken)
    {
        var lease = await ReadAsync(cancellationToken);
        var holder = lease.Spec?.HolderIdentity;
        if (string.IsNullOrEmpty(holder))
        {
            throw new OperatorUnresponsiveException(
                $"The operator {operatorClient.Name} is not running: Lease {@namespace}/{Name} has no holder{LastRenewalSuffix}"
            );
        }

        return new(lease, holder);
    }

    private string DescribeRenewal(V1LeaseSpec? leaseSpec)
    {
        if (leaseSpec?.RenewTime is not { } renewTime)
        {
            return "";
        }

        var age = AgeText.Format(time.GetUtcNow() - renewTime);
        return string.IsNullOrEmpty(leaseSpec.HolderIdentity)
            ? $". The Lease was released {age} ago"
            : $". The Lease was last renewed {age} ago by {leaseSpec.HolderIdentity}";
    }
}

internal sealed record HeldLease(V1Lease Lease, string Holder);
