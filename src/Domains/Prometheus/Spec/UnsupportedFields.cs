using System.Collections.Immutable;
using System.Text.RegularExpressions;
using GitOpsOperator.Reconcile.Serving;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>Which fields of a kind upstream knows and this operator does nothing about.</summary>
/// <param name="fields">Paths below <c>spec</c>; every entry of a list is <c>[]</c>.</param>
public sealed partial class UnsupportedFields(IEnumerable<string> fields)
{
    /// <summary>Those that protect a Prometheus: what they ask for is not made without them.</summary>
    private static readonly ImmutableHashSet<string> Protecting =
    [
        "spec.thanos.grpcServerTlsConfig.ca",
        "spec.thanos.grpcServerTlsConfig.cert",
        "spec.thanos.grpcServerTlsConfig.keySecret",
    ];

    /// <summary>
    /// Whoever names an entry of a Secret may call it optional, and neither here nor upstream does that do anything: what is missing is a
    /// finding. It does where Kubernetes reads it, and for the three files of Prometheus' own words.
    /// </summary>
    private const string Optional = ".optional";

    private static readonly ImmutableArray<string> OptionalCounts =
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

    /// <param name="path">As findings name it.</param>
    public bool Contains(string path)
    {
        var general = Index().Replace(path, "[]");
        return Paths.Contains(general)
            || (
                general.EndsWith(Optional, StringComparison.Ordinal)
                && !OptionalCounts.Any(start => general.StartsWith(start, StringComparison.Ordinal))
            );
    }

    /// <summary>What to tell about a field that has no effect; null where it has one.</summary>
    public FieldAdvice? Advise(string path)
    {
        if (!Contains(path))
        {
            return null;
        }

        if (Protecting.Contains(path))
        {
            return new(
                PrometheusRules.UnsupportedField,
                "has no effect, neither here nor with prometheus-operator, and the sidecar would answer everybody in plain text; give "
                    + "certFile, keyFile and caFile, of a volume that thanos.volumeMounts names",
                FindingSeverity.Error
            );
        }

        return new(
            PrometheusRules.UnsupportedField,
            ImageParts.Advise(path) ?? "prometheus-operator knows this field, but here it has no effect; remove it if you can do without"
        );
    }

    [GeneratedRegex(@"\[[0-9]+\]")]
    private static partial Regex Index();
}
