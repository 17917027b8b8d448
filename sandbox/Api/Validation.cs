using System.Text;
using System.Text.Json.Nodes;
using GitOpsOperator.Sandbox.Api.Definitions;
using k8s.Models;

namespace GitOpsOperator.Sandbox.Api;

/// <summary>
/// The Kubernetes validation rules that are relevant to this project's objects: names, labels, immutable fields and required fields.
/// </summary>
internal static class Validation
{
    /// <summary>The maximum total size of the values in a Secret or ConfigMap, in bytes.</summary>
    private const int MaxDataBytes = 1 << 20;

    /// <summary>The maximum total size of an object's annotation keys and values, in bytes.</summary>
    private const int MaxAnnotationBytes = 256 << 10;

    private static readonly string[] StatefulSetMayChange =
    [
        "replicas",
        "ordinals",
        "template",
        "updateStrategy",
        "revisionHistoryLimit",
        "persistentVolumeClaimRetentionPolicy",
        "minReadySeconds",
    ];

    /// <exception cref="ApiException">422 with all validation errors.</exception>
    public static void Check(ResourceKind kind, JsonObject node, JsonObject? before)
    {
        var faults = new List<InvalidField>();
        Metadata(kind, node, before, faults);
        kind.Definition?.Rules.Check(node, faults);
        switch (kind.Kind)
        {
            case "CustomResourceDefinition":
                _ = CrdKind.Read(node);
                break;
            case "StatefulSet":
                StatefulSet(node, before, faults);
                break;
            case "DaemonSet" or "Deployment":
                Template(node.Object("spec"), [], faults);
                break;
            case "Pod":
                Pod(node, before, faults);
                break;
            case "PersistentVolumeClaim":
                Claim(node, before, faults);
                break;
            case "Service":
                Service(node, before, faults);
                break;
            case "ConfigMap" or "Secret":
                Data(kind, node, before, faults);
                break;
        }

        if (faults.Count > 0)
        {
            throw ApiException.Invalid(kind, node.Text("metadata", "name") ?? "", faults);
        }
    }

    private static void Metadata(ResourceKind kind, JsonObject node, JsonObject? before, List<InvalidField> faults)
    {
        var name = node.Text("metadata", "name") ?? "";
        if (!(kind.SubdomainName ? Names.IsSubdomain(name) : Names.IsLabel(name)))
        {
            faults.Add(InvalidField.Value("metadata.name", name, kind.SubdomainName ? Names.SubdomainAllowed : Names.LabelAllowed));
        }

        if (
            (node.At("metadata", "annotations") as JsonObject ?? []).Sum(entry => Bytes(entry.Key) + Bytes($"{entry.Value}"))
            > MaxAnnotationBytes
        )
        {
            faults.Add(InvalidField.TooLong("metadata.annotations", MaxAnnotationBytes));
        }

        Labels(node.At("metadata", "labels") as JsonObject, "metadata.labels", faults);
        var index = 0;
        foreach (var owner in node.Items("metadata", "ownerReferences"))
        {
            foreach (var field in (string[])["apiVersion", "kind", "name", "uid"])
            {
                if (owner.Text(field) is not { Length: > 0 })
                {
                    faults.Add(InvalidField.Required($"metadata.ownerReferences[{index}].{field}", "must not be empty"));
                }
            }

            index++;
        }

        if (before.Text("metadata", "deletionTimestamp") is not null)
        {
            var known = (before.At("metadata", "finalizers") as JsonArray ?? [])
                .Select(finalizer => finalizer!.GetValue<string>())
                .ToHashSet();
            var added = (node.At("metadata", "finalizers") as JsonArray ?? [])
                .Select(finalizer => finalizer!.GetValue<string>())
                .Where(finalizer => !known.Contains(finalizer))
                .ToList();
            if (added.Count > 0)
            {
                faults.Add(
                    InvalidField.Forbidden(
                        "metadata.finalizers",
                        $"no new finalizers can be added if the object is being deleted, found new finalizers [{string.Join(", ", added)}]"
                    )
                );
            }
        }
    }

