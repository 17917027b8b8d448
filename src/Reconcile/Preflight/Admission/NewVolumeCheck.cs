using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Preflight.Restarts;

namespace GitOpsOperator.Reconcile.Preflight.Admission;

/// <summary>Checks that a new PVC can get a volume, from a StorageClass or from an existing PersistentVolume.</summary>
internal sealed class NewVolumeCheck(Surroundings surroundings)
{
    private const string Subject = "storage classes";

    private readonly HashSet<string> _reservedVolumes = [];

    public async Task<string?> FindDefaultClassAsync() =>
        DefaultStorageClass.Choose(await surroundings.ListAfterChangeAsync<V1StorageClass>(Subject) ?? []);

    /// <param name="className">Null for the default class. An empty name requests a volume without a class.</param>
    public async Task<PodProblem?> ReserveOrFindProblemAsync(string? className, IDictionary<string, ResourceQuantity>? requests = null)
    {
        className ??= await FindDefaultClassAsync();
        if (className is "" || surroundings.TryAssume(V1StorageClass.KubeKind, className ?? "", isNamespaced: false))
        {
            return null;
        }

        var classes = await surroundings.ListAsync<V1StorageClass>(Subject);
        var provisioner = classes?.FirstOrDefault(storageClass => storageClass.Name() == className)?.Provisioner;
        if (classes is null || provisioner is not (null or "kubernetes.io/no-provisioner"))
        {
            return null;
        }

        var volumes = await surroundings.ListAsync<V1PersistentVolume>("static volumes");
        var freeVolume = volumes
            ?.Where(volume => volume.Status?.Phase == "Available" && !_reservedVolumes.Contains(volume.Name()))
            .Where(volume => (volume.Spec.StorageClassName ?? "") == (className ?? ""))
            .Where(volume => GetBytes(volume.Spec.Capacity) >= GetBytes(requests))
            .MinBy(volume => GetBytes(volume.Spec.Capacity));
        if (freeVolume is not null)
        {
            _reservedVolumes.Add(freeVolume.Name());
            return null;
        }

        if (provisioner is not null)
        {
            return volumes is null
                ? null
                : new(
                    PodVerdict.MayFail,
                    $"StorageClass {className} has too few available PersistentVolumes of the requested size",
                    "Create a PersistentVolume for each new PVC"
                );
        }

        var requirement = className is null ? "a default StorageClass, but there is none" : $"the missing StorageClass {className}";
        return new(
            PodVerdict.MayFail,
            $"the new volume needs {requirement}",
            "Set storageClassName to a name that `kubectl get storageclasses` lists"
        );
    }

    /// <summary>Null stands for the default class.</summary>
    public static List<string?> ListNewStorageClassNames(V1StatefulSet newSet, V1PodSpec currentPodSpec)
    {
        var boundVolumeNames = (currentPodSpec.Volumes ?? [])
            .Where(volume => volume.PersistentVolumeClaim is not null)
            .Select(volume => volume.Name);
        var newClaims = (newSet.Spec.VolumeClaimTemplates ?? []).ExceptBy(boundVolumeNames, claim => claim.Name());
        var newClaimClasses = newClaims.Select(claim => claim.Spec?.StorageClassName);
        var newEphemeralClasses = ListEphemeralClasses(newSet.Spec.Template.Spec).Except(ListEphemeralClasses(currentPodSpec));
        return [.. newClaimClasses.Union(newEphemeralClasses)];
    }

    private static decimal GetBytes(IDictionary<string, ResourceQuantity>? amounts) =>
        amounts is not null && amounts.TryGetValue("storage", out var size) ? size.ToDecimal() : 0;

    private static IEnumerable<string?> ListEphemeralClasses(V1PodSpec pod) =>
        (pod.Volumes ?? [])
            .Where(volume => volume.Ephemeral is not null)
            .Select(volume => volume.Ephemeral.VolumeClaimTemplate?.Spec?.StorageClassName);
}
