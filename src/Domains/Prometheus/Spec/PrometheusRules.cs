using System.Collections.Immutable;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>The validation rules for prometheus-operator manifests, which apply in addition to the rules for all manifests.</summary>
public static class PrometheusRules
{
    public static readonly Rule UnsupportedField = new(
        "unsupported-field",
        "Prometheus-operator knows the field, but this operator does not act on it."
    );

    public static readonly Rule PrometheusVersion = new(
        "prometheus-version",
        "The version of Prometheus is a release of 2 or 3, such as v3.5.0."
    );

    public static readonly Rule RefusedByPrometheus = new(
        "prometheus-refuses",
        "Prometheus would not start with it, or take no configuration that has it."
    );

    public static readonly Rule ServiceAccount = new(
        "prometheus-service-account",
        "A Prometheus finds targets by the rights of a ServiceAccount, which its document names."
    );

    public static readonly Rule Agent = new(
        "prometheus-agent",
        "Agents are told where to send what they scrape, and nothing that their mode or version cannot do."
    );

    public static readonly ImmutableArray<Rule> All = [UnsupportedField, PrometheusVersion, RefusedByPrometheus, ServiceAccount, Agent];
}
