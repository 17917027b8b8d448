using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Monitoring.PodSpecs;

/// <summary>Validates the volume mounts in a manifest. Kubernetes rejects a pod that mounts an undefined volume.</summary>
/// <param name="containers">The names of the containers that the operator generates. The manifest may patch these containers.</param>
/// <param name="isOwnVolume">Returns whether the operator adds a volume with this name to the pod.</param>
public sealed class MountValidator(FindingList findings, SpecNode spec, string[] containers, Func<string, bool> isOwnVolume)
{
    private readonly HashSet<string> _volumes =
    [
        .. spec["volumes"].Items.Select(volume => volume["name"].Text).OfType<string>(),
        .. spec["secrets"].Texts.Select(PodFields.GetSecretVolumeName),
        .. spec["configMaps"].Texts.Select(PodFields.GetConfigMapVolumeName),
        .. spec["storage"]["volumeClaimTemplate"]["metadata"]["name"].NonEmptyText is { } claim ? [claim] : Array.Empty<string>(),
    ];

    public void Check(YamlMapping specYaml)
    {
        CheckMounts(specYaml, "spec");
        if (specYaml["thanos"] is YamlMapping thanos)
        {
            CheckMounts(thanos, "spec.thanos");
        }

        foreach (var listName in (string[])["containers", "initContainers"])
        {
            var items = (specYaml[listName] as YamlSequence)?.Items ?? [];
            foreach (var (index, container) in items.Index())
            {
                if (container is YamlMapping mapping && !PodValidator.IsSkipped(mapping, containers))
                {
                    CheckMounts(mapping, $"spec.{listName}[{index}]");
                }
            }
        }
    }

    private void CheckMounts(YamlMapping container, string path)
    {
        var paths = new HashSet<string>(StringComparer.Ordinal);
        bool TryClaimPath(string mountPath) => mountPath.Length > 0 && paths.Add(mountPath);
        var mounts = (container["volumeMounts"] as YamlSequence)?.Items ?? [];
        foreach (var (index, item) in mounts.Index())
        {
            var field = $"{path}.volumeMounts[{index}]";
            if (item is not YamlMapping mount)
            {
                continue;
            }

            if (mount["name"] is YamlScalar { Text: var name } nameNode && !_volumes.Contains(name) && !isOwnVolume(name))
            {
                var error =
                    $"the pod has no volume named {DisplayText.Quote(name)}. Add the volume to spec.volumes, or use an existing volume";
                findings.AddValueError(nameNode, nameNode.Location, $"{field}.name", error, ManifestRules.FieldValue);
            }

            if (mount["mountPath"] is YamlScalar { Text: var folder } pathNode && !TryClaimPath(folder))
            {
                var error = $"empty or duplicate mount path {DisplayText.Quote(folder)}. Use a different path for each volume";
                findings.AddValueError(pathNode, pathNode.Location, $"{field}.mountPath", error, ManifestRules.FieldValue);
            }
        }
    }
}
