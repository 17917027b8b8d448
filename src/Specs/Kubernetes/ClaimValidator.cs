using GitOpsOperator.Specs.Values;
using static GitOpsOperator.Specs.Kubernetes.StructureValidator;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>Validates the PVC templates of StatefulSets and ephemeral volumes as the API server does.</summary>
internal static class ClaimValidator
{
    private const string NameFix = "use lowercase letters, digits, hyphens and dots";

    /// <summary>
    /// Returns the severity of a structure error. An invalid PVC template of a StatefulSet is only a warning, because Kubernetes tolerates
    /// such a template in an existing StatefulSet, and does not use it if the PVCs already exist.
    /// </summary>
    public static FindingSeverity GetSeverity(string path) =>
        path.StartsWith("spec.storage.volumeClaimTemplate.", StringComparison.Ordinal) ? FindingSeverity.Warning : FindingSeverity.Error;

    /// <summary>Validates the PVC template in <c>spec.storage</c> of a prometheus-operator kind.</summary>
    public static IEnumerable<StructureError> ValidateStorage(YamlMapping storage)
    {
        var template = storage["volumeClaimTemplate"] as YamlMapping;
        if (template?["spec"] is not YamlMapping spec)
        {
            return [];
        }

        // Manifests that Go programs export have a blank template next to the storage type that is in use.
        var hasOtherStorage = storage["emptyDir"] is YamlMapping || storage["ephemeral"] is YamlMapping;
        if (IsBlank(spec) && hasOtherStorage)
        {
            return [];
        }

        var modeErrors = spec["accessModes"] is YamlSequence ? ValidateAccessModes(template) : [];
        var metadataErrors = template["metadata"] is YamlMapping metadata ? ValidateLabelsAndAnnotations(metadata) : [];
        var specErrors = ValidateClaimSize(template).Concat(modeErrors);
        return [.. WithParent("volumeClaimTemplate", specErrors), .. WithParent("volumeClaimTemplate.metadata", metadataErrors)];
    }

    public static IEnumerable<StructureError> ValidateEphemeralTemplate(YamlMapping template) =>
        ValidateClaimSize(template).Concat(ValidateAccessModes(template));

    private static bool IsBlank(YamlNode node) => node is YamlMapping && node.GetNonNullEntries().All(entry => IsBlank(entry.Value));

    private static IEnumerable<StructureError> WithParent(string parent, IEnumerable<StructureError> errors) =>
        errors.Select(error => error with { Parent = parent });

    private static IEnumerable<StructureError> ValidateClaimSize(YamlMapping template) =>
        template["spec"] is YamlMapping spec && GetRequests(spec)?["storage"].GetText() is null
            ? [StructureError.ForValue(template, "spec", "resources.requests.storage is missing. Set a size such as 50Gi")]
            : [];

    private static YamlMapping? GetRequests(YamlMapping spec) => (spec["resources"] as YamlMapping)?["requests"] as YamlMapping;

    /// <summary>Reports missing access modes. The operator adds a default only if a StatefulSet's template omits the field.</summary>
    private static IEnumerable<StructureError> ValidateAccessModes(YamlMapping template) =>
        template["spec"] is YamlMapping spec && !spec["accessModes"].HasItems()
            ? [StructureError.ForValue(template, "spec", "accessModes is missing. Set accessModes: [ReadWriteOnce]")]
            : [];

    public static IEnumerable<StructureError> ValidateEphemeralClaimMetadata(YamlMapping metadata)
    {
        string[] derivedFields = ["name", "namespace"];
        foreach (var field in derivedFields.Where(field => metadata[field].GetText() is { Length: > 0 }))
        {
            yield return StructureError.ForValue(
                metadata,
                field,
                "cannot be set, because Kubernetes derives the value from the pod. Remove the field"
            );
        }

        foreach (var error in ValidateLabelsAndAnnotations(metadata))
        {
            yield return error;
        }
    }

    private static IEnumerable<StructureError> ValidateLabelsAndAnnotations(YamlMapping metadata)
    {
        foreach (var (key, value) in metadata["labels"].GetNonNullEntries())
        {
            if (!KubernetesText.IsLabelKey(key.Text) || !KubernetesText.IsLabelValue(value.GetText() ?? ""))
            {
                yield return new(
                    "labels",
                    key,
                    $"invalid label {DisplayText.Quote(key.Text)}. Limit the name and value to 63 letters, digits, '-', '_' and '.' each",
                    ManifestRules.FieldValue
                );
            }
        }

        var annotations = metadata["annotations"].GetNonNullEntries();
        foreach (var (key, _) in annotations.Where(entry => !KubernetesText.IsLabelKey(entry.Key.Text.ToLowerInvariant())))
        {
            yield return new(
                "annotations",
                key,
                $"invalid annotation key {DisplayText.Quote(key.Text)}. Use a key such as example.com/team",
                ManifestRules.FieldValue
            );
        }
    }

    public static IEnumerable<StructureError> ValidateSpec(YamlMapping spec)
    {
        var modes = ((spec["accessModes"] as YamlSequence)?.Items ?? []).Select(mode => mode.GetText()).ToHashSet();
        if (modes.Contains("ReadWriteOncePod") && modes.Count > 1)
        {
            yield return StructureError.ForValue(
                spec,
                "accessModes",
                "cannot combine ReadWriteOncePod with other modes. Remove either ReadWriteOncePod or the other modes"
            );
        }

        if (Quantity.TryParse(GetRequests(spec)?["storage"].GetText(), out var size) && size.Approximate == 0)
        {
            yield return StructureError.ForValue(spec, "resources", "requests.storage must be greater than zero. Set a size such as 50Gi");
        }

        if (spec["dataSource"] is YamlMapping source && spec["dataSourceRef"] is YamlMapping reference && !IsSameSource(source, reference))
        {
            yield return StructureError.ForValue(spec, "dataSource", "must match dataSourceRef. Remove one of the two fields");
        }

        var nameErrors = ValidateText(spec, "storageClassName", KubernetesText.IsHost, "StorageClass name", NameFix)
            .Concat(ValidateText(spec, "volumeAttributesClassName", KubernetesText.IsHost, "VolumeAttributesClass name", NameFix));
        foreach (var error in nameErrors)
        {
            yield return error;
        }
    }

    private static bool IsSameSource(YamlMapping source, YamlMapping reference) =>
        ((string[])["apiGroup", "kind", "name"]).All(field => source[field].GetText() == reference[field].GetText());

    public static IEnumerable<StructureError> ValidateDataSource(YamlMapping source)
    {
        var hasApiGroup = !string.IsNullOrEmpty(source["apiGroup"].GetText());
        if (hasApiGroup)
        {
            return ValidateText(source, "apiGroup", KubernetesText.IsHost, noun: "API group", NameFix);
        }

        const string KindFix = "use PersistentVolumeClaim, or set apiGroup if you need a different kind";
        return ValidateText(source, "kind", kind => kind == "PersistentVolumeClaim", noun: "kind", KindFix);
    }
}
