using System.Net;
using System.Text.Json;
using GitOpsOperator.Reconcile.Decisions.Approvals;
using GitOpsOperator.Reconcile.Objects.Caching;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Reconcile.Preflight.Quotas;
using GitOpsOperator.Reconcile.Preflight.Restarts;
using k8s.Autorest;

namespace GitOpsOperator.Reconcile.Preflight.Admission;

/// <summary>
/// Reads the objects that restrict a cluster, as they will be after a change. One instance serves one check, and collects its gaps and
/// assumptions. The client limits the duration of each request.
/// </summary>
internal sealed class Surroundings(IKubernetes client, string namespaceName, RequestCache cache)
{
    public static readonly TimeSpan ReadLifetime = TimeSpan.FromSeconds(10);

    /// <summary>The list of nodes is large, and never stops a change.</summary>
    private static readonly TimeSpan NodeLifetime = TimeSpan.FromMinutes(5);

    public IKubernetes Client => client;

    public string Namespace => namespaceName;

    public ProposedObjects Proposed { get; init; } = ProposedObjects.None;

    /// <summary>A new commit gets new responses, because its author may have changed a policy too.</summary>
    public string Commit { get; init; } = "";

    /// <summary>True if this account will also run the steps, so that a missing permission to write refuses them.</summary>
    public bool RunsSteps { get; init; }

    /// <summary>The checks that were skipped or have no result yet.</summary>
    public HashSet<PodProblem> Gaps { get; } = [];

    /// <summary>The proposed objects on which the result depends, each as its kind and name.</summary>
    public SortedSet<string> Assumed { get; } = new(StringComparer.Ordinal);

    /// <summary>The parts of quotas that errors have revealed. No list contains an OpenShift ClusterResourceQuota.</summary>
    public List<V1ResourceQuota> ReportedQuotas { get; } = [];

    /// <summary>The Pod Security level of the proposed Namespace, or null.</summary>
    public string? ProposedSecurityLevel =>
        Proposed
            .Prerequisites.OfType<V1Namespace>()
            .FirstOrDefault(item => item.Name() == namespaceName)
            ?.GetLabel(PodSecurity.EnforceLabel);

    /// <summary>Returns true, and records the assumption, if the same change adds or edits the object.</summary>
    public bool TryAssume(string kind, string name, bool isNamespaced = true)
    {
        var isProposed = Proposed.Contains(kind, isNamespaced ? namespaceName : null, name);
        if (isProposed)
        {
            Assumed.Add($"{kind} {name}");
            if (Proposed.OutsidePaths.TryGetValue((kind, isNamespaced ? namespaceName : null, name), out var path))
            {
                Gaps.Add(PodProblem.Skip($"whether {path} is applied to this Kubernetes cluster", "it is outside the repository's path"));
            }
        }

        return isProposed;
    }

    public IEnumerable<T> ListProposed<T>()
        where T : IKubernetesObject<V1ObjectMeta> =>
        Proposed.Prerequisites.OfType<T>().Where(item => item is V1StorageClass || item.Namespace() == namespaceName);

    /// <summary>Lists the quotas with their proposed limits and their current usage.</summary>
    public async Task<List<V1ResourceQuota>> ListQuotasAsync()
    {
        var listedQuotas = await ListAsync<V1ResourceQuota>("quotas") ?? [];
        var liveQuotas = listedQuotas
            .Concat(ReportedQuotas.Where(quota => !listedQuotas.Any(listed => listed.Name() == quota.Name())))
            .ToList();
        var proposedQuotas = ListProposed<V1ResourceQuota>()
            .Select(quota => new V1ResourceQuota
            {
                Metadata = quota.Metadata,
                Spec = quota.Spec,
                Status = liveQuotas.FirstOrDefault(liveQuota => liveQuota.Name() == quota.Name())?.Status,
            });
        var unchangedQuotas = liveQuotas.Where(quota => !Proposed.Contains(V1ResourceQuota.KubeKind, namespaceName, quota.Name()));
        return [.. proposedQuotas.Concat(unchangedQuotas).Where(quota => quota.Spec?.Hard is not null && !IsRemoved(quota))];
    }

    /// <summary>A folder proposes all its objects, so only a LimitRange with other values than the live one counts as changed.</summary>
    public async Task<V1LimitRange?> FindChangedLimitRangeAsync()
    {
        var liveRanges = await ListAsync<V1LimitRange>(subject: null) ?? [];
        return ListProposed<V1LimitRange>()
            .FirstOrDefault(range => !liveRanges.Any(live => live.Name() == range.Name() && LimitRanges.AreEquivalent(live, range)))
            ?? liveRanges.FirstOrDefault(IsRemoved);
    }

