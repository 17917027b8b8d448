using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>Implements the API server's checks (<c>pkg/apis/core/validation</c>) that a field table cannot express.</summary>
internal static class StructureValidator
{
    /// <param name="type">The name of the structure's type in the field table.</param>
    public static IEnumerable<StructureError> Validate(string type, YamlMapping structure, string path) =>
        type switch
        {
            "Resources" => ValidateResources(structure),
            "SecurityContext" or "SecurityContext2" => SecurityContextValidator.ValidateContext(structure),
            "WindowsOptions" => SecurityContextValidator.ValidateWindowsOptions(structure),
            "AppArmorProfile" => SecurityContextValidator.ValidateProfile(structure, path),
            "ConfigMapRef" when IsUnnamedEnvSource(structure, path) =>
            [
                StructureError.ForMissing(structure, "name", "specify the name of the ConfigMap or Secret"),
            ],
            "Container" when path.Contains("podTemplate.spec.initContainers", StringComparison.Ordinal) => ValidateInitContainer(structure),
            _ when structure["dnsPolicy"].GetText() == "None" && !HasNameservers(structure) =>
            [
                StructureError.ForValue(
                    structure,
                    "dnsPolicy",
                    "dnsPolicy: None requires at least one DNS server in dnsConfig.nameservers"
                ),
            ],
            _ => SchedulingValidator.ValidateIfSchedulingType(type, structure, path) ?? VolumeValidator.Validate(type, structure, path),
        };

    /// <summary>Returns null for a non-scalar, and for a YAML null, because <c>SpecReader</c> drops null values.</summary>
    public static string? GetText(this YamlNode? node) => node is YamlScalar { Type: not ScalarType.Null } scalar ? scalar.Text : null;

    /// <summary>Returns the entries whose value is not null. Only these entries are sent to Kubernetes.</summary>
    public static IEnumerable<YamlEntry> GetNonNullEntries(this YamlNode? node) =>
        ((node as YamlMapping)?.Entries ?? []).Where(entry => entry.Value is not YamlScalar { Type: ScalarType.Null });

    public static bool HasItems(this YamlNode? node) => node is YamlSequence { Items.Count: > 0 };

    public static IEnumerable<StructureError> ValidateNumbers(YamlMapping structure, long min, long max, params string[] fields)
    {
        foreach (var field in fields.Where(field => IsOutOfRange(structure[field], min, max)))
        {
            var message = $"{structure[field].GetText()} is out of range. Use a value from {min} to {max}";
            yield return StructureError.ForValue(structure, field, message);
        }
    }

    /// <summary>Reports a field whose text is invalid. Absent and empty fields are not reported.</summary>
    /// <param name="noun">The noun for the field's content in the message, such as <c>path</c>.</param>
    public static IEnumerable<StructureError> ValidateText(
        YamlMapping structure,
        string field,
        Func<string, bool> isValid,
        string noun,
        string fix
    ) =>
        structure[field].GetText() is { Length: > 0 } text && !isValid(text)
            ? [StructureError.ForValue(structure, field, $"invalid {noun} {DisplayText.Quote(text)}. {DisplayText.AsSentence(fix)}")]
            : [];

    public static bool IsOutOfRange(YamlNode? node, long min, long max)
    {
        if (node is YamlScalar { Type: ScalarType.Integer } scalar && !CoreSchema.IsAmbiguous(scalar.Text))
        {
            var number = CoreSchema.ParseInteger(scalar.Text);
            return number < min || number > max;
        }

        return false;
    }

    /// <summary>For optional fields in which Kubernetes does not treat an empty string as absent.</summary>
    public static IEnumerable<StructureError> ValidateOptionsNotEmpty(YamlMapping source, params string[] fields) =>
        fields
            .Where(field => source[field].GetText() is "")
            .Select(field => StructureError.ForValue(source, field, "cannot be empty. Set a value, or remove the field"));

    /// <summary>Use only for types in which Kubernetes treats an empty string or list as missing.</summary>
    public static IEnumerable<StructureError> ValidateFieldsNotEmpty(string type, YamlMapping source)
    {
        const string Advice = "set a non-empty value, because Kubernetes treats an empty value as missing";
        return FieldTable
            .Kubernetes.GetFields(type)
            .Where(field => field.IsRequired && IsEmptyTextOrList(source[field.Name]))
            .Select(field => StructureError.ForMissing(source, field.Name, Advice));
    }

    private static bool IsEmptyTextOrList(YamlNode? node) => node.GetText() is "" || node is YamlSequence { Items: [] };

    private static bool IsUnnamedEnvSource(YamlMapping source, string path) =>
        path.Contains(".envFrom[", StringComparison.Ordinal) && string.IsNullOrEmpty(source["name"].GetText());

    private static bool HasNameservers(YamlMapping pod) => pod["dnsConfig"] is YamlMapping config && config["nameservers"].HasItems();

    private static IEnumerable<StructureError> ValidateResources(YamlMapping resources)
    {
        if (resources["claims"].HasItems())
        {
            yield return StructureError.ForValue(
                resources,
                "claims",
                "is not supported, because pods created by the operator have no resourceClaims. Remove the field"
            );
        }

        if (resources["requests"] is YamlMapping requests && resources["limits"] is YamlMapping limits)
        {
            foreach (var error in FindRequestsAboveLimits(requests, limits))
            {
                yield return error;
            }
        }
    }

    private static IEnumerable<StructureError> FindRequestsAboveLimits(YamlMapping requests, YamlMapping limits)
    {
        foreach (var (resourceKey, requestNode) in requests.Entries)
        {
            if (
                Quantity.TryParse(requestNode.GetText(), out var request)
                && Quantity.TryParse(limits[resourceKey.Text].GetText(), out var limit)
                && QuantityValidator.FindRequestAboveLimitError(resourceKey.Text, request, limit) is var (message, rule)
            )
            {
                yield return new("requests", requestNode, message, rule);
            }
        }
    }

    private static IEnumerable<StructureError> ValidateInitContainer(YamlMapping container)
    {
        if (container["image"].GetText() is null or "")
        {
            yield return StructureError.ForMissing(
                container,
                "image",
                "specify an image, because this entry adds a new container instead of patching an existing one"
            );
        }

        foreach (var sidecarOnlyField in (string[])["livenessProbe", "readinessProbe", "startupProbe", "lifecycle"])
        {
            if (container[sidecarOnlyField] is YamlMapping && container["restartPolicy"].GetText() != "Always")
            {
                yield return StructureError.ForValue(
                    container,
                    sidecarOnlyField,
                    "an init container can use this field only if it runs as a sidecar. Set restartPolicy: Always"
                );
            }
        }
    }
}
