using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>What Kubernetes refuses of volumes and of what they are made from.</summary>
internal static class VolumeFaults
{
    public static IEnumerable<StructureFault> Find(string type, YamlMapping structure, string path) =>
        type switch
        {
            "AzureDisk" => OfAzure(structure),
            "ConfigMap" or "ConfigMap2" => OfName(structure),
            "KeySelector" when path.EndsWith("KeyRef", StringComparison.Ordinal) => OfName(structure),
            "Fc" => OfFibreChannel(structure),
            "VolumeClaimTemplate" => OfClaim(structure, isEphemeral: path.Contains("ephemeral", StringComparison.Ordinal)),
            _ => [],
        };

    private static IEnumerable<StructureFault> OfName(YamlMapping reference) =>
        reference["name"].TextOf() is null or "" ? [StructureFault.Missing(reference, "name", "give the name of the object")] : [];

    private static IEnumerable<StructureFault> OfAzure(YamlMapping disk)
    {
        var start = disk["kind"].TextOf() == "Managed" ? "/subscriptions/" : "https://";
        return disk["diskURI"].TextOf() is { } uri && !uri.StartsWith(start, StringComparison.Ordinal)
            ? [StructureFault.Value(disk, "diskURI", $"begins with {start} for a disk of this kind")]
            : [];
    }

    private static IEnumerable<StructureFault> OfFibreChannel(YamlMapping volume)
    {
        var byTarget = volume["targetWWNs"].HasItems();
        if (byTarget == volume["wwids"].HasItems())
        {
            yield return StructureFault.Value(volume, "targetWWNs", "give either these, with lun, or wwids");
        }
        else if (byTarget && volume["lun"].TextOf() is null)
        {
            yield return StructureFault.Missing(volume, "lun", "targetWWNs need it");
        }
    }

    /// <param name="isEphemeral">Kubernetes makes it for each pod, and the operator puts nothing into it.</param>
    private static IEnumerable<StructureFault> OfClaim(YamlMapping template, bool isEphemeral)
    {
        if (template["spec"] is not YamlMapping spec)
        {
            yield break;
        }

        if (isEphemeral && !spec["accessModes"].HasItems())
        {
            yield return StructureFault.Value(template, "spec", "accessModes is missing; give [ReadWriteOnce]");
        }

        if (((spec["resources"] as YamlMapping)?["requests"] as YamlMapping)?["storage"].TextOf() is null)
        {
            yield return StructureFault.Value(template, "spec", "resources.requests.storage is missing; give a size such as 50Gi");
        }
    }
}
