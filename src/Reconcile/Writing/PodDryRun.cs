using System.Net;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Caching;
using GitOpsOperator.Reconcile.Deciding;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Writing;

/// <summary>
/// Validates a pod template with a server-side dry run. It submits a pod, because Pod Security applies only to pods, and older API servers
/// do not validate the pod spec of a StatefulSet.
/// </summary>
public sealed class PodDryRun(IKubernetes client, KubernetesView view, TimeProvider time)
{
    /// <summary>A hanging webhook must not stop repairs and certificate renewals.</summary>
    private static readonly TimeSpan DefaultWait = TimeSpan.FromSeconds(5);

    /// <summary>A change can wait for days, and each dry run calls the admission webhooks.</summary>
    private readonly BackgroundResults<PodCheck?> _results = new(time, lifetime: TimeSpan.FromSeconds(10));

    private static PodCheck NoResponse =>
        PodCheck.CreateUnchecked("the API server or an admission webhook did not respond", PodDoubt.NoResponse);

    /// <summary>Returns null if the API server accepts the pod of <paramref name="next"/>.</summary>
    /// <param name="current">The StatefulSet before the change, or null for a new cluster.</param>
    /// <param name="maxWait">A slower dry run continues in the background, and a later call returns its result.</param>
    public async Task<PodCheck?> CheckAsync(
        V1StatefulSet next,
        V1StatefulSet? current,
        CancellationToken cancellationToken,
        TimeSpan? maxWait = null
    )
    {
        var (pod, currentPod) = (CreatePod(next), current?.Spec is null ? null : CreatePod(current));
        var result = await _results.GetAsync(
            KubernetesJson.Serialize(new[] { pod, currentPod }),
            () => TryValidateAsync(pod, currentPod),
            maxWait ?? DefaultWait,
            pending: NoResponse,
            cancellationToken
        );
        return (result, FindMissingObjects(next)) switch
        {
            ({ Warning: { } doubt } check, { } missing) => (check.Doubt == PodDoubt.NoResponse ? check : missing) with
            {
                Warning = $"{missing.Warning}. In addition, {doubt}",
            },
            var (check, missing) => check ?? missing,
        };
    }

    /// <summary><see cref="BoundedCalls"/> limits the duration of each request.</summary>
    private async Task<PodCheck?> TryValidateAsync(V1Pod next, V1Pod? current)
    {
        try
        {
            return await ValidateAsync(next, current);
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            return NoResponse;
        }
    }

    private async Task<PodCheck?> ValidateAsync(V1Pod next, V1Pod? current)
    {
        if (await FindRejectionAsync(next) is not { } error)
        {
            return null;
        }

        // Quotas are checked last, and still count the pod that the new pod replaces.
        if (ExceedsQuota(error))
        {
            return PodCheck.CreateUnchecked(error.Message, PodDoubt.MayFail);
        }

        // A policy may reject every pod that this account creates, and still admit the pods of a controller.
        async Task<bool> IsOnlyNewPodRefusedAsync() =>
            RefusedWrite.FindBlocker(error, next.Namespace()) is not null
            && current is not null
            && (await FindRejectionAsync(current) is not { } currentError || ExceedsQuota(currentError));
        var isCausedByChange = IsIndependentOfAccount(error) || await IsOnlyNewPodRefusedAsync();
        const string Fix =
            "Correct the manifest, or provide the object or exemption that the message names. The operator retries automatically";
        return isCausedByChange
            ? new(new(ReconcileBlockers.WriteRefused, error.Message, Fix), null)
            : PodCheck.CreateUnchecked(error.Message, Classify(error));
    }

    private static PodDoubt Classify(KubernetesCallException error) =>
        error.StatusCode switch
        {
            HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError => PodDoubt.NoResponse,
            HttpStatusCode.Forbidden when error.Message.Contains(" cannot create resource ", StringComparison.Ordinal) =>
                PodDoubt.NoPermission,
            _ => PodDoubt.MayFail,
        };