    private static void Labels(JsonObject? labels, string path, List<InvalidField> faults)
    {
        foreach (var (key, value) in labels ?? [])
        {
            var name = key[(key.IndexOf('/', StringComparison.Ordinal) + 1)..];
            if (!Names.IsLabelValue(name))
            {
                faults.Add(
                    InvalidField.Value(
                        path,
                        key,
                        "name part must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an "
                            + "alphanumeric character"
                    )
                );
            }

            var text = value?.GetValue<string>() ?? "";
            if (text.Length > 0 && !Names.IsLabelValue(text))
            {
                faults.Add(InvalidField.Value(path, text, Names.LabelValueAllowed));
            }
        }
    }

    private static void Data(ResourceKind kind, JsonObject node, JsonObject? before, List<InvalidField> faults)
    {
        if (
            before.Flag("immutable")
            && (
                !node.Flag("immutable")
                || !JsonNode.DeepEquals(before.At("data"), node["data"])
                || !JsonNode.DeepEquals(before.At("binaryData"), node["binaryData"])
            )
        )
        {
            faults.Add(InvalidField.Forbidden("data", "field is immutable when `immutable` is set"));
        }

        var texts = node["data"] as JsonObject ?? [];
        var binary = node["binaryData"] as JsonObject ?? [];
        foreach (var (key, _) in texts.Concat(binary).Where(entry => !Names.IsDataKey(entry.Key)))
        {
            faults.Add(InvalidField.Value($"data[{key}]", key, Names.DataKeyAllowed));
        }

        var isSecret = kind.Kind == "Secret";
        if (
            texts.Sum(entry => isSecret ? Decoded(entry.Value) : Bytes($"{entry.Value}")) + binary.Sum(entry => Decoded(entry.Value))
            > MaxDataBytes
        )
        {
            // For a ConfigMap, Kubernetes reports this error without a field name.
            faults.Add(InvalidField.TooLong(isSecret ? "data" : "[]", MaxDataBytes));
        }

        static int Decoded(JsonNode? base64) => Convert.FromBase64String($"{base64}").Length;
    }

    private static int Bytes(string text) => Encoding.UTF8.GetByteCount(text);

    private static void StatefulSet(JsonObject node, JsonObject? before, List<InvalidField> faults)
    {
        var spec = node.Object("spec");
        var labels = (spec.At("template", "metadata", "labels") as JsonObject)?.ToDictionary(
            pair => pair.Key,
            pair => pair.Value!.GetValue<string>()
        )
            ?? [];
        if (spec["selector"] is not JsonObject { Count: > 0 } selector)
        {
            faults.Add(InvalidField.Required("spec.selector"));
        }
        else if (!LabelSelector.From(selector).Matches(labels))
        {
            faults.Add(
                InvalidField.Value(
                    "spec.template.metadata.labels",
                    spec.At("template", "metadata", "labels")?.ToJsonString(),
                    "`selector` does not match template `labels`"
                )
            );
        }

        if (spec.Number("replicas") < 0)
        {
            faults.Add(InvalidField.Value("spec.replicas", spec["replicas"]!.ToJsonString(), "must be greater than or equal to 0"));
        }

        Template(spec, [.. spec.Items("volumeClaimTemplates").Select(claim => claim.Text("metadata", "name") ?? "")], faults);
        if (before is null)
        {
            return;
        }

        var was = before.Object("spec");
        if (
            was.Select(pair => pair.Key)
                .Union(spec.Select(pair => pair.Key))
                .Except(StatefulSetMayChange)
                .Any(field => !JsonNode.DeepEquals(was[field], spec[field]))
        )
        {
            faults.Add(
                InvalidField.Forbidden(
                    "spec",
                    "updates to statefulset spec for fields other than "
                        + $"{string.Join(", ", StatefulSetMayChange[..^1].Select(field => $"'{field}'"))} and "
                        + $"'{StatefulSetMayChange[^1]}' are forbidden"
                )
            );
        }
    }

    /// <param name="claims">The names of the PVC templates. See <see cref="PodSpecRules.Check"/>.</param>
    private static void Template(JsonObject spec, string[] claims, List<InvalidField> faults)
    {
        Labels(spec.At("template", "metadata", "labels") as JsonObject, "spec.template.labels", faults);
        PodSpecRules.Check(spec.Object("template").Object("spec"), "spec.template.spec", claims, faults);
    }

