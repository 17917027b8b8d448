namespace GitOpsOperator.Specs.Reading;

/// <summary>Reads <c>metadata</c> and identifies the cluster of a manifest, even if the manifest is invalid.</summary>
public static partial class MetadataReader
{
    public const string DefaultNamespace = "default";

    private const int MaxNamespaceLength = 63;
    private const int MaxAnnotationBytes = 256 * 1024;
    private const string ReservedPrefix = "gitops-operator.dev/";

    private static readonly string[] CommonAnnotations =
    [
        ClusterManifest.ApprovalAnnotation,
        ClusterManifest.TombstoneAnnotation,
        ClusterManifest.RestartAnnotation,
        ClusterManifest.RolloutPolicyAnnotation,
        AppliedSource.Annotation,
        MetadataList.Labels,
        MetadataList.Annotations,
    ];
    private const string NamespaceAdvice = "Use 1 to 63 lowercase letters, digits and hyphens, starting and ending with a letter or digit";

    /// <summary>
    /// Returns the cluster that the manifest refers to, or null if the cluster cannot be identified with certainty. An unidentified
    /// manifest might define any cluster, so callers must not treat missing clusters as removed from Git.
    /// </summary>
    public static ClusterKey? IdentifyCluster(YamlMapping root, ManifestKind kind)
    {
        if (root["metadata"] is not YamlMapping metadata)
        {
            return null;
        }

        var hasDuplicateIdentityKeys =
            root.DuplicateKeys.Overlaps(["apiVersion", "kind", "metadata"]) || metadata.DuplicateKeys.Overlaps(["name", "namespace"]);
        if (hasDuplicateIdentityKeys)
        {
            return null;
        }

        if (
            IdentifyNamespace(metadata) is { } namespaceName
            && metadata["name"] is YamlScalar name
            && IsUnambiguousText(name)
            && kind.MetadataStyle.IsValidName(name.Text)
        )
        {
            return new(kind.Domain, namespaceName, name.Text);
        }

        return null;
    }

    private static string? IdentifyNamespace(YamlMapping metadata)
    {
        var namespaceNode = metadata["namespace"];
        if (namespaceNode is null or YamlScalar { Type: ScalarType.Null })
        {
            // If a syntax error interrupted the metadata, the unparsed part might contain a namespace.
            return metadata.IsComplete ? DefaultNamespace : null;
        }

        return namespaceNode is YamlScalar scalar && IsUnambiguousText(scalar) && IsNamespace(scalar.Text) ? scalar.Text : null;
    }

    public static Metadata? Read(Fields manifest, ManifestKind kind, string blobId)
    {
        var style = kind.MetadataStyle;
        if (manifest.ReadMapping("metadata", "specify a mapping with a name field") is not { } metadata)
        {
            if (!manifest.Has("metadata"))
            {
                manifest.ReportMissing("metadata", $"set metadata.name to the name of the {style.Noun}");
            }

            return null;
        }

        var name = ReadName(metadata, style);
        var namespaceName = ReadNamespace(metadata);
        var labels = ReadStringMap(metadata, "labels", ValidateLabel);
        var annotations = ReadAnnotations(metadata, style);
        metadata.Ignore(style.IgnoredFields);
        metadata.ReportUnknownFields();
        if (name is null || !style.IsValidName(name))
        {
            return null;
        }

        var key = new ClusterKey(kind.Domain, namespaceName, name);
        return new(key, manifest.Location, blobId, labels, annotations);
    }

    private static string? ReadName(Fields metadata, MetadataStyle style)
    {
        var name = metadata.ReadText("name", style.NameAdvice);
        if (name is not null && !style.IsValidName(name))
        {
            metadata.AddError(
                "name",
                $"invalid {style.Noun} name {DisplayText.Quote(name)}. {DisplayText.AsSentence(style.NameAdvice)}",
                ManifestRules.Name
            );
        }
        else if (metadata.Mapping["name"] is null)
        {
            metadata.ReportMissing("name", style.NameAdvice);
        }

        return name;
    }

    private static string ReadNamespace(Fields metadata)
    {
        var namespaceName = metadata.ReadText("namespace", NamespaceAdvice);
        if (namespaceName is not null && !IsNamespace(namespaceName))
        {
            metadata.AddError(
                "namespace",
                $"invalid namespace {DisplayText.Quote(namespaceName)}. {NamespaceAdvice}",
                ManifestRules.Namespace
            );
        }

        return namespaceName ?? DefaultNamespace;
    }