    /// <summary>
    /// The API server accepts a pod whose ConfigMaps or PVCs do not exist. This is only a warning, because another tool may create them
    /// from the same commit. The operator's own objects start with the StatefulSet's name, and are created later. Users' Secrets are not
    /// watched.
    /// </summary>
    private PodCheck? FindMissingObjects(V1StatefulSet set)
    {
        var pod = set.Spec.Template.Spec;
        string[] missingObjects =
        [
            .. from name in ListRequiredConfigMaps(pod).Distinct() where IsMissing(view.ConfigMaps, name) select $"ConfigMap {name}",
            .. from volume in pod.Volumes ?? []
            where IsMissing(view.Claims, volume.PersistentVolumeClaim?.ClaimName)
            select $"PVC {volume.PersistentVolumeClaim.ClaimName}",
        ];
        return missingObjects is [_, ..]
            ? new(null, $"the new pod cannot start until these objects exist: {string.Join(", ", missingObjects)}")
            : null;

        bool IsMissing<T>(CachedKind<T> objects, string? name)
            where T : class, IKubernetesObject<V1ObjectMeta> =>
            name?.StartsWith(set.Name(), StringComparison.Ordinal) == false && objects.Find(set.Namespace(), name) is null;
    }

    private static IEnumerable<string?> ListRequiredConfigMaps(V1PodSpec pod)
    {
        var volumes = pod.Volumes ?? [];
        var containers = (pod.Containers ?? []).Concat(pod.InitContainers ?? []).ToList();
        (string? Name, bool? IsOptional)[] references =
        [
            .. from volume in volumes select (volume.ConfigMap?.Name, volume.ConfigMap?.Optional),
            .. from volume in volumes
            from source in volume.Projected?.Sources ?? []
            select (source.ConfigMap?.Name, source.ConfigMap?.Optional),
            .. from container in containers
            from source in container.EnvFrom ?? []
            select (source.ConfigMapRef?.Name, source.ConfigMapRef?.Optional),
            .. from container in containers
            from variable in container.Env ?? []
            select (variable.ValueFrom?.ConfigMapKeyRef?.Name, variable.ValueFrom?.ConfigMapKeyRef?.Optional),
        ];
        return references.Where(reference => reference.IsOptional != true).Select(reference => reference.Name);
    }

    private static bool ExceedsQuota(KubernetesCallException error) => error.Message.Contains("exceeded quota", StringComparison.Ordinal);

    private static bool IsIndependentOfAccount(KubernetesCallException error) =>
        (error.StatusCode == HttpStatusCode.UnprocessableEntity && !RefusedWrite.IsDeniedByAdmission(error))
        || error.Message.Contains("violates PodSecurity", StringComparison.Ordinal);

    private async Task<KubernetesCallException?> FindRejectionAsync(V1Pod pod)
    {
        try
        {
            await client.CoreV1.CreateNamespacedPodAsync(pod, pod.Namespace(), dryRun: "All", fieldManager: ObjectLabels.FieldManager);
            return null;
        }
        catch (HttpOperationException response)
        {
            return new KubernetesCallException("create the pod in a dry run", response);
        }
    }

    private static V1Pod CreatePod(V1StatefulSet set)
    {
        var pod = KubernetesJson.Deserialize<V1Pod>(KubernetesJson.Serialize(set.Spec.Template)).Initialize();
        pod.Metadata.Name = $"{set.Name()}-dry-run";
        pod.Metadata.NamespaceProperty = set.Namespace();
        var claims = (set.Spec.VolumeClaimTemplates ?? []).Select(claim => claim.Name()).ToArray();
        pod.Spec.Volumes =
        [
            .. (pod.Spec.Volumes ?? []).Where(volume => !claims.Contains(volume.Name)),
            .. claims.Select(name => new V1Volume
            {
                Name = name,
                PersistentVolumeClaim = new() { ClaimName = $"{name}-{set.Name()}-0" },
            }),
        ];
        return pod;
    }
}