    private static void Pod(JsonObject node, JsonObject? before, List<InvalidField> faults)
    {
        PodSpecRules.Check(node.Object("spec"), "spec", claims: [], faults);
        if (before is null)
        {
            return;
        }

        if (!JsonNode.DeepEquals(Fixed(before), Fixed(node)))
        {
            faults.Add(
                InvalidField.Forbidden(
                    "spec",
                    "pod updates may not change fields other than "
                        + "`spec.containers[*].image`,`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations` "
                        + "(only additions to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if "
                        + "it was previously negative)"
                )
            );
        }

        static JsonNode Fixed(JsonObject pod)
        {
            var spec = pod.Object("spec").DeepClone().AsObject();
            spec.Remove("activeDeadlineSeconds");
            spec.Remove("tolerations");
            foreach (var container in spec.Items("containers").Concat(spec.Items("initContainers")))
            {
                container.Remove("image");
            }

            return spec;
        }
    }

    private static void Claim(JsonObject node, JsonObject? before, List<InvalidField> faults)
    {
        if (node.At("spec", "accessModes") is not JsonArray { Count: > 0 })
        {
            faults.Add(InvalidField.Required("spec.accessModes", "at least 1 access mode is required"));
        }

        if (node.Text("spec", "resources", "requests", "storage") is null)
        {
            faults.Add(InvalidField.Required("spec.resources[storage]"));
        }

        if (before is null)
        {
            return;
        }

        var was = before.Object("spec").DeepClone().AsObject();
        var now = node.Object("spec").DeepClone().AsObject();
        was.Remove("volumeName");
        now.Remove("volumeName");
        if (before.Text("status", "phase") == "Bound" && Storage(was) is { } old && Storage(now) is { } requested)
        {
            // All sandbox volumes are directories, so every storage class supports expansion.
            if (requested < old)
            {
                faults.Add(InvalidField.Forbidden("spec.resources.requests.storage", "field can not be less than previous value"));
            }

            now["resources"] = was["resources"]?.DeepClone();
        }

        if (!JsonNode.DeepEquals(was, now))
        {
            faults.Add(InvalidField.Forbidden("spec", "spec is immutable after creation except resources.requests for bound claims"));
        }

        static decimal? Storage(JsonObject spec) =>
            spec.Text("resources", "requests", "storage") is { } text ? new ResourceQuantity(text).ToDecimal() : null;
    }

    private static void Service(JsonObject node, JsonObject? before, List<InvalidField> faults)
    {
        if (
            node.Text("spec", "clusterIP") != "None"
            && node.Text("spec", "type") != "ExternalName"
            && node.At("spec", "ports") is not JsonArray { Count: > 0 }
        )
        {
            faults.Add(InvalidField.Required("spec.ports"));
        }

        ServicePorts(node, faults);
        if (before.Text("spec", "clusterIP") is { Length: > 0 } address && node.Text("spec", "clusterIP") != address)
        {
            faults.Add(InvalidField.Value("spec.clusterIP", node.Text("spec", "clusterIP"), "field is immutable"));
        }
    }

    private static void ServicePorts(JsonObject node, List<InvalidField> faults)
    {
        var ports = node.Items("spec", "ports").ToList();
        var names = new HashSet<string>();
        foreach (var (index, port) in ports.Index())
        {
            var at = $"spec.ports[{index}]";
            var name = port.Text("name") ?? "";
            if (name.Length == 0 && ports.Count > 1)
            {
                faults.Add(InvalidField.Required($"{at}.name"));
            }
            else if (name.Length > 0 && !Names.IsLabel(name))
            {
                faults.Add(InvalidField.Value($"{at}.name", name, Names.LabelAllowed));
            }
            else if (!names.Add(name))
            {
                faults.Add(InvalidField.Duplicate($"{at}.name", name));
            }

            if (port["targetPort"] is JsonValue target && target.TryGetValue<string>(out var named) && !Names.IsPort(named))
            {
                faults.Add(InvalidField.Value($"{at}.targetPort", named, Names.PortAllowed));
            }
        }
    }
}
