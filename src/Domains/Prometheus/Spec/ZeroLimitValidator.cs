using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>
/// Rejects a value of 0 for the limits on concurrent queries and connections. Prometheus does not treat 0 as unlimited and would block all
/// requests.
/// </summary>
internal static class ZeroLimitValidator
{
    private static readonly (string Part, string Field, string Flag, string Waiting, int Default)[] Limits =
    [
        ("query", "maxConcurrency", "query.max-concurrency", "every query", 20),
        ("web", "maxConnections", "web.max-connections", "every connection, including the kubelet's probes", 512),
    ];

    public static void Check(Fields spec)
    {
        var arguments = (spec.Mapping["additionalArgs"] as YamlSequence)?.Items ?? [];
        foreach (var (part, field, flag, waiting, usual) in Limits)
        {
            var fault = $"a limit of 0 blocks {waiting}. Specify at least 1, or remove the setting to use the default of {usual}";
            if ((spec.Mapping[part] as YamlMapping)?[field] is YamlScalar { Text: "0" } limit)
            {
                spec.Findings.Error(limit.Location, $"spec.{part}.{field}", fault, PrometheusRules.RefusedByPrometheus);
            }

            foreach (var (index, item) in arguments.Index())
            {
                if (item is YamlMapping argument && Text(argument["name"]) == flag && Text(argument["value"]) == "0")
                {
                    var path = $"spec.additionalArgs[{index}].value";
                    spec.Findings.Error(argument.Location, path, fault, PrometheusRules.RefusedByPrometheus);
                }
            }
        }
    }

    private static string? Text(YamlNode? node) => (node as YamlScalar)?.Text;
}
