using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>
/// Validates the limits on queries and connections. Prometheus does not treat a concurrency limit of 0 as unlimited and would block all
/// requests. A value near the largest 64-bit integer overflows in its flag parser and becomes a negative limit.
/// </summary>
internal static class LimitFlagValidator
{
    private const long MaxLimit = long.MaxValue / 2;

    private static readonly (string Section, string Field, string Flag, string? BlockedRequests, int Default)[] Limits =
    [
        ("query", "maxConcurrency", "query.max-concurrency", "every query", 20),
        ("query", "maxSamples", "query.max-samples", null, 50_000_000),
        ("web", "maxConnections", "web.max-connections", "every connection, including the kubelet's probes", 512),
    ];

    public static void Check(Fields spec)
    {
        var arguments = (spec.Mapping["additionalArgs"] as YamlSequence)?.Items ?? [];
        foreach (var (section, field, flag, blockedRequests, defaultLimit) in Limits)
        {
            CheckLimit((spec.Mapping[section] as YamlMapping)?[field], $"spec.{section}.{field}");
            foreach (var (index, item) in arguments.Index())
            {
                if (item is YamlMapping argument && GetText(argument["name"]) == flag)
                {
                    CheckLimit(argument["value"], $"spec.additionalArgs[{index}].value");
                }
            }

            void CheckLimit(YamlNode? limit, string path)
            {
                var problem = GetText(limit) switch
                {
                    "0" when blockedRequests is not null => $"a limit of 0 blocks {blockedRequests}. Specify at least 1",
                    var text when long.TryParse(text, CultureInfo.InvariantCulture, out var value) && value > MaxLimit =>
                        "the limit is too large, and Prometheus would read it as a negative number. Specify a smaller value",
                    _ => null,
                };
                if (problem is not null)
                {
                    var message = $"{problem}, or remove the setting to use the default of {defaultLimit}";
                    spec.Findings.AddError(limit!.Location, path, message, PrometheusValidationRules.RefusedByPrometheus);
                }
            }
        }
    }

    private static string? GetText(YamlNode? node) => (node as YamlScalar)?.Text;
}
