using System.Collections.Immutable;
using System.Net;
using GitOpsOperator.Operator.Election;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Reconcile.Writing;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>
/// Reads an operator's leader election Lease, which commands use to find the active replica. The ConfigMap for stop and reconcile requests
/// has the same name as the Lease.
/// </summary>
/// <param name="named">The name of the operator in messages.</param>
/// <param name="names">The possible names of the Lease, most likely first.</param>
internal sealed class OperatorLease(
    string named,
    string @namespace,
    ImmutableArray<string> names,
    Func<IKubernetes> client,
    TimeProvider time
)
{
    private string? _found;

    public string Namespace => @namespace;

    public string Name => _found ?? names[0];

    /// <summary>
    /// A sentence that describes the Lease's last renewal. The text starts with a space, and it is empty until the Lease has been read.
    /// </summary>
    public string LastRenewal { get; private set; } = "";

    /// <exception cref="NoOperatorException">The Lease does not exist.</exception>
    /// <exception cref="CommandException">The user lacks permission to read the Lease.</exception>
    public async Task<V1Lease> ReadAsync(CancellationToken cancellationToken)
    {
        foreach (var name in _found is { } known ? [known] : names)
        {
            if (await FindAsync(name, cancellationToken) is not { } lease)
            {
                continue;
            }

            _found = name;
            LastRenewal = DescribeRenewal(lease.Spec);
            return lease;
        }

        var others = await ListOthersAsync(cancellationToken);
        throw new NoOperatorException(
            $"Cannot find operator {named} in this Kubernetes cluster: the Lease {@namespace}/{names[0]} does not exist{others}. "
                + "Use --operator NAMESPACE/ID to select another operator, or --server URL if the operator runs outside Kubernetes"
        );
    }

    /// <summary>Returns the Lease and its holder identity.</summary>
    /// <exception cref="OperatorUnresponsiveException">The Lease has no holder.</exception>
    /// <exception cref="CommandException">The Lease does not exist, or the user lacks permission to read it.</exception>
    public async Task<(V1Lease Lease, string Holder)> ReadLeaseAndHolderAsync(CancellationToken cancellationToken)
    {
        var lease = await ReadAsync(cancellationToken);
        return lease.Spec?.HolderIdentity is { Length: > 0 } holder
            ? (lease, holder)
            : throw new OperatorUnresponsiveException(
                $"The operator {named} is not running: Lease {@namespace}/{Name} has no holder.{LastRenewal}"
            );
    }

    private string DescribeRenewal(V1LeaseSpec? lease)
    {
        if (lease?.RenewTime is not { } renewed)
        {
            return "";
        }

        var age = AgeText.Format(time.GetUtcNow() - renewed);
        return string.IsNullOrEmpty(lease.HolderIdentity)
            ? $" The Lease was released {age} ago"
            : $" The Lease was last renewed {age} ago by {lease.HolderIdentity}";
    }

    /// <returns>The Lease, or null if it does not exist.</returns>
    private async Task<V1Lease?> FindAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            return await client().CoordinationV1.ReadNamespacedLeaseAsync(name, @namespace, cancellationToken: cancellationToken);
        }
        catch (HttpOperationException e) when (e.Response.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
        catch (HttpOperationException e) when (e.Response.StatusCode == HttpStatusCode.Forbidden)
        {
            throw new CommandException(new KubernetesCallException($"read the operator's Lease {@namespace}/{name}", e).Message);
        }
    }

    /// <summary>
    /// Returns a suffix for an error message. The suffix lists the other operators in the namespace. The suffix is empty if no operators
    /// are found or the API server rejects the request.
    /// </summary>
    private async Task<string> ListOthersAsync(CancellationToken cancellationToken)
    {
        try
        {
            var leases = await client().CoordinationV1.ListNamespacedLeaseAsync(@namespace, cancellationToken: cancellationToken);
            var others = leases
                .Items.Where(lease => lease.GetAnnotation(LeaseCalls.PageAnnotation) is not null)
                .Select(lease => $"{@namespace}/{lease.Metadata.Name}")
                .ToList();
            return others.Count == 0 ? "" : $". Other operators found: {string.Join(", ", others)}";
        }
        catch (HttpOperationException)
        {
            // Ignore the error. The list of other operators is only a hint in the message about the missing Lease.
            return "";
        }
    }
}
