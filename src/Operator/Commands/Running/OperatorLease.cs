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
/// The Lease by which the replicas of an operator elect the active one, and by which commands find it. The ConfigMap that tells the
/// operator to stop or to reconcile has the same name.
/// </summary>
/// <param name="named">The operator, as messages name it.</param>
/// <param name="names">The names that the Lease may have, the likeliest first.</param>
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

    /// <summary>What is known of its holder, as a sentence after a blank. Empty before it was read.</summary>
    public string LastRenewal { get; private set; } = "";

    /// <exception cref="NoOperatorException">There is none.</exception>
    /// <exception cref="CommandException">It may not be read.</exception>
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
            $"No operator {named} was found in this cluster: there is no Lease {@namespace}/{names[0]}{others}. Name another by --operator "
                + "NAMESPACE/ID, or say by --server where one runs that is in no pod"
        );
    }

    /// <summary>Reads the Lease and who holds it.</summary>
    /// <exception cref="UnansweredException">Nobody does.</exception>
    /// <exception cref="CommandException">There is none, or it may not be read.</exception>
    public async Task<(V1Lease Lease, string Holder)> ReadLeaseAndHolderAsync(CancellationToken cancellationToken)
    {
        var lease = await ReadAsync(cancellationToken);
        return lease.Spec?.HolderIdentity is { Length: > 0 } holder
            ? (lease, holder)
            : throw new UnansweredException($"The operator {named} does not run: nobody holds its Lease {@namespace}/{Name}.{LastRenewal}");
    }

    private string DescribeRenewal(V1LeaseSpec? lease)
    {
        if (lease?.RenewTime is not { } renewed)
        {
            return "";
        }

        var age = AgeText.Format(time.GetUtcNow() - renewed);
        return string.IsNullOrEmpty(lease.HolderIdentity)
            ? $" Its Lease was released {age} ago"
            : $" Its Lease was renewed {age} ago by {lease.HolderIdentity}";
    }

    /// <returns>Null where there is none of this name.</returns>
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
            throw new CommandException(
                new KubernetesCallException($"say where the operator is, by its Lease {@namespace}/{name}", e).Message
            );
        }
    }

    /// <summary>Names other operators of the namespace. Empty where there are none, or they may not be listed.</summary>
    private async Task<string> ListOthersAsync(CancellationToken cancellationToken)
    {
        try
        {
            var leases = await client().CoordinationV1.ListNamespacedLeaseAsync(@namespace, cancellationToken: cancellationToken);
            var others = leases
                .Items.Where(lease => lease.GetAnnotation(LeaseCalls.PageAnnotation) is not null)
                .Select(lease => $"{@namespace}/{lease.Metadata.Name}")
                .ToList();
            return others.Count == 0 ? "" : $"; there is {string.Join(", ", others)}";
        }
        catch (HttpOperationException)
        {
            // It only completes the message about the Lease that is missing.
            return "";
        }
    }
}
