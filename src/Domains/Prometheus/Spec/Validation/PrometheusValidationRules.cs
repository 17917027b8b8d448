using GitOpsOperator.Monitoring.Spec;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Domains.Prometheus.Spec.Validation;

/// <summary>The validation rules for prometheus-operator manifests, which apply in addition to the rules for all manifests.</summary>
public static class PrometheusValidationRules
{
    public static readonly Rule UnsupportedField = new(
        "unsupported-field",
        "The field is defined by prometheus-operator, but this operator ignores it."
    );

    public static readonly Rule PrometheusVersion = new(
        "prometheus-version",
        "The Prometheus version must be a 2.x or 3.x release, such as v3.5.0."
    );

    public static readonly Rule RefusedByPrometheus = new(
        "prometheus-refuses",
        "A setting would prevent Prometheus from starting or from loading its configuration."
    );

    public static readonly Rule ServiceAccount = new(
        "prometheus-service-account",
        "A Prometheus manifest should specify a ServiceAccount that has permission to discover targets."
    );

    public static readonly Rule Agent = new(
        "prometheus-agent",
        "A PrometheusAgent needs a remote write endpoint and can use only settings that its mode and version support."
    );

    public static readonly Rule PortNumberAsName = new(
        "port-number-as-name",
        "A port number is written as a string, so Prometheus looks for a port with that name."
    );

    /// <summary>All rules, including the rules that are shared with Alertmanager. Each rule is listed by only one kind.</summary>
    public static readonly ImmutableArray<Rule> All =
    [
        UnsupportedField,
        PrometheusVersion,
        RefusedByPrometheus,
        ServiceAccount,
        Agent,
        PortNumberAsName,
        .. ServerValidationRules.All,
    ];
}
