using GitOpsOperator.Domains.Prometheus.Configuration.Jobs;

namespace GitOpsOperator.Domains.Prometheus.Configuration.Sections;

/// <summary>Renders the <c>alerting</c> section. Prometheus discovers Alertmanagers through their Service.</summary>
internal static class AlertingSection
{
    public static void AddTo(ConfigMapping configuration, RenderingContext context)
    {
        var input = context.Input;
        context.CurrentJobName = "alerting";
        var alerting = context.Spec["alerting"];
        if (!alerting.Exists && input.AdditionalAlertRelabelConfigs is null && input.AdditionalAlertManagerConfigs is null)
        {
            return;
        }

        var alertmanagers = new ConfigSequence(
            alerting["alertmanagers"].Items.Select(alertmanager => RenderAlertmanager(context, alertmanager))
        );
        alertmanagers.AddRange(FragmentReader.ReadMappings(context, "additionalAlertManagerConfigs", input.AdditionalAlertManagerConfigs));
        var rules = new ConfigSequence();
        if (GlobalSection.GetReplicaLabel(context.Spec) is { Length: > 0 } replicaLabel)
        {
            // All replicas send the same alert. Alertmanager can deduplicate the alerts only if the replica label is dropped.
            rules.Add(new ConfigMapping { { "action", "labeldrop" }, { "regex", EscapeRegex(replicaLabel) } });
        }

        rules.AddRange(FragmentReader.ReadMappings(context, "additionalAlertRelabelConfigs", input.AdditionalAlertRelabelConfigs));
        configuration.Add("alerting", new ConfigMapping { { "alert_relabel_configs", rules }, { "alertmanagers", alertmanagers } });
    }

    private static ConfigMapping RenderAlertmanager(RenderingContext context, SpecNode alertmanager)
    {
        var namespaceName = context.Input.Namespace;
        var rendered = new ConfigMapping();
        rendered.CopyAsLowercase("scheme", alertmanager["scheme"]);
        rendered.Copy("path_prefix", alertmanager["pathPrefix"]);
        rendered.Copy("timeout", alertmanager["timeout"]);
        rendered.Copy(context, VersionGates.EnableHttp2, alertmanager["enableHttp2"]);
        TlsSettings.WithFiles(alertmanager["tlsConfig"]).AddTo(rendered, context, namespaceName);
        rendered.AddProxy(context, namespaceName, alertmanager);
        var role = KubernetesDiscovery.GetEndpointRole(context, requestedRole: default);
        var alertmanagerNamespace = alertmanager["namespace"].Text ?? namespaceName;
        var discovery = KubernetesDiscovery.Render(
            context,
            role,
            alertmanagerNamespace,
            namespaceSelector: default,
            secretNamespace: namespaceName
        );
        rendered.Add("kubernetes_sd_configs", new ConfigSequence { discovery });
        rendered.CopyNonEmpty("bearer_token_file", alertmanager["bearerTokenFile"]);
        if (alertmanager["basicAuth"].Exists && context.IsSupportedOrWarn(VersionGates.Alerting.BasicAuth))
        {
            rendered.AddBasicAuth(context, namespaceName, alertmanager["basicAuth"]);
        }

        rendered.AddAuthorization(context, namespaceName, alertmanager["authorization"]);
        rendered.AddSigv4(context, VersionGates.Alerting.Sigv4, namespaceName, alertmanager["sigv4"]);
        AddApiVersion(rendered, context, alertmanager);
        rendered.Add("relabel_configs", RenderRelabelings(alertmanager, role));
        if (alertmanager["alertRelabelings"].Count > 0 && context.IsSupportedOrWarn(VersionGates.Alerting.AlertRelabelConfigs))
        {
            rendered.Add(VersionGates.Alerting.AlertRelabelConfigs.Name, Relabeling.FromManifest(alertmanager["alertRelabelings"]));
        }

        return rendered;
    }

    private static void AddApiVersion(ConfigMapping rendered, RenderingContext context, SpecNode alertmanager)
    {
        var version = CopiedFields.ToLower(alertmanager["apiVersion"].Text ?? "");
        var gate = version switch
        {
            "v1" => VersionGates.Alerting.ApiV1,
            "v2" => VersionGates.Alerting.ApiVersion,
            _ => null,
        };
        if (gate is not null && context.IsSupportedOrWarn(gate))
        {
            rendered.Add(gate.Name, version);
        }
    }

    private static ConfigSequence RenderRelabelings(SpecNode alertmanager, string role)
    {
        var rules = new ConfigSequence { Relabeling.KeepMatching("__meta_kubernetes_service_name", alertmanager["name"].Text ?? "") };
        var port = alertmanager["port"];
        var portNumber = port.WholeNumber ?? 0;
        if (port.NonEmptyText is { } portName)
        {
            rules.Add(Relabeling.KeepMatching($"{KubernetesDiscovery.GetEndpointLabelPrefix(role)}_port_name", portName));
        }
        else if (portNumber != 0 && port.ScalarText is { } portNumberText)
        {
            rules.Add(Relabeling.KeepMatching("__meta_kubernetes_pod_container_port_number", portNumberText));
        }

        rules.AddRange(Relabeling.FromManifest(alertmanager["relabelings"]));
        return rules;
    }

    /// <summary>Escapes a name so that it matches literally in a Go (RE2) regular expression.</summary>
    private static string EscapeRegex(string name) => Regex.Replace(name, @"[\\.+*?()|\[\]{}^$]", @"\$0");
}
