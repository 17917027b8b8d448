namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>Images that pods mount as volumes (https://kubernetes.io/docs/concepts/storage/volumes/#image).</summary>
public static class VolumeImages
{
    /// <param name="path">The path of the pod settings in the manifest, such as <c>spec</c>.</param>
    public static IEnumerable<(string Field, string Image)> Find(SpecNode pod, string path)
    {
        foreach (var (index, volume) in pod["volumes"].Items.Index())
        {
            if (volume["image"]["reference"].NonEmptyText is { } image)
            {
                yield return ($"{path}.volumes[{index}].image.reference", image);
            }
        }
    }
}
