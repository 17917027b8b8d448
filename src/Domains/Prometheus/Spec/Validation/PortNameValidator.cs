using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Spec.Validation;

/// <summary>
/// Warns about a port number that is written as a string. Prometheus compares such a string with port names, and discovers no targets.
/// Probes and ScrapeConfigs have no fields for port names.
/// </summary>
internal static class PortNameValidator
{
    private const string UnquoteFix = "Remove the quotes to select the container port with this number";
    private const string ServicePortFix =
        "Use the name of the port in the Service, or replace this field with targetPort and the unquoted number of the container port";
    private const string PodPortFix = "Use the name of the container port, or replace this field with portNumber and the unquoted number";

    /// <summary>Returns the fix for a number in a field that accepts only a port name. Null for other fields.</summary>
    public static string? FindNameHint(string path) =>
        path.Split('[', ']') switch
        {
            ["spec.endpoints", _, ".port"] => ServicePortFix,
            ["spec.podMetricsEndpoints", _, ".port"] => PodPortFix,
            _ => null,
        };

    public static void Check(Fields spec)
    {
        WarnAboutQuotedPorts(spec.Findings, spec.Mapping["endpoints"], "spec.endpoints", ServicePortFix);
        WarnAboutQuotedPorts(spec.Findings, spec.Mapping["podMetricsEndpoints"], "spec.podMetricsEndpoints", PodPortFix);
        WarnAboutQuotedPorts(
            spec.Findings,
            (spec.Mapping["alerting"] as YamlMapping)?["alertmanagers"],
            "spec.alerting.alertmanagers",
            "Use the name of the port in the Service, or remove the quotes to select the container port with this number"
        );
    }

    private static void WarnAboutQuotedPorts(FindingList findings, YamlNode? endpoints, string path, string portFix)
    {
        var endpointNodes = (endpoints as YamlSequence)?.Items ?? [];
        foreach (var (index, endpointNode) in endpointNodes.Index())
        {
            if (endpointNode is not YamlMapping endpoint)
            {
                continue;
            }

            // Prometheus ignores targetPort if the endpoint also has a port or a portNumber.
            var hasPort = endpoint["port"] is YamlScalar { Text.Length: > 0 } || endpoint["portNumber"] is not null;
            var (field, fix) = hasPort ? ("port", portFix) : ("targetPort", UnquoteFix);
            if (endpoint[field] is YamlScalar port && IsQuotedPortNumber(port))
            {
                findings.Warn(
                    port.Location,
                    $"{path}[{index}].{field}",
                    $"{DisplayText.Quote(port.Text)} is treated as a port name, not a port number, so it matches only a port with "
                        + $"that name. {fix}",
                    PrometheusValidationRules.PortNumberAsName
                );
            }
        }
    }

    private static bool IsQuotedPortNumber(YamlScalar port) =>
        port.Type == ScalarType.Text && ushort.TryParse(port.Text, NumberStyles.None, CultureInfo.InvariantCulture, out _);
}
