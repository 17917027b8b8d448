namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>Images that pods mount as volumes (https://kubernetes.io/docs/concepts/storage/volumes/#image).</summary>
public static class VolumeImages
{
    /// <summary>Lists the images of a pod's volumes, each with the field that names it.</summary>
    /// <param name="pod">The pod settings.</param>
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
