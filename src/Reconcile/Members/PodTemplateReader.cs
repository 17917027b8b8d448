using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Members;

/// <summary>
/// Reads <c>spec.podTemplate</c>, a partial pod that is merged into the rendered pod. Rejects settings that the operator must control and
/// settings that have a dedicated manifest field.
/// </summary>
/// <param name="reservedFields">
/// The fields of the main container that the operator sets, each with the advice for a user who sets it.
/// </param>
public sealed class PodTemplateReader(
    string mainContainer,
    string dataPath,
    IReadOnlyDictionary<string, string> reservedFields,
    (string Prefix, string Advice) reservedVariables
)
{
    private static readonly string[] Probes = ["livenessProbe", "readinessProbe", "startupProbe"];
    private static readonly string[] ProbeHandlers = ["exec", "grpc", "httpGet", "tcpSocket"];

    /// <returns>
    /// The partial PodSpec as JSON, and the images of the containers that the template adds. The JSON is null if the manifest has no
    /// template.
    /// </returns>
    public (string? Template, ImmutableArray<(string Field, string Image)> Images) Read(SpecSection spec)
    {
        if (spec.GetSection("podTemplate") is not { } template || template.GetSection("spec") is not { } pod)
        {
            return (null, []);
        }

        var json = template["spec"].ToString();
        CheckReservedFields(pod);
        CheckAddedContainers(pod);
        KubernetesValue.Check<V1PodSpec>(pod, json);
        return (json, [.. ListImages(pod, "containers"), .. ListImages(pod, "initContainers")]);
    }

    private void CheckReservedFields(Fields pod)
    {
        foreach (var (container, path) in ListItems(pod, "containers").Where(item => GetName(item.Item) == mainContainer))
        {
            foreach (var (key, _) in container.Entries)
            {
                if (reservedFields.TryGetValue(key.Text, out var advice))
                {
                    RejectOverride(key.Location, FindingList.JoinPath(path, key.Text), advice);
                }
            }

            var fields = new Fields(container, path, pod.Findings);
            foreach (var (variable, itemPath) in ListItems(fields, "env"))
            {
                if (GetName(variable)?.StartsWith(reservedVariables.Prefix, StringComparison.Ordinal) == true)
                {
                    RejectOverride(variable.Location, itemPath, reservedVariables.Advice);
                }
            }

            foreach (var (mount, itemPath) in ListItems(fields, "volumeMounts"))
            {
                if (GetText(mount, "mountPath")?.StartsWith(dataPath, StringComparison.Ordinal) == true)
                {
                    RejectOverride(mount.Location, itemPath, $"The path {dataPath} is reserved for the member's data");
                }
            }
        }

        foreach (var (volume, path) in ListItems(pod, "volumes").Where(volume => GetName(volume.Item) == "data"))
        {
            RejectOverride(
                volume.Location,
                path,
                "The volume name \"data\" is reserved. Use spec.storage to configure the member's volume"
            );
        }

        void RejectOverride(SourceLocation location, string path, string advice) =>
            pod.Findings.AddError(
                location,
                path,
                $"cannot override a setting that the operator manages. {advice}",
                MemberRules.OwnedPodField
            );
    }

    /// <summary>Checks that each added container is complete. Entries with the same name are merged into one container.</summary>
    private void CheckAddedContainers(Fields pod)
    {
        var containersByName = ListItems(pod, "containers").GroupBy(item => GetName(item.Item));
        foreach (var sameName in containersByName.Where(entry => entry.Key is not null && entry.Key != mainContainer))
        {
            var entries = sameName.Select(item => new Fields(item.Item, item.Path, pod.Findings)).ToList();
            var container = FindLastWith("image");
            if (container.Mapping["image"] is null or YamlScalar { Type: ScalarType.Null } or YamlScalar { Text: "" })
            {
                container.ReportMissing(
                    "image",
                    "specify an image, because this entry adds a new container. "
                        + $"To patch the {mainContainer} container, set name: {mainContainer}"
                );
            }

            foreach (var probe in Probes.Where(probe => FindLastWith(probe).Mapping[probe] is YamlMapping))
            {
                var definitions = entries.Select(entry => entry.Mapping[probe]).OfType<YamlMapping>();
                var hasHandler = definitions.Any(settings => ProbeHandlers.Any(name => settings[name] is YamlMapping));
                if (!hasHandler)
                {
                    var message = $"the probe has no handler. Set one of {string.Join(", ", ProbeHandlers)}";
                    FindLastWith(probe).AddError(probe, message, ManifestRules.FieldValue);
                }
            }

            Fields FindLastWith(string field) => entries.LastOrDefault(entry => entry.Mapping[field] is not null, entries[0]);
        }
    }

    private static IEnumerable<(string Field, string Image)> ListImages(Fields pod, string list) =>
        ListItems(pod, list)
            .Select(container => (Field: FindingList.JoinPath(container.Path, "image"), Image: GetText(container.Item, "image")))
            .Where(container => container.Image is not null)
            .Select(container => (container.Field, container.Image!));

    private static IEnumerable<(YamlMapping Item, string Path)> ListItems(Fields fields, string name)
    {
        if (fields.Mapping[name] is not YamlSequence list)
        {
            return [];
        }

        return list
            .Items.Index()
            .Where(item => item.Item is YamlMapping)
            .Select(item => ((YamlMapping)item.Item, $"{fields.GetPath(name)}[{item.Index}]"));
    }

    private static string? GetName(YamlMapping mapping) => GetText(mapping, "name");

    private static string? GetText(YamlMapping mapping, string field) =>
        mapping[field] is YamlScalar { Type: ScalarType.Text } scalar ? scalar.Text : null;
}
