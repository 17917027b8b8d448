using static GitOpsOperator.Specs.Kubernetes.StructureValidator;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>Validates the volume sources that attach storage, such as iSCSI, NFS and CSI.</summary>
internal static partial class VolumeDriverValidator
{
    private const string IscsiNameFix = "use iqn.YYYY-MM.DOMAIN:NAME, eui.ID (16 letters or digits) or naa.ID (32 letters or digits)";

    public static IEnumerable<StructureError> Validate(string type, YamlMapping source) =>
        type switch
        {
            "AwsElasticBlockStore" or "GcePersistentDisk" => ValidateNumbers(source, min: 0, max: 255, "partition"),
            "AzureDisk" => ValidateAzureDisk(source),
            "Cinder" => ValidateSecretReference(source, "secretRef"),
            "Csi" => ValidateCsi(source),
            "Fc" => ValidateFibreChannel(source),
            "FlexVolume" => ValidateFlexOptions(source),
            "Flocker" => ValidateFlocker(source),
            "Image" when source["reference"].GetText() is null or "" =>
            [
                StructureError.ForMissing(source, "reference", "set the image to mount"),
            ],
            "Iscsi" => ValidateIscsi(source),
            "Nfs" => ValidateText(source, "path", path => path.StartsWith('/'), "NFS path", "use an absolute path such as /exports/data"),
            "Quobyte" => ValidateQuobyte(source),
            "Storageos" => ValidateStorageOs(source),
            _ => [],
        };

    private static IEnumerable<StructureError> ValidateAzureDisk(YamlMapping disk)
    {
        var prefix = disk["kind"].GetText() == "Managed" ? "/subscriptions/" : "https://";
        return
        [
            .. ValidateOptionsNotEmpty(disk, "cachingMode", "kind"),
            .. ValidateText(
                disk,
                "diskURI",
                uri => uri.StartsWith(prefix, StringComparison.Ordinal),
                "disk URI",
                $"use a URI that starts with {prefix} for this kind of disk"
            ),
        ];
    }

    private static IEnumerable<StructureError> ValidateCsi(YamlMapping csi) =>
        [
            .. ValidateText(
                csi,
                "driver",
                name => name.Length <= 63 && KubernetesText.IsHost(name.ToLowerInvariant()),
                "CSI driver name",
                "use a domain name of at most 63 characters, such as ebs.csi.aws.com"
            ),
            .. ValidateSecretReference(csi, "nodePublishSecretRef"),
        ];

    private static IEnumerable<StructureError> ValidateFibreChannel(YamlMapping volume)
    {
        var hasTargets = volume["targetWWNs"].HasItems();
        if (hasTargets == volume["wwids"].HasItems())
        {
            return [StructureError.ForValue(volume, "targetWWNs", "set either targetWWNs (with lun) or wwids, but not both")];
        }

        if (!hasTargets)
        {
            return [];
        }

        return volume["lun"].GetText() is null
            ? [StructureError.ForMissing(volume, "lun", "set lun when you use targetWWNs")]
            : ValidateNumbers(volume, min: 0, max: 255, "lun");
    }

    private static IEnumerable<StructureError> ValidateFlexOptions(YamlMapping volume)
    {
        var optionKeys = volume["options"].GetNonNullEntries().Select(option => option.Key);
        foreach (var reservedKey in optionKeys.Where(key => ReservedOptionRegex().IsMatch(key.Text)))
        {
            var message =
                $"invalid option {DisplayText.Quote(reservedKey.Text)}: the prefixes kubernetes.io and k8s.io are reserved. "
                + "Remove the option";
            yield return new("options", reservedKey, message, ManifestRules.FieldValue);
        }
    }

    private static IEnumerable<StructureError> ValidateFlocker(YamlMapping volume)
    {
        const string Message = "cannot identify the dataset. Set exactly one of datasetName and datasetUUID";
        var hasName = !string.IsNullOrEmpty(volume["datasetName"].GetText());
        var hasUuid = !string.IsNullOrEmpty(volume["datasetUUID"].GetText());
        static bool IsValidName(string name) => !name.Contains('/', StringComparison.Ordinal);
        return hasName == hasUuid
            ? [StructureError.ForValue(volume, "datasetName", Message)]
            : ValidateText(volume, "datasetName", IsValidName, "dataset name", "remove the slashes");
    }

    private static List<StructureError> ValidateIscsi(YamlMapping iscsi)
    {
        List<StructureError> errors =
        [
            .. ValidateText(iscsi, "iqn", IscsiNameRegex().IsMatch, "iSCSI name", IscsiNameFix),
            .. ValidateText(iscsi, "initiatorName", IscsiNameRegex().IsMatch, "iSCSI name", IscsiNameFix),
            .. ValidateOptionsNotEmpty(iscsi, "initiatorName"),
            .. ValidateNumbers(iscsi, min: 0, max: 255, "lun"),
        ];
        var usesChap = IsTrue(iscsi["chapAuthDiscovery"]) || IsTrue(iscsi["chapAuthSession"]);
        if (usesChap && iscsi["secretRef"] is not YamlMapping)
        {
            errors.Add(
                StructureError.ForMissing(iscsi, "secretRef", "specify the Secret that contains the credentials for CHAP authentication")
            );
        }

        return errors;
    }

    private static IEnumerable<StructureError> ValidateQuobyte(YamlMapping volume) =>
        [
            .. ValidateText(
                volume,
                "registry",
                list => list.Split(',').All(HostAndPortRegex().IsMatch),
                "registry",
                "use HOST:PORT pairs separated by commas"
            ),
            .. ValidateText(volume, "tenant", tenant => tenant.Length <= 64, "tenant", "use a UUID of at most 64 characters"),
        ];

    private static IEnumerable<StructureError> ValidateStorageOs(YamlMapping volume) =>
        [
            .. ValidateText(volume, "volumeName", KubernetesText.IsDnsLabel, "volume name", VolumeValidator.DnsLabelFix),
            .. ValidateText(volume, "volumeNamespace", KubernetesText.IsDnsLabel, "namespace", VolumeValidator.DnsLabelFix),
            .. ValidateSecretReference(volume, "secretRef"),
        ];

    private static IEnumerable<StructureError> ValidateSecretReference(YamlMapping source, string field) =>
        source[field] is YamlMapping reference && reference["name"].GetText() is null or ""
            ? [StructureError.ForValue(source, field, $"missing Secret name. Set {field}.name, or remove {field}")]
            : [];

    private static bool IsTrue(YamlNode? node) => node is YamlScalar { Type: ScalarType.Boolean, Text: ['t' or 'T', ..] };

    /// <summary>
    /// Matches an iSCSI name as leniently as Kubernetes does. Any separator can follow the prefixes <c>eui</c> and <c>naa</c>. A name that
    /// starts with <c>iqn</c> only has to end with a valid IQN.
    /// </summary>
    [GeneratedRegex(
        @"\A(eui.[0-9A-Za-z]{16}|naa.[0-9A-Za-z]{32}|(?=iqn)(?s:.*)iqn\.[0-9]{4}-[0-9]{2}\.[-.0-9A-Za-z]+:[^,;*&$| \t\n\f\r]+)\z"
    )]
    private static partial Regex IscsiNameRegex();

    [GeneratedRegex(@"\A([^/]*\.)?(kubernetes|k8s)\.io(/|\z)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex ReservedOptionRegex();

    [GeneratedRegex(@"\A(\[[^\[\]]*\]|[^:\[\]]*):[^:\[\]]*\z")]
    private static partial Regex HostAndPortRegex();
}
