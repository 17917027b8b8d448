using GitOpsOperator.Monitoring.Rendering.Containers;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>Finds web and TLS settings that would prevent Alertmanager replicas from starting or from connecting to each other.</summary>
internal static class ServingSettingsValidator
{
    private const string ProgramName = "Alertmanager";

    /// <summary>The longest duration that Go can represent.</summary>
    private const long MaxTimeoutSeconds = long.MaxValue / 1_000_000_000;

    private static readonly AlertmanagerVersion FirstWithClusterTls = new(0, 24, 0);

    private static readonly AlertmanagerVersion FirstWithHeaders = new(0, 25, 0);

    /// <summary>
    /// The first Alertmanager version whose builds may lack the cipher suites that have no forward secrecy. The supported suites depend on
    /// the Go release that built Alertmanager.
    /// </summary>
    private static readonly AlertmanagerVersion FirstWithoutOlderCiphers = new(0, 27, 0);

    public static void Check(Fields spec, SpecNode parsedSpec)
    {
        var version = AlertmanagerVersion.TryParse(parsedSpec["version"].Text, out var specifiedVersion)
            ? specifiedVersion
            : AlertmanagerVersion.Default;
        var program = new TlsProgram(
            ProgramName,
            AlertmanagerValidationRules.RefusedByAlertmanager,
            HasOlderCiphers: version < FirstWithoutOlderCiphers
        );
        ServerTlsValidator.CheckWeb(spec, program);
        if (!parsedSpec["web"]["httpConfig"]["headers"].IsBlank && version < FirstWithHeaders)
        {
            spec.AddError(
                "web",
                $"httpConfig.headers: {ProgramName} {version} does not support this field and would not start. Remove the field or use "
                    + $"v{FirstWithHeaders} or later",
                AlertmanagerValidationRules.RefusedByAlertmanager
            );
        }

        if (parsedSpec["web"]["timeout"].WholeNumber is > MaxTimeoutSeconds or < -MaxTimeoutSeconds)
        {
            spec.AddError(
                "web",
                $"timeout: the value is out of range, so {ProgramName} would not start. Use a value from 0 to {MaxTimeoutSeconds} seconds",
                AlertmanagerValidationRules.RefusedByAlertmanager
            );
        }

        if (spec.Mapping["clusterTLS"] is YamlMapping { Entries.Count: > 0 } clusterTls)
        {
            CheckClusterTls(spec, clusterTls, program with { IsProbed = false }, version);
        }
    }

    private static void CheckClusterTls(Fields spec, YamlMapping clusterTls, TlsProgram program, AlertmanagerVersion version)
    {
        if (version < FirstWithClusterTls)
        {
            spec.AddError(
                "clusterTLS",
                $"{ProgramName} {version} does not support TLS between replicas. Use v{FirstWithClusterTls} or later",
                program.Rule
            );
        }

        if (clusterTls["server"] is YamlMapping server)
        {
            new ServerTlsValidator(server, "spec.clusterTLS.server", spec.Findings, program).Check();
        }

        if (clusterTls["client"] is YamlMapping client)
        {
            CheckClusterTlsClient(spec, client, program);
        }
    }

    private static void CheckClusterTlsClient(Fields spec, YamlMapping client, TlsProgram program)
    {
        (string Field, string Example)[] requiredFields = [("cert", "{secret: {name: …, key: …}}"), ("keySecret", "{name: …, key: …}")];
        foreach (var (field, example) in requiredFields)
        {
            if (client[field] is not YamlMapping { Entries.Count: > 0 })
            {
                spec.Findings.AddError(
                    client.Location,
                    $"spec.clusterTLS.client.{field}",
                    $"this field is required, because the replicas use mutual TLS. Set {field}: {example}",
                    program.Rule
                );
            }
        }

        var hasServerName = client["serverName"] is YamlScalar { Text.Length: > 0 };
        var skipsVerification = client["insecureSkipVerify"] is YamlScalar { Text: "true" };
        if (!hasServerName && !skipsVerification)
        {
            spec.Findings.AddError(
                client.Location,
                "spec.clusterTLS.client.serverName",
                "missing server name. Replicas connect to each other by pod IP, so certificate verification would fail without one. "
                    + "Specify a name that is listed in the clusterTLS.server certificate",
                program.Rule
            );
        }
    }
}
