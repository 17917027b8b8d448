namespace GitOpsOperator.Reconcile.Preflight.Restarts;

/// <summary>An object without which the kubelet does not start a pod. The API server does not check these references.</summary>
/// <param name="Key">A key that the Secret or ConfigMap must contain, or null.</param>
internal sealed record PodReference(string Kind, string Name, string? Key = null)
{
    public const string Secret = "Secret";
    public const string ConfigMap = "ConfigMap";
    public const string Claim = "PVC";

    public static IEnumerable<PodReference> List(V1PodSpec pod) =>
        [.. (pod.Volumes ?? []).SelectMany(List), .. (pod.Containers ?? []).Concat(pod.InitContainers ?? []).SelectMany(List)];

    public static IEnumerable<PodReference> List(V1Volume volume) =>
        [
            .. List(Secret, volume.Secret?.SecretName, volume.Secret?.Optional, volume.Secret?.Items),
            .. List(ConfigMap, volume.ConfigMap?.Name, volume.ConfigMap?.Optional, volume.ConfigMap?.Items),
            .. List(Claim, volume.PersistentVolumeClaim?.ClaimName, isOptional: false),
            .. (volume.Projected?.Sources ?? []).SelectMany(List),
        ];

    private static IEnumerable<PodReference> List(V1VolumeProjection source) =>
        [
            .. List(Secret, source.Secret?.Name, source.Secret?.Optional, source.Secret?.Items),
            .. List(ConfigMap, source.ConfigMap?.Name, source.ConfigMap?.Optional, source.ConfigMap?.Items),
        ];

    private static IEnumerable<PodReference> List(V1Container container) =>
        [.. (container.EnvFrom ?? []).SelectMany(List), .. (container.Env ?? []).SelectMany(List)];

    private static IEnumerable<PodReference> List(V1EnvFromSource source) =>
        [
            .. List(Secret, source.SecretRef?.Name, source.SecretRef?.Optional),
            .. List(ConfigMap, source.ConfigMapRef?.Name, source.ConfigMapRef?.Optional),
        ];

    private static IEnumerable<PodReference> List(V1EnvVar variable) =>
        variable.ValueFrom switch
        {
            { SecretKeyRef: { Optional: not true, Name.Length: > 0 } secret } => [new(Secret, secret.Name, secret.Key)],
            { ConfigMapKeyRef: { Optional: not true, Name.Length: > 0 } configMap } => [new(ConfigMap, configMap.Name, configMap.Key)],
            _ => [],
        };

    private static IEnumerable<PodReference> List(string kind, string? name, bool? isOptional, IList<V1KeyToPath>? mountedKeys = null)
    {
        if (string.IsNullOrEmpty(name) || isOptional.GetValueOrDefault())
        {
            return [];
        }

        if (mountedKeys is null or [])
        {
            return [new PodReference(kind, name)];
        }

        return mountedKeys.Select(mountedKey => new PodReference(kind, name, mountedKey?.Key));
    }
}
