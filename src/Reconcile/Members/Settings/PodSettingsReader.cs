using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Reconcile.Members.Settings;

/// <summary>Reads the fields of <see cref="PodSettings"/> and validates them against the Kubernetes types.</summary>
public static class PodSettingsReader
{
    private const string Labels = "podLabels";
    private const string Annotations = "podAnnotations";

    /// <summary>The standard Kubernetes labels that the operator sets, in addition to its <c>gitops-operator.dev/</c> labels.</summary>
    private static readonly ImmutableArray<string> ReservedLabels =
    [
        "app.kubernetes.io/instance",
        "app.kubernetes.io/managed-by",
        "app.kubernetes.io/name",
    ];

    public static PodSettings Read(SpecSection spec, FieldTable table, PodTemplateReader templateReader)
    {
        var (template, images) = templateReader.Read(spec);
        var podFieldsJson = ReadPodFields(spec, table);
        KubernetesValue.ValidateFieldsAs<V1PodSpec>(spec, podFieldsJson);
        var labels = ReadAndValidateMetadata(spec, Labels, isLabel: true);
        var annotations = ReadAndValidateMetadata(spec, Annotations, isLabel: false);
        return new(podFieldsJson, labels, annotations) { Template = template, AdditionalImages = images };
    }

    /// <summary>Validates labels or annotations by the Kubernetes rules and returns them as a JSON object.</summary>
    public static string ReadAndValidateMetadata(SpecSection spec, string fieldName, bool isLabel)
    {
        if (spec.Mapping[fieldName] is YamlMapping mapping)
        {
            ValidateMetadataEntries(spec, fieldName, mapping, isLabel);
        }

        return spec[fieldName] is { IsMapping: true } metadata ? metadata.ToString() : PodSettings.EmptyJson;
    }

    /// <summary>Returns a JSON object with the <c>spec</c> fields that are copied unchanged to each member's pod.</summary>
    private static string ReadPodFields(SpecSection spec, FieldTable table)
    {
        var jsonProperties = table
            .GetFields(spec.Type)
            .Where(field => field is { Details.IsKubernetes: true, Name: not (Labels or Annotations) } && spec[field.Name].Exists)
            .Select(field => $"\"{field.Name}\":{spec[field.Name]}");
        return $"{{{string.Join(',', jsonProperties)}}}";
    }

    private static void ValidateMetadataEntries(Fields spec, string fieldName, YamlMapping mapping, bool isLabel)
    {
        var fields = new Fields(mapping, spec.GetPath(fieldName), spec.Findings);
        foreach (var (key, value) in mapping.Entries)
        {
            if (ReservedLabels.Contains(key.Text))
            {
                spec.Findings.AddError(
                    key.Location,
                    fields.GetPath(key.Text),
                    "this key is reserved for the operator. Use a different key",
                    MemberRules.PodMetadata
                );
            }
            else if (value is YamlScalar { Type: ScalarType.Text } text)
            {
                MetadataReader.ValidateLabelOrAnnotation(fields, key, text.Text, isLabel);
            }
        }
    }
}
