using GitOpsOperator.Monitoring.Spec.Pods;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Monitoring.Spec;

/// <summary>Warns about settings of a Prometheus or Alertmanager that are valid separately, but do not work together.</summary>
public static class ServerConflicts
{
    /// <param name="selectorPrefixes">The prefix of each pair of selectors, such as <c>rule</c> for <c>ruleSelector</c>.</param>
    public static void Check(Fields spec, SpecNode parsedSpec, string containerName, IEnumerable<string> selectorPrefixes)
    {
        CheckWebConfigFile(spec, parsedSpec);
        CheckReplacedArguments(spec, containerName);
        CheckImageHasShell(spec, parsedSpec, containerName);
        CheckNamespaceSelectors(spec, parsedSpec, selectorPrefixes);
        CheckVolumeGroup(spec, parsedSpec, containerName);
    }

    /// <summary>Returns the user ID that the manifest sets for a container, or null if the image or the platform chooses it.</summary>
    public static long? FindUser(SpecNode parsedSpec, string containerName) =>
        parsedSpec["containers"]
            .Items.Where(patch => patch["name"].Text == containerName)
            .Append(parsedSpec)
            .Select(owner => owner["securityContext"]["runAsUser"].WholeNumber)
            .FirstOrDefault(user => user is not null);

    private static void CheckVolumeGroup(Fields spec, SpecNode parsedSpec, string containerName)
    {
        var hasClaim = StorageFields.HasClaim(parsedSpec["storage"]) || parsedSpec["storage"]["ephemeral"].Exists;
        if (hasClaim && !parsedSpec["securityContext"]["fsGroup"].Exists && FindUser(parsedSpec, containerName) != 0)
        {
            spec.Warn(
                "storage",
                "the server cannot write to a volume that belongs to root, as most new cloud volumes do. Set "
                    + "spec.securityContext.fsGroup to 65534, except on OpenShift",
                ServerValidationRules.VolumeOwnership
            );
        }
    }

    private static void CheckNamespaceSelectors(Fields spec, SpecNode parsedSpec, IEnumerable<string> selectorPrefixes)
    {
        var unusedPrefixes = selectorPrefixes.Where(prefix =>
            !parsedSpec[$"{prefix}NamespaceSelector"].IsBlank && !parsedSpec[$"{prefix}Selector"].Exists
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

    public static IEnumerable<(string Path, YamlMapping Entry)> FindNamedListEntries(Fields spec, string listName, string name)
    {
        var listItems = (spec.Mapping[listName] as YamlSequence)?.Items ?? [];
        foreach (var (index, listItem) in listItems.Index())
        {
            if (listItem is YamlMapping entry && entry["name"] is YamlScalar entryName && entryName.Text == name)
            {
                yield return ($"{spec.GetPath(listName)}[{index}]", entry);
            }
        }
    }

    /// <summary>
    /// The flag is already an error if <c>spec.web</c> generates the same flag. With <c>listenLocal</c>, the probes and the reloader send
    /// plain requests too.
    /// </summary>
    private static void CheckWebConfigFile(Fields spec, SpecNode parsedSpec)
    {
        if (!parsedSpec["web"]["tlsConfig"].IsBlank || !parsedSpec["web"]["httpConfig"].IsBlank)
        {
            return;
        }

        foreach (var (path, argument) in FindNamedListEntries(spec, "additionalArgs", "web.config.file"))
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

    private static void CheckReplacedArguments(Fields spec, string containerName)
    {
        foreach (var (path, patch) in FindNamedListEntries(spec, "containers", containerName))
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
    }

    private static bool HasConfigFileFlag(YamlSequence arguments) =>
        arguments.Items.OfType<YamlScalar>().Any(argument => argument.Text.StartsWith("--config.file", StringComparison.Ordinal));

    /// <summary>
    /// The probes for <c>listenLocal</c> run in the server's container. The reloader containers run the image of <c>spec.image</c>, even if
    /// a patch replaces the image of the server's container.
    /// </summary>
    private static void CheckImageHasShell(Fields spec, SpecNode parsedSpec, string containerName)
    {
        var listensLocally = parsedSpec["listenLocal"].Boolean == true;
        var isDaemonSet = parsedSpec["mode"].Text == "DaemonSet";
        if (!listensLocally && !isDaemonSet)
        {
            return;
        }

        var settingThatNeedsShell = listensLocally ? "listenLocal" : "mode: DaemonSet";
        var message =
            $"distroless images have no shell, but {settingThatNeedsShell} needs one, so the pods never "
            + "become ready. Remove \"-distroless\" from this field";
        foreach (var (path, patch) in FindNamedListEntries(spec, "containers", containerName))
        {
            if (listensLocally && patch["image"] is YamlScalar patchedImage && IsDistroless(patchedImage.Text))
            {
                spec.Findings.Warn(patchedImage.Location, $"{path}.image", message, ServerValidationRules.ImageWithoutShell);
            }
        }

        // Only the default Prometheus image includes the suffix of the version in its tag.
        var usesDefaultPrometheusImage = parsedSpec["image"].NonEmptyText is null && containerName == "prometheus";
        var imageField = usesDefaultPrometheusImage ? "version" : "image";
        if (RunsShellInSpecImage(spec, containerName, listensLocally, isDaemonSet) && IsDistroless(parsedSpec[imageField].Text))
        {
            spec.Warn(imageField, message, ServerValidationRules.ImageWithoutShell);
        }
    }

    private static bool RunsShellInSpecImage(Fields spec, string containerName, bool listensLocally, bool isDaemonSet)
    {
        var isUsedByProbes = listensLocally && !HasImagePatch(spec, "containers", containerName);
        var isUsedByInitContainer = isDaemonSet && !HasImagePatch(spec, "initContainers", "init-config-reloader");
        var isUsedByReloader = !HasImagePatch(spec, "containers", "config-reloader");
        return isUsedByProbes || isUsedByInitContainer || isUsedByReloader;
    }

    private static bool HasImagePatch(Fields spec, string listName, string containerName) =>
        FindNamedListEntries(spec, listName, containerName).Any(patch => patch.Entry["image"] is YamlScalar);

    private static bool IsDistroless(string? image) => image?.Split('/')[^1].Contains("-distroless", StringComparison.Ordinal) == true;
}
