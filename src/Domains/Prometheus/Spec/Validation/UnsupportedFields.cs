using GitOpsOperator.Monitoring.Rendering.Containers;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Domains.Prometheus.Spec.Validation;

/// <summary>The fields of a kind that prometheus-operator defines but this operator ignores.</summary>
/// <param name="fields">The field paths below <c>spec</c>. In a path, <c>[]</c> matches any list index.</param>
public sealed partial class UnsupportedFields(IEnumerable<string> fields)
{
    /// <summary>
    /// The unsupported fields that cause an error instead of a warning. Ignoring these fields would leave the connections of the Thanos
    /// sidecar unencrypted.
    /// </summary>
    private static readonly ImmutableHashSet<string> SecurityFields =
    [
        "spec.thanos.grpcServerTlsConfig.ca",
        "spec.thanos.grpcServerTlsConfig.cert",
        "spec.thanos.grpcServerTlsConfig.keySecret",
    ];

    /// <summary>
    /// The path suffix of the <c>optional</c> field in a Secret key selector. This operator and prometheus-operator usually ignore the
    /// field and report a missing key even if the key is marked as optional. The field does take effect in selectors that Kubernetes itself
    /// evaluates. It also takes effect in <c>additionalScrapeConfigs</c>, <c>additionalAlertRelabelConfigs</c> and
    /// <c>additionalAlertManagerConfigs</c>.
    /// </summary>
    private const string OptionalSuffix = ".optional";

    private static readonly ImmutableArray<string> PathsHonoringOptional =
    [
        "spec.containers[]",
        "spec.initContainers[]",
        "spec.volumes[]",
        "spec.additionalScrapeConfigs",
        "spec.additionalAlertRelabelConfigs",
        "spec.additionalAlertManagerConfigs",
        "spec.thanos.objectStorageConfig",
        "spec.thanos.tracingConfig",
    ];

    public ImmutableHashSet<string> Paths { get; } = [.. fields.Select(field => $"spec.{field}")];

    /// <param name="path">The field path, as it appears in findings.</param>
    public bool Contains(string path)
    {
        var pathPattern = ListIndexRegex().Replace(path, "[]");
        var honorsOptional = PathsHonoringOptional.Any(prefix => pathPattern.StartsWith(prefix, StringComparison.Ordinal));
        var isIgnoredOptionalField = pathPattern.EndsWith(OptionalSuffix, StringComparison.Ordinal) && !honorsOptional;
        return Paths.Contains(pathPattern) || isIgnoredOptionalField;
    }

    /// <summary>Returns the message for a field that has no effect, or null if the field is supported.</summary>
    public FieldAdvice? FindAdvice(string path)
    {
        if (!Contains(path))
        {
            return null;
        }

        if (SecurityFields.Contains(path))
        {
            return new(
                PrometheusValidationRules.UnsupportedField,
                "both this operator and prometheus-operator ignore this field, so the sidecar would accept unencrypted connections from "
                    + "any client. Instead, mount the TLS files with thanos.volumeMounts and set certFile, keyFile and caFile "
                    + "to their paths",
                FindingSeverity.Error
            );
        }

        return new(
            PrometheusValidationRules.UnsupportedField,
            DeprecatedImageFields.FindWarning(path) ?? "this operator ignores this prometheus-operator field. Remove the field if possible"
        );
    }

    [GeneratedRegex(@"\[[0-9]+\]")]
    private static partial Regex ListIndexRegex();
}
