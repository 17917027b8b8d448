using System.Collections.Immutable;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>
/// Reads <c>spec.podTemplate</c>, a partial pod that is merged into the rendered pod. Rejects a setting if the operator depends on its
/// value, or if the manifest has a dedicated field for it.
/// </summary>
internal static class PodTemplateReader
{
    private static readonly Dictionary<string, string> OfEtcdsContainer = new(StringComparer.Ordinal)
    {
        ["image"] = "it is spec.image",
        ["command"] = "it is spec.image.path",
        ["args"] = "flags are spec.options",
        ["resources"] = "they are spec.resources",
        ["ports"] = "members find each other by them",
        ["envFrom"] = "a member learns by it whom to join",
        ["terminationMessagePath"] = "etcd's last words are read there",
        ["terminationMessagePolicy"] = "etcd's last words are read by it",
        ["restartPolicy"] = "members are restarted by Kubernetes",
    };

    /// <returns>The partial PodSpec as JSON (null if it is absent), and the images of the containers that it adds.</returns>
    public static (string? Template, ImmutableArray<(string Field, string Image)> Images) Read(SpecSection spec)
    {
        if (spec.GetSection("podTemplate") is not { } template || template.GetSection("spec") is not { } pod)
        {
            return (null, []);
        }

        var read = template["spec"].ToString();
        Check(pod);
        KubernetesValue.Check<V1PodSpec>(pod, read);
        return (read, [.. Images(pod, "containers"), .. Images(pod, "initContainers")]);
    }

    private static void Check(Fields pod)
    {
        foreach (var (container, path) in Items(pod, "containers").Where(one => NameOf(one.Item) == "etcd"))
        {
            foreach (var (key, _) in container.Entries)
            {
                if (OfEtcdsContainer.TryGetValue(key.Text, out var instead))
                {
                    Refuse(key.Location, FindingList.Below(path, key.Text), instead);
                }
            }

            var fields = new Fields(container, path, pod.Findings);
            foreach (var (variable, below) in Items(fields, "env"))
            {
                if (NameOf(variable)?.StartsWith("ETCD_", StringComparison.Ordinal) == true)
                {
                    Refuse(variable.Location, below, "etcd takes it for a flag, and flags are spec.options");
                }
            }

            foreach (var (mount, below) in Items(fields, "volumeMounts"))
            {
                if (TextOf(mount, "mountPath")?.StartsWith("/var/lib/etcd", StringComparison.Ordinal) == true)
                {
                    Refuse(mount.Location, below, "the member's data is there");
                }
            }
        }

        foreach (var (volume, path) in Items(pod, "volumes").Where(volume => NameOf(volume.Item) == "data"))
        {
            Refuse(volume.Location, path, "the member's volume has this name, and is spec.storage");
        }

        void Refuse(SourceLocation location, string path, string why) =>
            pod.Findings.Error(location, path, $"is set by this operator: {why}", EtcdRules.OwnedPodField);
    }

    private static IEnumerable<(string Field, string Image)> Images(Fields pod, string list) =>
        Items(pod, list)
            .Select(container => (Field: FindingList.Below(container.Path, "image"), Image: TextOf(container.Item, "image")))
            .Where(container => container.Image is not null)
            .Select(container => (container.Field, container.Image!));

    private static IEnumerable<(YamlMapping Item, string Path)> Items(Fields fields, string name)
    {
        if (fields.Mapping[name] is not YamlSequence list)
        {
            return [];
        }

        return list
            .Items.Index()
            .Where(item => item.Item is YamlMapping)
            .Select(item => ((YamlMapping)item.Item, $"{fields.PathOf(name)}[{item.Index}]"));
    }

    private static string? NameOf(YamlMapping mapping) => TextOf(mapping, "name");

    private static string? TextOf(YamlMapping mapping, string field) =>
        mapping[field] is YamlScalar { Type: ScalarType.Text } scalar ? scalar.Text : null;
}