    private static ImmutableSortedDictionary<string, string> ReadAnnotations(Fields metadata, MetadataStyle style)
    {
        var annotations = ReadStringMap(metadata, "annotations", (fields, key, value) =>
            ValidateAnnotation(fields, key, value, style.OwnAnnotations)
        );
        var totalBytes = annotations.Sum(annotation =>
            Encoding.UTF8.GetByteCount(annotation.Key) + Encoding.UTF8.GetByteCount(annotation.Value)
        );
        if (totalBytes > MaxAnnotationBytes)
        {
            metadata.AddError(
                "annotations",
                $"the annotations add up to {totalBytes} bytes, but the limit is {MaxAnnotationBytes}",
                ManifestRules.Annotation
            );
        }

        return annotations;
    }

    private static ImmutableSortedDictionary<string, string> ReadStringMap(
        Fields metadata,
        string field,
        Action<Fields, YamlScalar, string> validateEntry
    )
    {
        var valuesByKey = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        if (metadata.ReadMapping(field, "specify a mapping of keys to strings") is { } mapFields)
        {
            foreach (var (key, node) in mapFields.Mapping.Entries)
            {
                if (mapFields.ReadNodeText(node, mapFields.GetPath(key.Text), "specify a string") is { } value)
                {
                    validateEntry(mapFields, key, value);
                    valuesByKey[key.Text] = value;
                }
            }
        }

        return valuesByKey.ToImmutable();
    }

    public static void ValidateLabelOrAnnotation(Fields mapFields, YamlScalar key, string value, bool isLabel)
    {
        if (isLabel)
        {
            ValidateLabel(mapFields, key, value);
        }
        else
        {
            ValidateKey(mapFields, key, ManifestRules.Annotation);
        }
    }

    private static void ValidateLabel(Fields labels, YamlScalar key, string value)
    {
        ValidateKey(labels, key, ManifestRules.Label);
        if (!LabelValuePattern().IsMatch(value))
        {
            labels.AddError(key.Text, DescribeInvalidLabelValue(value), ManifestRules.Label);
        }
    }

    private static void ValidateAnnotation(
        Fields annotations,
        YamlScalar key,
        string value,
        ImmutableSortedDictionary<string, ImmutableArray<string>> allowedValuesByAnnotation
    )
    {
        switch (key.Text)
        {
            case ClusterManifest.ApprovalAnnotation or ClusterManifest.TombstoneAnnotation:
                break;
            case AppliedSource.Annotation:
                if (value is not (AppliedSource.Applied or AppliedSource.Git))
                {
                    annotations.AddError(
                        key.Text,
                        $"invalid source {DisplayText.Quote(value)}. Use {AppliedSource.Applied} or {AppliedSource.Git}",
                        ManifestRules.Annotation
                    );
                }

                break;
            case MetadataList.Labels or MetadataList.Annotations:
                foreach (var error in ListEntryErrors(key.Text, value))
                {
                    annotations.AddError(key.Text, error, ManifestRules.Annotation);
                }

                break;
            case ClusterManifest.RestartAnnotation:
                if (RestartTime.Parse(value) is null)
                {
                    annotations.AddError(
                        key.Text,
                        $"invalid restart time {DisplayText.Quote(value)}. {DisplayText.AsSentence(RestartTime.Advice)}",
                        ManifestRules.Annotation
                    );
                }

                break;
            case ClusterManifest.RolloutPolicyAnnotation:
                if (value is not (nameof(RolloutPolicy.OnChange) or nameof(RolloutPolicy.Always)))
                {
                    annotations.AddError(
                        key.Text,
                        $"invalid rollout policy {DisplayText.Quote(value)}. Use OnChange or Always",
                        ManifestRules.Annotation
                    );
                }

                break;
            case var name when allowedValuesByAnnotation.TryGetValue(name, out var allowedValues):
                if (!allowedValues.IsEmpty && !allowedValues.Contains(value))
                {
                    annotations.AddError(
                        key.Text,
                        $"invalid value {DisplayText.Quote(value)}. Use {string.Join(" or ", allowedValues)}",
                        ManifestRules.Annotation
                    );
                }

                break;
            default:
                ValidateKey(annotations, key, ManifestRules.Annotation, [.. CommonAnnotations, .. allowedValuesByAnnotation.Keys]);
                break;
        }
    }

