using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>The validation rules that are specific to Alertmanager and AlertmanagerConfig manifests.</summary>
public static class AlertmanagerValidationRules
{
    public static readonly Rule WithoutEffect = new(
        "alertmanager-unsupported-field",
        "The field is defined by prometheus-operator, but this operator ignores it."
    );

    public static readonly Rule Version = new("alertmanager-version", "The Alertmanager version must be 0.22 or later, such as v0.28.0.");

    public static readonly Rule RefusedByAlertmanager = new(
        "alertmanager-refuses",
        "A setting would prevent Alertmanager from starting or from loading its configuration."
    );

    public static readonly Rule TemplateSyntax = new("template-syntax", "A notification template has a syntax error.");

    public static readonly Rule Unused = new("alertmanager-unused", "No route uses a receiver or a time interval.");

    public static readonly Rule UnreachableRoute = new("unreachable-route", "No alert can match a route.");

    public static readonly ImmutableArray<Rule> All =
    [
        WithoutEffect,
        Version,
        RefusedByAlertmanager,
        TemplateSyntax,
        Unused,
        UnreachableRoute,
    ];
}
