using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>Renders the <c>alerting</c> section. Prometheus discovers Alertmanagers through their Service.</summary>
internal static class AlertingSection
{
    public static void AddTo(ConfigMapping configuration, RenderingContext context)
    {
        var input = context.Input;
        context.Job = "alerting";
        var alerting = context.Spec["alerting"];
        if (!alerting.Exists && input.AdditionalAlertRelabelConfigs is null && input.AdditionalAlertManagerConfigs is null)
        {
            return;
        }

        var managers = new ConfigSequence(alerting["alertmanagers"].Items.Select(manager => Render(context, manager)));
        managers.AddRange(ConfigReader.ReadMappings(context, "additionalAlertManagerConfigs", input.AdditionalAlertManagerConfigs));
        var rules = new ConfigSequence();
        if (GlobalSection.GetReplicaLabel(context.Spec) is { Length: > 0 } replicaLabel)
        {
            // All replicas send the same alert. Alertmanager can deduplicate the alerts only if the replica label is dropped.
            rules.Add(new ConfigMapping { { "action", "labeldrop" }, { "regex", EscapeRegex(replicaLabel) } });
        }

        rules.AddRange(ConfigReader.ReadMappings(context, "additionalAlertRelabelConfigs", input.AdditionalAlertRelabelConfigs));
        configuration.Add("alerting", new ConfigMapping { { "alert_relabel_configs", rules }, { "alertmanagers", managers } });
    }

    private static ConfigMapping Render(RenderingContext context, SpecNode manager)
    {
        var namespaceName = context.Input.Namespace;
        var rendered = new ConfigMapping();
        rendered.CopyLower("scheme", manager["scheme"]);
        rendered.Copy("path_prefix", manager["pathPrefix"]);
        rendered.Copy("timeout", manager["timeout"]);
        rendered.Copy(context, VersionGates.EnableHttp2, manager["enableHttp2"]);
        TlsSettings.WithFiles(manager["tlsConfig"]).AddTo(rendered, context, namespaceName);
        rendered.AddProxy(context, namespaceName, manager);
        var role = KubernetesDiscovery.GetEndpointRole(context, default);
        rendered.Add(
            "kubernetes_sd_configs",
            new ConfigSequence
            {
                KubernetesDiscovery.Render(context, role, manager["namespace"].Text ?? namespaceName, default, namespaceName),
            }
        );
        rendered.CopyNonEmpty("bearer_token_file", manager["bearerTokenFile"]);
        if (manager["basicAuth"].Exists && context.CheckSupport(VersionGates.Alerting.BasicAuth))
        {
            rendered.AddBasicAuth(context, namespaceName, manager["basicAuth"]);
        }

        rendered.AddAuthorization(context, namespaceName, manager["authorization"]);
        rendered.AddSigv4(context, VersionGates.Alerting.Sigv4, namespaceName, manager["sigv4"]);
        AddApiVersion(rendered, context, manager);
        rendered.Add("relabel_configs", RenderRelabelings(manager, role));
        if (manager["alertRelabelings"].Count > 0 && context.CheckSupport(VersionGates.Alerting.AlertRelabelConfigs))
        {
            rendered.Add(VersionGates.Alerting.AlertRelabelConfigs.Name, Relabeling.FromDocument(manager["alertRelabelings"]));
        }

        return rendered;
    }

    private static void AddApiVersion(ConfigMapping rendered, RenderingContext context, SpecNode manager)
    {
        var version = CopiedFields.ToLower(manager["apiVersion"].Text ?? "");
        var gate = version switch
        {
            "v1" => VersionGates.Alerting.ApiV1,
            "v2" => VersionGates.Alerting.ApiVersion,
            _ => null,
        };
        if (gate is not null && context.CheckSupport(gate))
        {
            rendered.Add(gate.Name, version);
        }
    }

    private static ConfigSequence RenderRelabelings(SpecNode manager, string role)
    {
        var rules = new ConfigSequence { Relabeling.KeepMatching("__meta_kubernetes_service_name", manager["name"].Text ?? "") };
        if (manager["port"].NonEmptyText is { } name)
        {
            rules.Add(Relabeling.KeepMatching($"{KubernetesDiscovery.GetEndpointLabelPrefix(role)}_port_name", name));
        }
        else if (manager["port"].WholeNumber is not (null or 0))
        {
            rules.Add(Relabeling.KeepMatching("__meta_kubernetes_pod_container_port_number", manager["port"].ScalarText!));
        }

        rules.AddRange(Relabeling.FromDocument(manager["relabelings"]));
        return rules;
    }

    /// <summary>Escapes a name so that it matches literally in a Go (RE2) regular expression.</summary>
    private static string EscapeRegex(string name) => Regex.Replace(name, @"[\\.+*?()|\[\]{}^$]", @"\$0");
}
