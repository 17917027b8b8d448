using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Spec.Validation;

/// <summary>
/// Validates the limits on queries and connections. Prometheus does not treat a concurrency limit of 0 as unlimited and would block all
/// requests. A value near the largest 64-bit integer overflows in its flag parser and becomes a negative limit.
/// </summary>
internal static class LimitFlagValidator
{
    private const long MaxLimit = long.MaxValue / 2;

    private static readonly Limit[] Limits =
    [
        new("query", "maxConcurrency", "query.max-concurrency", "every query", DefaultValue: 20),
        new("query", "maxSamples", "query.max-samples", RequestsBlockedByZero: null, DefaultValue: 50_000_000),
        new("web", "maxConnections", "web.max-connections", "every connection, including the kubelet's probes", DefaultValue: 512),
    ];

    public static void Check(Fields spec)
    {
        var additionalArgs = (spec.Mapping["additionalArgs"] as YamlSequence)?.Items ?? [];
        foreach (var limit in Limits)
        {
            var fieldValue = (spec.Mapping[limit.Section] as YamlMapping)?[limit.Field];
            CheckLimitValue(spec, limit, fieldValue, $"spec.{limit.Section}.{limit.Field}");
            foreach (var (index, argumentNode) in additionalArgs.Index())
            {
                if (argumentNode is YamlMapping argument && GetText(argument["name"]) == limit.Flag)
                {
                    CheckLimitValue(spec, limit, argument["value"], $"spec.additionalArgs[{index}].value");
                }
            }
        }
    }

    private static void CheckLimitValue(Fields spec, Limit limit, YamlNode? valueNode, string path)
    {
        if (valueNode is YamlScalar value && FindLimitError(limit, value.Text) is { } error)
        {
            var message = $"{error}, or remove the setting to use the default of {limit.DefaultValue}";
            spec.Findings.AddError(value.Location, path, message, PrometheusValidationRules.RefusedByPrometheus);
        }
    }

    private static string? FindLimitError(Limit limit, string? valueText)
    {
        if (valueText == "0" && limit.RequestsBlockedByZero is not null)
        {
            return $"a limit of 0 blocks {limit.RequestsBlockedByZero}. Specify at least 1";
        }

        var isTooLarge = long.TryParse(valueText, CultureInfo.InvariantCulture, out var number) && number > MaxLimit;
        return isTooLarge ? "the limit is too large, and Prometheus would read it as a negative number. Specify a smaller value" : null;
    }

    private static string? GetText(YamlNode? node) => (node as YamlScalar)?.Text;

    private sealed record Limit(string Section, string Field, string Flag, string? RequestsBlockedByZero, int DefaultValue);
}
