using GitOpsOperator.Specs;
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
        .. spec["secrets"].Texts.Select(PodFields.SecretVolume),
        .. spec["configMaps"].Texts.Select(PodFields.ConfigMapVolume),
        .. spec["storage"]["volumeClaimTemplate"]["metadata"]["name"].NonEmptyText is { } claim ? [claim] : Array.Empty<string>(),
    ];

    public void Check(YamlMapping written)
    {
        CheckMounts(written, "spec");
        if (written["thanos"] is YamlMapping thanos)
        {
            CheckMounts(thanos, "spec.thanos");
        }

        foreach (var list in (string[])["containers", "initContainers"])
        {
            foreach (var (index, container) in ((written[list] as YamlSequence)?.Items ?? []).Index())
            {
                if (container is YamlMapping mapping && !PodValidator.IsLeftOut(mapping, containers))
                {
                    CheckMounts(mapping, $"spec.{list}[{index}]");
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

            if (mount["name"] is YamlScalar { Text: var name } at && !_volumes.Contains(name) && !isOwnVolume(name))
            {
                findings.ErrorOf(
                    at,
                    at.Location,
                    $"{field}.name",
                    $"the pod has no volume named {DisplayText.Quoted(name)}. Add the volume to spec.volumes, or use an existing volume",
                    DocumentRules.FieldValue
                );
            }

            if (mount["mountPath"] is YamlScalar { Text: var folder } place && (folder.Length == 0 || !paths.Add(folder)))
            {
                findings.ErrorOf(
                    place,
                    place.Location,
                    $"{field}.mountPath",
                    $"empty or duplicate mount path {DisplayText.Quoted(folder)}. Use a different path for each volume",
                    DocumentRules.FieldValue
                );
            }
        }
    }
}