    /// <summary>Returns true if the change adds or edits a quota, or changes the LimitRanges.</summary>
    public async Task<bool> ChangesLimitsAsync()
    {
        // A folder proposes all its objects, so only other limits than the live ones count.
        foreach (var quota in ListProposed<V1ResourceQuota>())
        {
            var liveQuotas = await ListAsync<V1ResourceQuota>("quotas") ?? [];
            if (
                !liveQuotas.Any(live =>
                    live.Name() == quota.Name() && KubernetesJson.Serialize(live.Spec) == KubernetesJson.Serialize(quota.Spec)
                )
            )
            {
                return true;
            }
        }

        var mayChangeRanges = ListProposed<V1LimitRange>().Any() || Proposed.Removed.Any(item => item.Kind == V1LimitRange.KubeKind);
        return mayChangeRanges && await FindChangedLimitRangeAsync() is not null;
    }

    /// <summary>Like <see cref="ListAsync"/>, but the proposed objects replace the live ones.</summary>
    public async Task<List<T>?> ListAfterChangeAsync<T>(string? subject)
        where T : IKubernetesObject<V1ObjectMeta> =>
        await ListAsync<T>(subject) is { } items
            ? [.. ListProposed<T>().UnionBy(items.Where(item => !IsRemoved(item)), item => item.Name())]
            : null;

    /// <summary>Returns null if the objects cannot be read, or if the API server does not have their kind.</summary>
    /// <param name="subject">The check to report as a gap if the request fails, or null if no check depends on the list.</param>
    public async Task<IList<T>?> ListAsync<T>(string? subject)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        var type = typeof(T).GetKubernetesTypeMetadata();
        var isNamespaced = type.Kind is V1ResourceQuota.KubeKind or V1LimitRange.KubeKind;
        var api = client.CustomObjects;
        var list = await ReadAsync(
            subject,
            isNamespaced ? $"list {type.PluralName} in {namespaceName}" : $"list {type.PluralName}",
            () =>
                isNamespaced
                    ? api.ListNamespacedCustomObjectAsync<JsonElement>(type.Group, type.ApiVersion, namespaceName, type.PluralName)
                    : api.ListClusterCustomObjectAsync<JsonElement>(type.Group, type.ApiVersion, type.PluralName),
            response =>
                response.GetProperty("items").EnumerateArray().Select(item => KubernetesJson.Deserialize<T>(item.GetRawText())).ToList(),
            isLongLived: type.Kind == V1Node.KubeKind
        );
        return list.Value;
    }

    /// <param name="extract">Selects the part of the response that is kept in memory.</param>
    /// <returns>A reading with neither a value nor an error if the object does not exist.</returns>
    public async Task<Reading<T>> ReadAsync<TResponse, T>(
        string? subject,
        string operation,
        Func<Task<TResponse>> requestAsync,
        Func<TResponse, T> extract,
        bool isLongLived = false
    )
        where T : class
    {
        var reading = await cache.GetAsync(
            $"{Impersonation.Account} {(isLongLived ? "" : Commit)} {operation}",
            () => SendAsync(operation, async () => extract(await requestAsync())),
            result => isLongLived && result.Value is not null ? NodeLifetime : ReadLifetime
        );
        if (reading.Error is KubernetesCallException { StatusCode: HttpStatusCode.NotFound or HttpStatusCode.NotImplemented })
        {
            return default;
        }

        if (subject is not null && reading.Error is { } error)
        {
            Gaps.Add(PodProblem.FromFailedRequest(subject, error));
        }

        return reading;
    }

    /// <summary>Reuses a response while the request and the readable restrictions are unchanged.</summary>
    public async Task<Reading<T>> SendCachedAsync<T>(
        string operation,
        string inputs,
        Func<Task<T>> requestAsync,
        Func<Exception?, TimeSpan> getLifetime
    )
        where T : class
    {
        var quotas = await ListAsync<V1ResourceQuota>(subject: null) ?? [];
        var ranges = await ListAsync<V1LimitRange>(subject: null) ?? [];
        var digest = ContentDigest.Compute([
            inputs,
            .. quotas.Select(quota => KubernetesJson.Serialize(quota.Spec)),
            .. ranges.Select(range => range.ResourceVersion()),
        ]);
        return await cache.GetAsync(
            $"{Impersonation.Account} {Commit} {operation} {digest}",
            () => SendAsync(operation, requestAsync),
            result => getLifetime(result.Error)
        );
    }

    private bool IsRemoved<T>(T item)
        where T : IKubernetesObject<V1ObjectMeta> =>
        !Proposed.Removed.IsEmpty && Proposed.Removes(typeof(T).GetKubernetesTypeMetadata().Kind, namespaceName, item.Name());

    private static async Task<Reading<T>> SendAsync<T>(string operation, Func<Task<T>> requestAsync)
        where T : class
    {
        try
        {
            return new(await requestAsync(), Error: null);
        }
        catch (HttpOperationException exception)
        {
            return new(Value: null, new KubernetesCallException(operation, exception));
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException or IOException)
        {
            return new(Value: null, error);
        }
    }
}

internal readonly record struct Reading<T>(T? Value, Exception? Error)
    where T : class;
