using System.Text.RegularExpressions;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Reconcile.Rendering;

/// <summary>
/// Validates the names that a manifest specifies for its pods. For an invalid name, Kubernetes either rejects the StatefulSet, or accepts
/// it and then fails to create pods.
/// </summary>
/// <param name="containers">The names of the containers that the operator generates. The manifest may patch these containers.</param>
/// <param name="ports">The port names that the operator uses in the main container, in addition to <c>spec.portName</c>.</param>
/// <param name="withoutEffect">The validation rule for prometheus-operator features that this operator does not implement.</param>
public sealed partial class PodValidator(string[] containers, string[] ports, Rule withoutEffect)
{
    /// <summary>
    /// The prefix of the labels and annotations that the operator sets. The operator's values override any values in the manifest.
    /// </summary>
    private const string OwnPrefix = "gitops-operator.dev/";

    private static readonly string[] UpstreamContainerNames = ["config-reloader", "init-config-reloader", "thanos-sidecar"];

    private const string Label = "Use at most 63 lowercase letters, digits and hyphens, starting and ending with a letter or digit";

    /// <param name="read">The same spec with the API server's defaults applied.</param>
    public void Check(Fields spec, SpecNode read)
    {
        if (
            HasWebPort(read)
            && read["portName"].NonEmptyText is { } port
            && (port.Length > 15 || !PortName().IsMatch(port) || ports.Contains(port))
        )
        {
            var taken = ports.Length == 0 ? "" : $". Reserved names: {string.Join(", ", ports)}";
            spec.Error(
                "portName",
                $"invalid port name {DisplayText.Quoted(port)}. Use at most 15 lowercase letters, digits and hyphens, "
                    + $"with at least one letter and no leading, trailing or consecutive hyphens{taken}",
                DocumentRules.FieldValue
            );
        }

        if (read["mode"].Text != "DaemonSet" && read["serviceName"].NonEmptyText is { } service && !VolumeName.IsLabel(service))
        {
            spec.Error("serviceName", $"invalid Service name {DisplayText.Quoted(service)}. {Label}", DocumentRules.FieldValue);
        }

        if (read["storage"]["volumeClaimTemplate"]["metadata"]["name"].NonEmptyText is { } claim && !VolumeName.IsLabel(claim))
        {
            spec.Error(
                "storage",
                $"invalid volume name {DisplayText.Quoted(claim)} in volumeClaimTemplate.metadata.name. {Label}",
                DocumentRules.FieldValue
            );
        }

        WarnOfTemplateWithoutSpec(spec, read["storage"]);
        CheckVolumes(spec);
        CheckContainers(spec, "containers");
        CheckContainers(spec, "initContainers");
        CheckMetadata(spec, read["podMetadata"]);
        KubernetesFieldValidator.Check(spec, read);
    }

    /// <summary>
    /// Returns true if the operator skips a container entry because the entry patches a container that only prometheus-operator runs.
    /// </summary>
    internal static bool IsLeftOut(YamlMapping container, string[] running) =>
        !HasImage(container)
        && container["name"] is YamlScalar { Text: var name }
        && UpstreamContainerNames.Contains(name)
        && !running.Contains(name);

    private static bool HasImage(YamlMapping container) => container["image"] is YamlScalar { Type: not ScalarType.Null, Text.Length: > 0 };

    /// <summary>
    /// Returns whether the main container uses <c>spec.portName</c>. Returns false if a patch sets the container's <c>ports</c>, because
    /// the patch may rename the port.
    /// </summary>
    private bool HasWebPort(SpecNode spec) =>
        spec["listenLocal"].Boolean != true
        && !spec["containers"].Items.Any(container => container["name"].Text == containers[0] && container["ports"].Exists);

    private void WarnOfTemplateWithoutSpec(Fields spec, SpecNode storage)
    {
        var template = storage["volumeClaimTemplate"];
        if (template.Exists && !template["spec"].Exists && !storage["emptyDir"].Exists && !storage["ephemeral"].Exists)
        {
            spec.Warn(
                "storage",
                "volumeClaimTemplate has no spec, so the pods use an emptyDir and lose their data when they are deleted. "
                    + "Set volumeClaimTemplate.spec.resources.requests.storage to a size such as 50Gi",
                withoutEffect
            );
        }
    }

