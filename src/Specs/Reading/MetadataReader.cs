using System.Text;
using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Specs.Reading;

/// <summary>Reads <c>metadata</c> and identifies the cluster of a manifest, even if the manifest is invalid.</summary>
public static partial class MetadataReader
{
    public const string DefaultNamespace = "default";

    private const int MaxNamespaceLength = 63;
    private const int MaxAnnotationBytes = 256 * 1024;
    private const string ReservedPrefix = "gitops-operator.dev/";
    private const string NamespaceAdvice = "Use 1 to 63 lowercase letters, digits and hyphens, starting and ending with a letter or digit";

    /// <summary>
    /// Returns the cluster that the manifest refers to, or null if the cluster cannot be identified with certainty. An unidentified
    /// manifest might define any cluster, so callers must not treat missing clusters as removed from Git.
    /// </summary>
    public static ClusterKey? IdentifyCluster(YamlMapping root, ManifestKind kind)
    {
        if (
            root["metadata"] is not YamlMapping metadata
            || root.DuplicateKeys.Overlaps(["apiVersion", "kind", "metadata"])
            || metadata.DuplicateKeys.Overlaps(["name", "namespace"])
        )
        {
            return null;
        }

        // If a syntax error interrupted the metadata, the unparsed part might contain a namespace.
        var namespaceName = metadata["namespace"] switch
        {
            null or YamlScalar { Type: ScalarType.Null } => metadata.IsComplete ? DefaultNamespace : null,
            YamlScalar scalar when IsUnambiguousText(scalar) && IsNamespace(scalar.Text) => scalar.Text,
            _ => null,
        };
        if (namespaceName is null || metadata["name"] is not YamlScalar name)
        {
            return null;
        }

        return IsUnambiguousText(name) && kind.MetadataStyle.IsValidName(name.Text) ? new(kind.Domain, namespaceName, name.Text) : null;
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
        var labels = ReadPairs(metadata, "labels", CheckLabel);
        var annotations = ReadAnnotations(metadata, style);
        metadata.Ignore(style.IgnoredFields);
        metadata.ReportUnknownFields();
        return name is null || !style.IsValidName(name)
            ? null
            : new(new(kind.Domain, namespaceName, name), manifest.Location, blobId, labels, annotations);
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
        var annotations = ReadPairs(
            metadata,
            "annotations",
            (fields, key, value) => CheckAnnotation(fields, key, value, style.OwnAnnotations)
        );
        var size = annotations.Sum(pair => Encoding.UTF8.GetByteCount(pair.Key) + Encoding.UTF8.GetByteCount(pair.Value));
        if (size > MaxAnnotationBytes)
        {
            metadata.AddError(
                "annotations",
                $"the annotations add up to {size} bytes, but the limit is {MaxAnnotationBytes}",
                ManifestRules.Annotation
            );
        }

        return annotations;
    }

    private static ImmutableSortedDictionary<string, string> ReadPairs(
        Fields metadata,
        string field,
        Action<Fields, YamlScalar, string> check
    )
    {
        var pairs = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        if (metadata.ReadMapping(field, "specify a mapping of keys to strings") is { } nested)
        {
            foreach (var (key, node) in nested.Mapping.Entries)
            {
                if (nested.ReadNodeText(node, nested.GetPath(key.Text), "specify a string") is { } value)
                {
                    check(nested, key, value);
                    pairs[key.Text] = value;
                }
            }
        }

        return pairs.ToImmutable();
    }

    public static void CheckPair(Fields pairs, YamlScalar key, string value, bool isLabel)
    {
        if (isLabel)
        {
            CheckLabel(pairs, key, value);
        }
        else
        {
            CheckKey(pairs, key, ManifestRules.Annotation);
        }
    }

    private static void CheckLabel(Fields labels, YamlScalar key, string value)
    {
        CheckKey(labels, key, ManifestRules.Label);
        if (!LabelValuePattern().IsMatch(value))
        {
            labels.AddError(
                key.Text,
                $"invalid label value {DisplayText.Quote(value)}. Use at most 63 letters, digits, '-', '_' and '.', "
                    + "starting and ending with a letter or digit",
                ManifestRules.Label
            );
        }
    }

    private static void CheckAnnotation(
        Fields annotations,
        YamlScalar key,
        string value,
        ImmutableSortedDictionary<string, ImmutableArray<string>> kindAnnotations
    )
    {
        switch (key.Text)
        {
            case ClusterManifest.ApprovalAnnotation or ClusterManifest.TombstoneAnnotation:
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
            case var name when kindAnnotations.TryGetValue(name, out var allowed):
                if (!allowed.IsEmpty && !allowed.Contains(value))
                {
                    annotations.AddError(
                        key.Text,
                        $"invalid value {DisplayText.Quote(value)}. Use {string.Join(" or ", allowed)}",
                        ManifestRules.Annotation
                    );
                }

                break;
            default:
                CheckKey(annotations, key, ManifestRules.Annotation);
                break;
        }
    }

    private static void CheckKey(Fields pairs, YamlScalar key, Rule rule)
    {
        if (key.Text.StartsWith(ReservedPrefix, StringComparison.Ordinal))
        {
            pairs.Findings.AddError(
                key.Location,
                pairs.GetPath(key.Text),
                $"the prefix {ReservedPrefix} is reserved for the operator. Use a different prefix",
                ManifestRules.ReservedKey
            );
        }
        else if (!QualifiedNamePattern().IsMatch(rule == ManifestRules.Annotation ? ToLowerCase(key.Text) : key.Text))
        {
            pairs.Findings.AddError(
                key.Location,
                pairs.GetPath(key.Text),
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
