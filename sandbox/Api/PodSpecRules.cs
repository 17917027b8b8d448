using System.Text.Json.Nodes;

namespace GitOpsOperator.Sandbox.Api;

/// <summary>Validates the pod spec of a pod or a pod template with the rules of Kubernetes (pkg/apis/core/validation).</summary>
internal static class PodSpecRules
{
    private const int LastPort = 65535;

    /// <param name="path">The field path of the spec, for error messages.</param>
    /// <param name="claims">The names of a StatefulSet's PVC templates. They count as the first volumes of the pod.</param>
    public static void Check(JsonObject spec, string path, string[] claims, List<InvalidField> faults)
    {
        if (spec.Text("hostname") is { Length: > 0 } host && !Names.IsLabel(host))
        {
            faults.Add(InvalidField.Value($"{path}.hostname", host, Names.LabelAllowed));
        }

        var volumes = Volumes(spec, $"{path}.volumes", claims, faults);
        if (!spec.Items("containers").Any())
        {
            faults.Add(InvalidField.Required($"{path}.containers"));
        }

        var containers = new HashSet<string>();
        foreach (var list in (string[])["initContainers", "containers"])
        {
            foreach (var (index, container) in spec.Items(list).Index())
            {
                var at = $"{path}.{list}[{index}]";
                Name(container, at, containers, faults);
                if (container.Text("image") is not { Length: > 0 })
                {
                    faults.Add(InvalidField.Required($"{at}.image"));
                }

                Ports(container, at, faults);
                Mounts(container, at, volumes, faults);
            }
        }
    }

    private static HashSet<string> Volumes(JsonObject spec, string path, string[] claims, List<InvalidField> faults)
    {
        // A PVC template replaces a volume that has the same name.
        var names = new HashSet<string>(claims);
        foreach (var (index, volume) in spec.Items("volumes").Where(volume => !claims.Contains(volume.Text("name") ?? "")).Index())
        {
            var at = $"{path}[{claims.Length + index}]";
            Name(volume, at, names, faults);
        }

        return names;
    }

    private static void Ports(JsonObject container, string path, List<InvalidField> faults)
    {
        var names = new HashSet<string>();
        foreach (var (index, port) in container.Items("ports").Index())
        {
            var at = $"{path}.ports[{index}]";
            if (port.Text("name") is { Length: > 0 } name)
            {
                if (!Names.IsPort(name))
                {
                    faults.Add(InvalidField.Value($"{at}.name", name, Names.PortAllowed));
                }
                else if (!names.Add(name))
                {
                    faults.Add(InvalidField.Duplicate($"{at}.name", name));
                }
            }

            if (port.Number("containerPort") is not (> 0 and <= LastPort))
            {
                faults.Add(InvalidField.Value($"{at}.containerPort", port["containerPort"]?.ToJsonString(), "must be between 1 and 65535"));
            }
        }
    }

    private static void Mounts(JsonObject container, string path, HashSet<string> volumes, List<InvalidField> faults)
    {
        var paths = new HashSet<string>();
        foreach (var (index, mount) in container.Items("volumeMounts").Index())
        {
            var at = $"{path}.volumeMounts[{index}]";
            if (!volumes.Contains(mount.Text("name") ?? ""))
            {
                faults.Add(new($"{at}.name", "FieldValueNotFound", $"Not found: \"{mount.Text("name")}\""));
            }

            if (mount.Text("mountPath") is not { Length: > 0 } mountPath)
            {
                faults.Add(InvalidField.Required($"{at}.mountPath"));
            }
            else if (!paths.Add(mountPath))
            {
                faults.Add(InvalidField.Value($"{at}.mountPath", mountPath, "must be unique"));
            }
        }
    }

    /// <summary>Validates the name of a container or volume.</summary>
    private static void Name(JsonObject item, string path, HashSet<string> names, List<InvalidField> faults)
    {
        if (item.Text("name") is not { Length: > 0 } name)
        {
            faults.Add(InvalidField.Required($"{path}.name"));
        }
        else if (!Names.IsLabel(name))
        {
            faults.Add(InvalidField.Value($"{path}.name", name, Names.LabelAllowed));
        }
        else if (!names.Add(name))
        {
            faults.Add(InvalidField.Duplicate($"{path}.name", name));
        }
    }
}
