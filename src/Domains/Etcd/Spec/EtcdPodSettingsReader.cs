using System.Collections.Immutable;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>Reads the fields of <see cref="EtcdPodSettings"/>, each checked field by field against Kubernetes' own.</summary>
internal static class EtcdPodSettingsReader
{
    private const string PodMetadata = "EtcdPodMetadata";

    /// <summary>What this operator sets itself, beside all that is below its own domain.</summary>
    private static readonly ImmutableArray<string> OwnLabels =
    [
        "app.kubernetes.io/instance",
        "app.kubernetes.io/managed-by",
        "app.kubernetes.io/name",
    ];

    public static EtcdPodSettings Read(Fields spec)
    {
        var (template, images) = PodTemplateReader.Read(spec);
        var settings = EtcdFields.CreateReader(spec).ReadListed(spec, "EtcdPodSettings");
        KubernetesValue.Check<V1PodSpec>(spec, settings);
        var labels = ReadMetadata(spec, PodMetadata, "podLabels", isLabel: true);
        var annotations = ReadMetadata(spec, PodMetadata, "podAnnotations", isLabel: false);
        return new(settings, labels, annotations) { Template = template, FurtherImages = images };
    }

    /// <summary>Returns a mapping of labels or annotations as JSON, checked as Kubernetes checks it.</summary>
    /// <param name="type">The type in <c>fields.txt</c> that has the field.</param>
    public static string ReadMetadata(Fields spec, string type, string name, bool isLabel)
    {
        if (spec.Mapping[name] is YamlMapping mapping)
        {
            CheckMetadata(spec, name, mapping, isLabel);
        }

        var json = EtcdFields.CreateReader(spec).ReadField(spec, type, name);
        return spec.Mapping[name] is YamlMapping ? json! : EtcdPodSettings.Nothing;
    }

    private static void CheckMetadata(Fields spec, string name, YamlMapping mapping, bool isLabel)
    {
        var fields = new Fields(mapping, spec.PathOf(name), spec.Findings);
        foreach (var (key, value) in mapping.Entries)
        {
            if (OwnLabels.Contains(key.Text))
            {
                spec.Findings.Error(
                    key.Location,
                    fields.PathOf(key.Text),
                    "is set by this operator itself; give another name",
                    EtcdRules.PodMetadata
                );
            }
            else if (value is YamlScalar { Type: ScalarType.Text } text)
            {
                MetadataReader.CheckPair(fields, key, text.Text, isLabel);
            }
        }
    }
}
