using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Yaml;
using static GitOpsOperator.Specs.Kubernetes.StructureFaults;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>Validates the volume sources that attach storage, such as iSCSI, NFS and CSI.</summary>
internal static partial class VolumeDriverFaults
{
    private const string IscsiNameFix =
        "use iqn.YYYY-MM.DOMAIN:NAME, eui.ID (16 letters or digits) or naa.ID (32 letters or digits)";

    public static IEnumerable<StructureFault> Find(string type, YamlMapping source) =>
        type switch
        {
            "AwsElasticBlockStore" or "GcePersistentDisk" => OfNumbers(source, 0, 255, "partition"),
            "AzureDisk" => OfAzureDisk(source),
            "Cinder" => OfSecretReference(source, "secretRef"),
            "Csi" => OfCsi(source),
            "Fc" => OfFibreChannel(source),
            "FlexVolume" => OfFlexOptions(source),
            "Flocker" => OfFlocker(source),
            "Image" when source["reference"].TextOf() is null or "" =>
            [
                StructureFault.Missing(source, "reference", "set the image to mount"),
            ],
            "Iscsi" => OfIscsi(source),
            "Nfs" => OfText(source, "path", path => path.StartsWith('/'), "NFS path", "use an absolute path such as /exports/data"),
            "Quobyte" => OfQuobyte(source),
            "Storageos" => OfStorageOs(source),
            _ => [],
        };

    private static IEnumerable<StructureFault> OfAzureDisk(YamlMapping disk)
    {
        var start = disk["kind"].TextOf() == "Managed" ? "/subscriptions/" : "https://";
        return
        [
            .. OfEmptyOptions(disk, "cachingMode", "kind"),
            .. OfText(
                disk,
                "diskURI",
                uri => uri.StartsWith(start, StringComparison.Ordinal),
                "disk URI",
                $"use a URI that starts with {start} for this kind of disk"
            ),
        ];
    }

    private static IEnumerable<StructureFault> OfCsi(YamlMapping csi) =>
        [
            .. OfText(
                csi,
                "driver",
                name => name.Length <= 63 && KubernetesText.IsHost(name.ToLowerInvariant()),
                "CSI driver name",
                "use a domain name of at most 63 characters, such as ebs.csi.aws.com"
            ),
            .. OfSecretReference(csi, "nodePublishSecretRef"),
        ];

    private static IEnumerable<StructureFault> OfFibreChannel(YamlMapping volume)
    {
        var byTarget = volume["targetWWNs"].HasItems();
        if (byTarget == volume["wwids"].HasItems())
        {
            return [StructureFault.Value(volume, "targetWWNs", "set either targetWWNs (with lun) or wwids, but not both")];
        }

        if (!byTarget)
        {
            return [];
        }

        return volume["lun"].TextOf() is null
            ? [StructureFault.Missing(volume, "lun", "set lun when you use targetWWNs")]
            : OfNumbers(volume, 0, 255, "lun");
    }

    private static IEnumerable<StructureFault> OfFlexOptions(YamlMapping volume) =>
        volume["options"]
            .GetSetEntries()
            .Where(option => ReservedOption().IsMatch(option.Key.Text))
            .Select(option => new StructureFault(
                "options",
                option.Key,
                $"invalid option {Shown.Quoted(option.Key.Text)}: the prefixes kubernetes.io and k8s.io are reserved. Remove the option",
                DocumentRules.FieldValue
            ));

    private static IEnumerable<StructureFault> OfFlocker(YamlMapping volume) =>
        string.IsNullOrEmpty(volume["datasetName"].TextOf()) == string.IsNullOrEmpty(volume["datasetUUID"].TextOf())
            ? [StructureFault.Value(volume, "datasetName", "cannot identify the dataset. Set exactly one of datasetName and datasetUUID")]
            : OfText(volume, "datasetName", name => !name.Contains('/', StringComparison.Ordinal), "dataset name", "remove the slashes");

    private static List<StructureFault> OfIscsi(YamlMapping iscsi)
    {
        List<StructureFault> faults =
        [
            .. OfText(iscsi, "iqn", IscsiName().IsMatch, "iSCSI name", IscsiNameFix),
            .. OfText(iscsi, "initiatorName", IscsiName().IsMatch, "iSCSI name", IscsiNameFix),
            .. OfEmptyOptions(iscsi, "initiatorName"),
            .. OfNumbers(iscsi, 0, 255, "lun"),
        ];
        var usesChap = IsTrue(iscsi["chapAuthDiscovery"]) || IsTrue(iscsi["chapAuthSession"]);
        if (usesChap && iscsi["secretRef"] is not YamlMapping)
        {
            faults.Add(
                StructureFault.Missing(iscsi, "secretRef", "specify the Secret that contains the credentials for CHAP authentication")
            );
        }

        return faults;
    }

    private static IEnumerable<StructureFault> OfQuobyte(YamlMapping volume) =>
        [
            .. OfText(
                volume,
                "registry",
                list => list.Split(',').All(HostAndPort().IsMatch),
                "registry",
                "use HOST:PORT pairs separated by commas"
            ),
            .. OfText(volume, "tenant", tenant => tenant.Length <= 64, "tenant", "use a UUID of at most 64 characters"),
        ];

    private static IEnumerable<StructureFault> OfStorageOs(YamlMapping volume) =>
        [
            .. OfText(volume, "volumeName", KubernetesText.IsDnsLabel, "volume name", VolumeFaults.DnsLabelFix),
            .. OfText(volume, "volumeNamespace", KubernetesText.IsDnsLabel, "namespace", VolumeFaults.DnsLabelFix),
            .. OfSecretReference(volume, "secretRef"),
        ];

    private static IEnumerable<StructureFault> OfSecretReference(YamlMapping source, string field) =>
        source[field] is YamlMapping reference && reference["name"].TextOf() is null or ""
            ? [StructureFault.Value(source, field, $"missing Secret name. Set {field}.name, or remove {field}")]
            : [];

    private static bool IsTrue(YamlNode? node) => node is YamlScalar { Type: ScalarType.Boolean, Text: ['t' or 'T', ..] };

    /// <summary>
    /// Matches an iSCSI name. Kubernetes accepts any separator after the prefixes <c>eui</c> and <c>naa</c>. It also accepts any text
    /// between the prefix <c>iqn</c> and a valid IQN.
    /// </summary>
    [GeneratedRegex(
        @"\A(eui.[0-9A-Za-z]{16}|naa.[0-9A-Za-z]{32}|(?=iqn)(?s:.*)iqn\.[0-9]{4}-[0-9]{2}\.[-.0-9A-Za-z]+:[^,;*&$| \t\n\f\r]+)\z"
    )]
    private static partial Regex IscsiName();

    [GeneratedRegex(@"\A([^/]*\.)?(kubernetes|k8s)\.io(/|\z)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex ReservedOption();

    [GeneratedRegex(@"\A(\[[^\[\]]*\]|[^:\[\]]*):[^:\[\]]*\z")]
    private static partial Regex HostAndPort();
}
