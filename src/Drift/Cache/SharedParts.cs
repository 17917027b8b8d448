using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Replaces the parts of a cached object with equal parts that are already in memory. A pod repeats its StatefulSet's template, the members
/// of a cluster differ in few fields, and all objects with the same structure have the same <c>managedFields</c>. Cached objects must
/// therefore never be modified.
/// </summary>
internal static class SharedParts
{
    private const int MinCleanupThreshold = 1_000;

    private static readonly Lock PoolLock = new();

    /// <summary>The parts by the digest of their type and content. An entry does not keep its part alive.</summary>
    private static readonly Dictionary<UInt128, WeakReference> Pool = [];

    private static int _cleanupThreshold = MinCleanupThreshold;

    public static void InternParts(IKubernetesObject<V1ObjectMeta> cachedObject)
    {
        InternMetadata(cachedObject.Metadata);
        switch (cachedObject)
        {
            case V1Pod { Spec: { } podSpec }:
                InternPodSpec(podSpec);
                break;
            case V1StatefulSet { Spec: { Template.Spec: { } podSpec } statefulSetSpec }:
                statefulSetSpec.Selector = Intern(statefulSetSpec.Selector);
                statefulSetSpec.VolumeClaimTemplates = Intern(statefulSetSpec.VolumeClaimTemplates);
                InternMetadata(statefulSetSpec.Template.Metadata);
                InternPodSpec(podSpec);
                break;
            case V1PersistentVolumeClaim { Spec: { } claimSpec }:
                claimSpec.Resources = Intern(claimSpec.Resources);
                break;
        }
    }

    public static void InternMetadata(V1ObjectMeta? metadata)
    {
        if (metadata is null)
        {
            return;
        }

        metadata.Labels = Intern(metadata.Labels)?.AsReadOnly();
        metadata.Annotations = Intern(metadata.Annotations)?.AsReadOnly();
        foreach (var entry in metadata.ManagedFields ?? [])
        {
            entry.FieldsV1 = Intern(entry.FieldsV1);
        }
    }

    private static void InternPodSpec(V1PodSpec podSpec)
    {
        podSpec.Affinity = Intern(podSpec.Affinity);
        podSpec.SecurityContext = Intern(podSpec.SecurityContext);
        podSpec.Volumes = podSpec.Volumes?.Select(Intern).ToList();
        foreach (var container in podSpec.Containers ?? [])
        {
            container.Args = Intern(container.Args);
            container.Env = Intern(container.Env);
            container.Ports = Intern(container.Ports);
            container.Resources = Intern(container.Resources);
            container.VolumeMounts = Intern(container.VolumeMounts);
            container.SecurityContext = Intern(container.SecurityContext);
            container.LivenessProbe = Intern(container.LivenessProbe);
            container.ReadinessProbe = Intern(container.ReadinessProbe);
        }
    }

    private static T? Intern<T>(T? part)
        where T : class
    {
        if (part is null)
        {
            return null;
        }

        var content = Encoding.UTF8.GetBytes($"{part.GetType().TypeHandle.Value} {KubernetesJson.Serialize(part)}");
        var digest = BinaryPrimitives.ReadUInt128LittleEndian(SHA256.HashData(content));
        lock (PoolLock)
        {
            if (Pool.GetValueOrDefault(digest)?.Target is T pooledPart)
            {
                return pooledPart;
            }

            RemoveCollectedPartsIfPoolIsLarge();
            Pool[digest] = new(part);
            return part;
        }
    }

    private static void RemoveCollectedPartsIfPoolIsLarge()
    {
        if (Pool.Count < _cleanupThreshold)
        {
            return;
        }

        foreach (var (digest, partReference) in Pool)
        {
            if (!partReference.IsAlive)
            {
                Pool.Remove(digest);
            }
        }

        _cleanupThreshold = Math.Max(MinCleanupThreshold, Pool.Count + (Pool.Count / 2));
    }
}
