using static GitOpsOperator.Specs.Kubernetes.StructureValidator;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>Validates volumes as the API server does.</summary>
internal static class VolumeValidator
{
    public const string DnsLabelFix = "use at most 63 lowercase letters, digits and hyphens, starting and ending with a letter or digit";

    private const int MaxIscsiInterfaceLength = 64;

    /// <summary>
    /// The volume sources that depend on a feature gate. If the gate is disabled, the API server drops these sources without validating
    /// them.
    /// </summary>
    private static readonly string[] GatedSources = ["image", "clusterTrustBundle", "podCertificate"];

    public static IEnumerable<StructureError> Validate(string type, YamlMapping structure, string path) =>
        type switch
        {
            "Volume" => ValidateVolume(structure, path),
            "KeySelector" when path.EndsWith("KeyRef", StringComparison.Ordinal) => ValidateName(structure),
            "Storage" => ClaimValidator.ValidateStorage(structure),
            "ClusterTrustBundle" or "PodCertificate" => [],
            _ when IsInVolume(path) && FieldTable.Kubernetes.HasType(type) => ValidateFieldsNotEmpty(type, structure)
                .Concat(ValidateSource(type, structure)),
            _ => [],
        };

    private static bool IsInVolume(string path) =>
        path.Contains(".volumes[", StringComparison.Ordinal)
        || path.Contains(".ephemeral.", StringComparison.Ordinal)
        || path.Contains(".volumeClaimTemplate.spec", StringComparison.Ordinal);

    private static IEnumerable<StructureError> ValidateSource(string type, YamlMapping source) =>
        type switch
        {
            "ConfigMap" or "ConfigMap2" => ValidateName(source).Concat(VolumeFileValidator.Validate(type, source)),
            "Source" => ValidateSingleSource(source),
            "VolumeClaimTemplate" => ClaimValidator.ValidateEphemeralTemplate(source),
            "VolumeClaimMetadata" => ClaimValidator.ValidateEphemeralClaimMetadata(source),
            "Spec" => ClaimValidator.ValidateSpec(source),
            "DataSource" or "DataSourceRef" => ClaimValidator.ValidateDataSource(source),
            _ => VolumeFileValidator.Validate(type, source).Concat(VolumeDriverValidator.Validate(type, source)),
        };

    private static IEnumerable<StructureError> ValidateVolume(YamlMapping volume, string path)
    {
        foreach (var error in ValidateSingleSource(volume))
        {
            yield return error;
        }

        // Check the volume name here only for a podTemplate. Other manifest kinds check volume names together with the volume mounts.
        var name = volume["name"].GetText();
        if (name is not null && path.Contains("podTemplate", StringComparison.Ordinal) && !KubernetesText.IsDnsLabel(name))
        {
            yield return StructureError.ForValue(
                volume,
                "name",
                $"invalid volume name {DisplayText.Quote(name)}. {DisplayText.AsSentence(DnsLabelFix)}"
            );
        }

        if (volume["iscsi"] is YamlMapping iscsi && IsIscsiInterfaceNameTooLong(name, iscsi))
        {
            yield return StructureError.ForValue(
                volume,
                "name",
                "the volume name is too long. If iscsi.initiatorName is set, the name and the target portal (NAME:TARGETPORTAL) "
                    + $"must not exceed {MaxIscsiInterfaceLength} characters in total"
            );
        }
    }

    private static bool IsIscsiInterfaceNameTooLong(string? volumeName, YamlMapping iscsi)
    {
        if (iscsi["initiatorName"].GetText() is null)
        {
            return false;
        }

        var interfaceName = $"{volumeName}:{iscsi["targetPortal"].GetText()}";
        return Encoding.UTF8.GetByteCount(interfaceName) > MaxIscsiInterfaceLength;
    }

    /// <summary>A volume without a source is valid, because it defaults to emptyDir.</summary>
    private static IEnumerable<StructureError> ValidateSingleSource(YamlMapping parent)
    {
        var sourceFields = FieldTable.Kubernetes.GetFields("Volume").Concat(FieldTable.Kubernetes.GetFields("Source"));
        var knownSourceNames = sourceFields.Select(field => field.Name);
        var mappingNames = parent.Entries.Where(entry => entry.Value is YamlMapping).Select(entry => entry.Key.Text);
        var sourceNames = mappingNames.Intersect(knownSourceNames).Except(GatedSources).ToList();
        foreach (var extraSourceName in sourceNames.Skip(1))
        {
            var message = $"cannot be combined with {sourceNames[0]}. Move each source into its own list item";
            yield return StructureError.ForValue(parent, extraSourceName, message);
        }
    }

    private static IEnumerable<StructureError> ValidateName(YamlMapping reference) =>
        reference["name"].GetText() is null or "" ? [StructureError.ForMissing(reference, "name", "specify the name of the object")] : [];
}
