using System.Collections.Immutable;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>The validation rules that are specific to Alertmanager and AlertmanagerConfig manifests.</summary>
public static class AlertmanagerRules
{
    public static readonly Rule WithoutEffect = new(
        "alertmanager-unsupported-field",
        "Prometheus-operator knows the field, but this operator does not act on it."
    );

    public static readonly Rule Version = new(
        "alertmanager-version",
        "The version of Alertmanager is a release from 0.22 on, such as v0.28.0."
    );

    public static readonly Rule RefusedByAlertmanager = new(
        "alertmanager-refuses",
        "Alertmanager would not start with it, or take no configuration that has it."
    );

    public static readonly ImmutableArray<Rule> All = [WithoutEffect, Version, RefusedByAlertmanager];
}
