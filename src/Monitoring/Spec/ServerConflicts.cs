using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Monitoring.Spec;

/// <summary>Warns about settings of a Prometheus or Alertmanager that are valid separately, but do not work together.</summary>
public static class ServerConflicts
{
    /// <param name="selectorPrefixes">The prefix of each pair of selectors, such as <c>rule</c> for <c>ruleSelector</c>.</param>
    public static void Check(Fields spec, SpecNode values, string container, IEnumerable<string> selectorPrefixes)
    {
        CheckWebConfigFile(spec, values);
        CheckReplacedArguments(spec, container);
        CheckImageHasShell(spec, values, container);
        var unusedPrefixes = selectorPrefixes.Where(name =>
            !values[$"{name}NamespaceSelector"].IsBlank && !values[$"{name}Selector"].Exists
        );
        foreach (var prefix in unusedPrefixes)
        {
            spec.Warn(
                $"{prefix}NamespaceSelector",
                $"selects nothing, because {prefix}Selector is not set. Add {prefix}Selector: {{}} to select all resources in these "
                    + "namespaces",
                ServerValidationRules.ConflictingSettings
            );
        }
    }

    public static IEnumerable<(string Path, YamlMapping Entry)> FindEntries(Fields spec, string list, string name) =>
        from item in ((spec.Mapping[list] as YamlSequence)?.Items ?? []).Index()
        let entry = item.Item as YamlMapping
        where (entry?["name"] as YamlScalar)?.Text == name
        select ($"{spec.GetPath(list)}[{item.Index}]", entry);

    /// <summary>
    /// The flag is already an error if <c>spec.web</c> generates the same flag. With <c>listenLocal</c>, the probes and the reloader send
    /// plain requests too.
    /// </summary>
    private static void CheckWebConfigFile(Fields spec, SpecNode values)
    {
        if (!values["web"]["tlsConfig"].IsBlank || !values["web"]["httpConfig"].IsBlank)
        {
            return;
        }

        foreach (var (path, argument) in FindEntries(spec, "additionalArgs", "web.config.file"))
        {
            spec.Findings.Warn(
                argument["name"]!.Location,
                $"{path}.name",
                "if this file enables TLS or basic authentication, the pods never become ready, because the probes and the operator "
                    + "send plain HTTP requests without credentials. Remove the flag. For TLS, set spec.web.tlsConfig. For "
                    + "authentication, set spec.listenLocal and add a proxy to spec.containers",
                ServerValidationRules.ConflictingSettings
            );
        }
    }

    private static void CheckReplacedArguments(Fields spec, string container)
    {
        foreach (var (path, patch) in FindEntries(spec, "containers", container))
        {
            if (patch["command"] is null && patch["args"] is YamlSequence { Items.Count: > 0 } arguments && !HasConfigFileFlag(arguments))
            {
                spec.Findings.Warn(
                    arguments.Location,
                    $"{path}.args",
                    "this list replaces all generated arguments, including --config.file, so the server does not load its "
                        + "configuration. Remove args, and add the flags to spec.additionalArgs",
                    ServerValidationRules.ConflictingSettings
                );
            }
        }

        static bool HasConfigFileFlag(YamlSequence arguments) =>
            arguments.Items.OfType<YamlScalar>().Any(argument => argument.Text.StartsWith("--config.file", StringComparison.Ordinal));
    }

    /// <summary>
    /// The probes for <c>listenLocal</c> run in the server's container. The reloader containers run the image of <c>spec.image</c>, even if
    /// a patch replaces the image of the server's container.
    /// </summary>
    private static void CheckImageHasShell(Fields spec, SpecNode values, string container)
    {
        var listensLocally = values["listenLocal"].Boolean == true;
        if (!listensLocally && values["mode"].Text != "DaemonSet")
        {
            return;
        }

        var message =
            $"distroless images have no shell, but {(listensLocally ? "listenLocal" : "mode: DaemonSet")} needs one, so the pods never "
            + "become ready. Remove \"-distroless\" from this field";
        var patches = FindEntries(spec, "containers", container).Where(patch => patch.Entry["image"] is YamlScalar).ToList();
        foreach (var (path, patch) in patches.Where(patch => listensLocally && IsDistroless(((YamlScalar)patch.Entry["image"]!).Text)))
        {
            spec.Findings.Warn(patch["image"]!.Location, $"{path}.image", message, ServerValidationRules.ImageWithoutShell);
        }

        // Only the default Prometheus image includes the suffix of the version in its tag.
        var field = values["image"].NonEmptyText is null && container == "prometheus" ? "version" : "image";
        var isUsedByProbes = listensLocally && patches.Count == 0;
        var isUsedByInitContainer = values["mode"].Text == "DaemonSet" && !HasImage("initContainers", "init-config-reloader");
        var isImageUsed = isUsedByProbes || isUsedByInitContainer || !HasImage("containers", "config-reloader");
        if (isImageUsed && IsDistroless(values[field].Text))
        {
            spec.Warn(field, message, ServerValidationRules.ImageWithoutShell);
        }

        bool HasImage(string list, string name) => FindEntries(spec, list, name).Any(patch => patch.Entry["image"] is YamlScalar);
    }

    private static bool IsDistroless(string? image) => image?.Split('/')[^1].Contains("-distroless", StringComparison.Ordinal) == true;
}
