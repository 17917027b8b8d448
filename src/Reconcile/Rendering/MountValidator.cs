using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Reconcile.Rendering;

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
            foreach (var (index, container) in ((specYaml[listName] as YamlSequence)?.Items ?? []).Index())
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
        foreach (var (index, item) in ((container["volumeMounts"] as YamlSequence)?.Items ?? []).Index())
        {
            var field = $"{path}.volumeMounts[{index}]";
            if (item is not YamlMapping mount)
            {
                continue;
            }

            if (mount["name"] is YamlScalar { Text: var name } nameNode && !_volumes.Contains(name) && !isOwnVolume(name))
            {
                findings.AddValueError(
                    nameNode,
                    nameNode.Location,
                    $"{field}.name",
                    $"the pod has no volume named {DisplayText.Quote(name)}. Add the volume to spec.volumes, or use an existing volume",
                    DocumentRules.FieldValue
                );
            }

            if (mount["mountPath"] is YamlScalar { Text: var folder } pathNode && (folder.Length == 0 || !paths.Add(folder)))
            {
                findings.AddValueError(
                    pathNode,
                    pathNode.Location,
                    $"{field}.mountPath",
                    $"empty or duplicate mount path {DisplayText.Quote(folder)}. Use a different path for each volume",
                    DocumentRules.FieldValue
                );
            }
        }
    }
}