    private static IEnumerable<string> ListEntryErrors(string annotation, string text)
    {
        var isLabel = annotation == MetadataList.Labels;
        HashSet<string> seenKeys = [];
        foreach (var (key, value) in MetadataList.Parse(annotation, text))
        {
            if (value is null || !QualifiedNamePattern().IsMatch(isLabel ? key : ToLowerCase(key)))
            {
                yield return $"invalid entry {DisplayText.Quote(key)}. Write one KEY=VALUE on each line, such as example.com/team=shop";
            }
            else if (ReservedObjectKeyPattern().IsMatch(ToLowerCase(key)))
            {
                yield return $"the key {key} is reserved for the operator or Kubernetes. Use a different key";
            }
            else if (!seenKeys.Add(key))
            {
                yield return $"duplicate key {key}. Remove one of the entries";
            }
            else if (isLabel && !LabelValuePattern().IsMatch(value))
            {
                yield return DescribeInvalidLabelValue(value);
            }
        }
    }

    private static string DescribeInvalidLabelValue(string value) =>
        $"invalid label value {DisplayText.Quote(value)}. Use at most 63 letters, digits, '-', '_' and '.', "
        + "starting and ending with a letter or digit";

    private static void ValidateKey(Fields mapFields, YamlScalar key, Rule rule, params string[] validKeys)
    {
        var isAnnotationKey = rule == ManifestRules.Annotation;
        var normalizedKey = isAnnotationKey ? ToLowerCase(key.Text) : key.Text;
        if (key.Text.StartsWith(ReservedPrefix, StringComparison.Ordinal))
        {
            // The shared prefix would make all keys look alike.
            string[] validNames = [.. validKeys.Select(validKey => validKey.Replace(ReservedPrefix, "", StringComparison.Ordinal))];
            mapFields.Findings.AddError(
                key.Location,
                mapFields.GetPath(key.Text),
                NearestName.Find(key.Text[ReservedPrefix.Length..], validNames) is { } nearest
                    ? $"unknown annotation. Did you mean \"{ReservedPrefix}{nearest}\"?"
                    : $"the prefix {ReservedPrefix} is reserved for the operator. Use a different prefix",
                ManifestRules.ReservedKey
            );
        }
        else if (!QualifiedNamePattern().IsMatch(normalizedKey))
        {
            mapFields.Findings.AddError(
                key.Location,
                mapFields.GetPath(key.Text),
                "invalid key. Use at most 63 letters, digits, '-', '_' and '.', starting and ending with a letter or digit. "
                    + "The key can also have a domain prefix, such as example.com/",
                rule
            );
        }
    }

    /// <summary>Kubernetes lowercases an annotation key before validation, so the key's prefix may contain uppercase letters.</summary>
#pragma warning disable CA1308 // Kubernetes validates the lowercase form.
    private static string ToLowerCase(string key) => key.ToLowerInvariant();
#pragma warning restore CA1308

    private static bool IsUnambiguousText(YamlNode? node) =>
        node is YamlScalar { Type: ScalarType.Text } text && !(text.Plain && CoreSchema.IsAmbiguous(text.Text));

    private static bool IsNamespace(string text) => text.Length <= MaxNamespaceLength && DnsLabelPattern().IsMatch(text);

    [GeneratedRegex(@"\A[a-z0-9](?:[-a-z0-9]*[a-z0-9])?\z", RegexOptions.CultureInvariant)]
    private static partial Regex DnsLabelPattern();

    /// <summary>Kubernetes acts on its own keys. Some would select a StorageClass, or turn off AppArmor for a backup pod.</summary>
    [GeneratedRegex(@"\A(?!app\.kubernetes\.io/(?:part-of|component|version)\z)(?:.+\.)?(?:gitops-operator\.dev|kubernetes\.io|k8s\.io)/")]
    private static partial Regex ReservedObjectKeyPattern();

    [GeneratedRegex(@"\A(?:[A-Za-z0-9](?:[-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?\z", RegexOptions.CultureInvariant)]
    private static partial Regex LabelValuePattern();

    [GeneratedRegex(
        @"\A(?:(?=[^/]{1,253}"
            + @"/)[a-z0-9](?:[-a-z0-9]*[a-z0-9])?(?:\.[a-z0-9](?:[-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9](?:[-A-Za-z0-9_.]{0,"
            + @"61}[A-Za-z0-9])?\z",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex QualifiedNamePattern();
}
