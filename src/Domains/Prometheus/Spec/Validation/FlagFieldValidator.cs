using GitOpsOperator.Monitoring.Spec;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Prometheus.Spec.Validation;

/// <summary>Rejects field values that would become invalid flags and prevent Prometheus from starting.</summary>
internal static class FlagFieldValidator
{
    private static readonly string[] DurationFields =
    [
        "query.lookbackDelta",
        "rules.alert.forGracePeriod",
        "rules.alert.forOutageTolerance",
        "rules.alert.resendDelay",
    ];

    /// <param name="parsedSpec">The spec with the API server's defaults applied.</param>
    public static void Check(Fields spec, SpecNode parsedSpec)
    {
        var flagValidator = new FlagValueValidator(spec, parsedSpec, "prometheus", PrometheusValidationRules.RefusedByPrometheus);
        flagValidator.ValidateField(
            "externalUrl",
            url => !IsQuoted(url) && FlagValueValidator.MayBeUrl(url),
            "Specify a URL such as https://prometheus.example.org"
        );
        foreach (var field in DurationFields)
        {
            flagValidator.ValidateField(field, text => PrometheusDuration.TryParse(text, out _), "Specify a duration such as 30s or 1h30m");
        }
    }

    private static bool IsQuoted(string url) => url[0] is '"' or '\'' || url[^1] is '"' or '\'';
}
