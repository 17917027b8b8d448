using System.Net;
using GitOpsOperator.Specs.Values;
using k8s;
using k8s.Autorest;

namespace GitOpsOperator.Operator.Election;

/// <summary>
/// Reads, creates and replaces one Lease, with a timeout on each request. A replacement fails if another client modified the Lease after
/// this process read it.
/// </summary>
internal sealed class LeaseCalls(IKubernetes client, LeaseOptions options, TimeProvider time)
{
    /// <summary>The annotation that contains the URL of the holder's web UI.</summary>
    public const string PageAnnotation = "gitops-operator.dev/page";

    /// <summary>
    /// The annotation that contains the namespace of the holder's pod. It is set only if that namespace differs from the Lease's namespace.
    /// </summary>
    private const string PodNamespaceAnnotation = "gitops-operator.dev/pod-namespace";

    private const string AccessKeyAnnotation = "gitops-operator.dev/access-key";

    /// <summary>The key that is published together with the URL of the web UI.</summary>
    public string AccessKey { get; init; } = "";

    /// <summary>Returns null unless the annotation is safe to send in an HTTP header.</summary>
    public static string? FindAccessKey(V1Lease lease) =>
        lease.GetAnnotation(AccessKeyAnnotation) is { } key && key.All(char.IsAsciiHexDigit) ? key : null;

    /// <summary>Returns the name of the holder's pod or machine. The identity ends with a suffix that is unique to the process.</summary>
    public static string GetHostName(string holder) => holder[..Math.Max(0, holder.LastIndexOf('_'))];

    public static string GetPodNamespace(V1Lease lease) => lease.GetAnnotation(PodNamespaceAnnotation) ?? lease.Metadata.NamespaceProperty;

    /// <returns>The Lease, or null if it does not exist.</returns>
    public async Task<V1Lease?> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await CallWithTimeoutAsync(
                token => client.CoordinationV1.ReadNamespacedLeaseAsync(options.Name, options.Namespace, cancellationToken: token),
                cancellationToken
            );
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    /// <returns>The written Lease, or null if another client changed the Lease first.</returns>
    /// <param name="currentLease">The version to replace, or null to create the Lease.</param>
    /// <param name="pageUrl">The URL of the holder's web UI, or null if the holder does not serve the web UI.</param>
    public async Task<V1Lease?> TryWriteAsync(V1Lease? currentLease, string holder, Uri? pageUrl, CancellationToken cancellationToken)
    {
        var lease = BuildLease(currentLease, holder, pageUrl);
        Task<V1Lease> CreateAsync(CancellationToken cancellationToken) =>
            client.CoordinationV1.CreateNamespacedLeaseAsync(lease, options.Namespace, cancellationToken: cancellationToken);
        Task<V1Lease> ReplaceAsync(CancellationToken cancellationToken) =>
            client.CoordinationV1.ReplaceNamespacedLeaseAsync(lease, options.Name, options.Namespace, cancellationToken: cancellationToken);

        try
        {
            return currentLease is null
                ? await CallWithTimeoutAsync(CreateAsync, cancellationToken)
                : await CallWithTimeoutAsync(ReplaceAsync, cancellationToken);
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.Conflict)
        {
            return null;
        }
        catch (HttpOperationException exception) when (currentLease is not null && exception.Response.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    public static bool IsTransient(Exception error) =>
        error is HttpOperationException or HttpRequestException or IOException or TimeoutException;

    private V1Lease BuildLease(V1Lease? currentLease, string holder, Uri? pageUrl)
    {
        var spec = BuildSpec(currentLease, holder);
        var metadata = currentLease?.Metadata ?? new V1ObjectMeta { Name = options.Name, NamespaceProperty = options.Namespace };
        metadata.ManagedFields = null;
        metadata.Annotations = BuildAnnotations(metadata.Annotations, pageUrl);
        return new V1Lease
        {
            ApiVersion = "coordination.k8s.io/v1",
            Kind = "Lease",
            Metadata = metadata,
            Spec = spec,
        };
    }

    private V1LeaseSpec BuildSpec(V1Lease? currentLease, string holder)
    {
        var now = time.GetUtcNow().UtcDateTime;
        var isNewHolder = currentLease?.Spec?.HolderIdentity != holder;
        var isTakeover = isNewHolder && holder.Length > 0 && currentLease is not null;
        var previousTransitions = currentLease?.Spec?.LeaseTransitions ?? 0;
        return new V1LeaseSpec
        {
            HolderIdentity = holder,
            LeaseDurationSeconds = (int)Math.Ceiling(options.Duration.TotalSeconds),
            AcquireTime = isNewHolder ? now : currentLease?.Spec?.AcquireTime,
            RenewTime = now,
            LeaseTransitions = isTakeover ? previousTransitions + 1 : previousTransitions,
        };
    }

    private Dictionary<string, string> BuildAnnotations(IDictionary<string, string>? currentAnnotations, Uri? pageUrl)
    {
        var annotations = new Dictionary<string, string>(currentAnnotations ?? new Dictionary<string, string>());
        annotations.Remove(PageAnnotation);
        annotations.Remove(AccessKeyAnnotation);
        if (pageUrl is not null)
        {
            annotations[PageAnnotation] = pageUrl.ToString();
            annotations[AccessKeyAnnotation] = AccessKey;
        }

        annotations.Remove(PodNamespaceAnnotation);
        if (options is { IsShared: false, PodNamespace: { } podNamespace } && podNamespace != options.Namespace)
        {
            annotations[PodNamespaceAnnotation] = podNamespace;
        }

        return annotations;
    }

    private async Task<T> CallWithTimeoutAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancellationToken)
    {
        using var timeout = new TimeLimit(options.CallTimeout, time, cancellationToken);
        try
        {
            return await call(timeout.Token);
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException($"the API server did not respond within {options.CallTimeout.TotalSeconds:0.0} s", exception);
        }
    }
}