    /// <summary>Validates the labels and annotations of the pods.</summary>
    private static void CheckMetadata(Fields spec, SpecNode read)
    {
        foreach (var kind in (string[])["labels", "annotations"])
        {
            if ((spec.Mapping["podMetadata"] as YamlMapping)?[kind] is not YamlMapping pairs)
            {
                continue;
            }

            var fields = new Fields(pairs, $"spec.podMetadata.{kind}", spec.Findings);
            foreach (
                var key in pairs.Entries.Select(entry => entry.Key).Where(key => !key.Text.StartsWith(OwnPrefix, StringComparison.Ordinal))
            )
            {
                MetadataReader.CheckPair(fields, key, read[kind][key.Text].Text ?? "", isLabel: kind == "labels");
            }
        }
    }

    private void CheckContainers(Fields spec, string list)
    {
        var known = new HashSet<string>(containers, StringComparer.Ordinal);
        foreach (var (index, item) in ((spec.Mapping[list] as YamlSequence)?.Items ?? []).Index())
        {
            if (item is not YamlMapping container || container["name"] is not YamlScalar { Text: var name } at || containers.Contains(name))
            {
                continue;
            }

            var path = $"spec.{list}[{index}]";
            if (!VolumeName.IsLabel(name) || !known.Add(name))
            {
                spec.Findings.ErrorOf(
                    at,
                    at.Location,
                    $"{path}.name",
                    $"invalid or duplicate container name {DisplayText.Quoted(name)}. {Label}",
                    DocumentRules.FieldValue
                );
            }
            else if (HasImage(container))
            {
                continue;
            }
            else if (UpstreamContainerNames.Contains(name))
            {
                spec.Findings.RemoveRejectionsBelow(path);
                WarnOfMissingContainer(spec, container, at, path);
            }
            else
            {
                spec.Findings.Error(
                    at.Location,
                    $"{path}.image",
                    "missing required field. Specify the container image",
                    DocumentRules.MissingField
                );
            }
        }
    }

    /// <summary>A reloader's <c>env</c> list still has an effect, because it defines configuration variables.</summary>
    private void WarnOfMissingContainer(Fields spec, YamlMapping container, YamlScalar name, string path)
    {
        var cause = $"because the pod has no {name.Text} container";
        if (name.Text == "thanos-sidecar" || (container["env"] ?? container["envFrom"]) is not YamlSequence { Items.Count: > 0 })
        {
            spec.Findings.Warn(name.Location, path, $"this entry has no effect, {cause}. Remove the entry", withoutEffect);
            return;
        }

        foreach (var (key, _) in container.Entries.Where(entry => entry.Key.Text is not ("name" or "env")))
        {
            var fix =
                key.Text == "envFrom"
                    ? "List each variable in env instead, with valueFrom.secretKeyRef or valueFrom.configMapKeyRef"
                    : "Remove only this field";
            spec.Findings.Warn(key.Location, FindingList.Below(path, key.Text), $"this field has no effect, {cause}. {fix}", withoutEffect);
        }
    }

    private static void CheckVolumes(Fields spec)
    {
        var known = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (index, item) in ((spec.Mapping["volumes"] as YamlSequence)?.Items ?? []).Index())
        {
            if ((item as YamlMapping)?["name"] is not YamlScalar { Text: var name } at)
            {
                continue;
            }

            if (FindVolumeNameError(name, known) is { } fault)
            {
                spec.Findings.ErrorOf(at, at.Location, $"spec.volumes[{index}].name", fault, DocumentRules.FieldValue);
            }
        }
    }

    /// <param name="known">
    /// The names of the volumes that appear earlier in the list. If <c>name</c> is valid, this method adds it to the set.
    /// </param>
    private static string? FindVolumeNameError(string name, HashSet<string> known)
    {
        if (!VolumeName.IsLabel(name))
        {
            return $"invalid volume name {DisplayText.Quoted(name)}. {Label}";
        }

        return known.Add(name) ? null : $"duplicate volume name {DisplayText.Quoted(name)}. Use a unique name for each volume";
    }

    [GeneratedRegex(@"\A(?=.*[a-z])[a-z0-9]+(?:-[a-z0-9]+)*\z", RegexOptions.CultureInvariant)]
    private static partial Regex PortName();
}
