using System.Net;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Operator.Election;

/// <summary>
/// Reads, creates and replaces one Lease, with a timeout on each request. A replacement fails if another client modified the Lease after
/// this process read it.
/// </summary>
internal sealed class LeaseCalls(IKubernetes client, LeaseOptions terms, TimeProvider time)
{
    /// <summary>The annotation that contains the URL of the holder's web UI.</summary>
    public const string PageAnnotation = "gitops-operator.dev/page";

    /// <summary>
    /// The annotation that contains the namespace of the holder's pod. It is set only if that namespace differs from the Lease's namespace.
    /// </summary>
    private const string PodNamespaceAnnotation = "gitops-operator.dev/pod-namespace";

    /// <summary>Returns the namespace in which the holder of a Lease runs.</summary>
    public static string GetPodNamespace(V1Lease lease) => lease.GetAnnotation(PodNamespaceAnnotation) ?? lease.Metadata.NamespaceProperty;

    /// <returns>The Lease, or null if it does not exist.</returns>
    public async Task<V1Lease?> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await LimitedAsync(
                token => client.CoordinationV1.ReadNamespacedLeaseAsync(terms.Name, terms.Namespace, cancellationToken: token),
                cancellationToken
            );
        }
        catch (HttpOperationException e) when (e.Response.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    /// <returns>The written Lease, or null if another client changed the Lease first.</returns>
    /// <param name="before">The version to replace, or null to create the Lease.</param>
    /// <param name="page">The URL of the holder's web UI, or null if the holder does not serve the web UI.</param>
    public async Task<V1Lease?> TryWriteAsync(V1Lease? before, string holder, Uri? page, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow().UtcDateTime;
        var taken = before?.Spec?.HolderIdentity != holder;
        var lease = new V1Lease
        {
            ApiVersion = "coordination.k8s.io/v1",
            Kind = "Lease",
            Metadata = before?.Metadata ?? new V1ObjectMeta { Name = terms.Name, NamespaceProperty = terms.Namespace },
            Spec = new V1LeaseSpec
            {
                HolderIdentity = holder,
                LeaseDurationSeconds = (int)Math.Ceiling(terms.Duration.TotalSeconds),
                AcquireTime = taken ? now : before?.Spec?.AcquireTime,
                RenewTime = now,
                LeaseTransitions = (before?.Spec?.LeaseTransitions ?? 0) + (taken && holder.Length > 0 && before is not null ? 1 : 0),
            },
        };
        lease.Metadata.ManagedFields = null;
        lease.Metadata.Annotations = new Dictionary<string, string>(lease.Metadata.Annotations ?? new Dictionary<string, string>());
        lease.Metadata.Annotations.Remove(PageAnnotation);
        if (page is not null)
        {
            lease.Metadata.Annotations[PageAnnotation] = page.ToString();
        }

        lease.Metadata.Annotations.Remove(PodNamespaceAnnotation);
        if (terms is { IsShared: false, PodNamespace: { } own } && own != terms.Namespace)
        {
            lease.Metadata.Annotations[PodNamespaceAnnotation] = own;
        }

        try
        {
            return await LimitedAsync(
                token =>
                    before is null
                        ? client.CoordinationV1.CreateNamespacedLeaseAsync(lease, terms.Namespace, cancellationToken: token)
                        : client.CoordinationV1.ReplaceNamespacedLeaseAsync(lease, terms.Name, terms.Namespace, cancellationToken: token),
                cancellationToken
            );
        }
        catch (HttpOperationException e)
            when (e.Response.StatusCode == HttpStatusCode.Conflict
                || (before is not null && e.Response.StatusCode == HttpStatusCode.NotFound)
            )
        {
            return null;
        }
    }

    /// <summary>Returns whether a request failed for a reason that may be temporary.</summary>
    public static bool IsTransient(Exception error) =>
        error is HttpOperationException or HttpRequestException or IOException or TimeoutException;

    private async Task<T> LimitedAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(terms.CallLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, limit.Token);
        try
        {
            return await call(either.Token);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException($"the API server did not respond within {terms.CallLimit.TotalSeconds:0.0} s", e);
        }
    }
}
