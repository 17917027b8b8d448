using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Replaces the parts of a cached object with equal parts that are already in memory. A pod repeats its StatefulSet's template, the members
/// of a cluster differ in few fields, and all objects with the same structure have the same <c>managedFields</c>. Cached objects must
/// therefore never be modified.
/// </summary>
internal static class SharedParts
{
    private const int MinCleanupCount = 1_000;

    private static readonly Lock PoolLock = new();

    /// <summary>The parts by the digest of their type and content. An entry does not keep its part alive.</summary>
    private static readonly Dictionary<UInt128, WeakReference> Pool = [];

    private static int _cleanupCount = MinCleanupCount;

    public static void ShareParts(IKubernetesObject<V1ObjectMeta> item)
    {
        ShareMetadata(item.Metadata);
        switch (item)
        {
            case V1Pod { Spec: { } pod }:
                SharePodSpec(pod);
                break;
            case V1StatefulSet { Spec: { Template.Spec: { } pod } set }:
                set.Selector = Share(set.Selector);
                set.VolumeClaimTemplates = Share(set.VolumeClaimTemplates);
                ShareMetadata(set.Template.Metadata);
                SharePodSpec(pod);
                break;
            case V1PersistentVolumeClaim { Spec: { } claim }:
                claim.Resources = Share(claim.Resources);
                break;
        }
    }

    public static void ShareMetadata(V1ObjectMeta? metadata)
    {
        if (metadata is null)
        {
            return;
        }

        metadata.Labels = Share(metadata.Labels)?.AsReadOnly();
        metadata.Annotations = Share(metadata.Annotations)?.AsReadOnly();
        foreach (var entry in metadata.ManagedFields ?? [])
        {
            entry.FieldsV1 = Share(entry.FieldsV1);
        }
    }

    private static void SharePodSpec(V1PodSpec pod)
    {
        pod.Affinity = Share(pod.Affinity);
        pod.SecurityContext = Share(pod.SecurityContext);
        pod.Volumes = pod.Volumes?.Select(Share).ToList();
        foreach (var container in pod.Containers ?? [])
        {
            container.Args = Share(container.Args);
            container.Env = Share(container.Env);
            container.Ports = Share(container.Ports);
            container.Resources = Share(container.Resources);
            container.VolumeMounts = Share(container.VolumeMounts);
            container.SecurityContext = Share(container.SecurityContext);
            container.LivenessProbe = Share(container.LivenessProbe);
            container.ReadinessProbe = Share(container.ReadinessProbe);
        }
    }

    private static T? Share<T>(T? part)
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
            if (Pool.GetValueOrDefault(digest)?.Target is T shared)
            {
                return shared;
            }

            RemoveCollectedParts();
            Pool[digest] = new(part);
            return part;
        }
    }

    private static void RemoveCollectedParts()
    {
        if (Pool.Count < _cleanupCount)
        {
            return;
        }

        foreach (var (digest, _) in Pool.Where(entry => !entry.Value.IsAlive))
        {
            Pool.Remove(digest);
        }

        _cleanupCount = Math.Max(MinCleanupCount, Pool.Count + (Pool.Count / 2));
    }
}
