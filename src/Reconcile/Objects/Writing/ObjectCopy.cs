namespace GitOpsOperator.Reconcile.Objects.Writing;

internal static class ObjectCopy
{
    /// <summary>Returns a deep copy with the given name. Cached objects are shared, so they must never be modified.</summary>
    public static T Rename<T>(T item, string name)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        var copy = KubernetesJson.Deserialize<T>(KubernetesJson.Serialize(item));
        copy.Metadata.Name = name;
        return copy;
    }
}
