using GitOpsOperator.Monitoring.Rendering.Containers;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Spec.Validation;

/// <summary>
/// Detects errors that pass schema validation but make Prometheus reject its whole configuration. Each error is reported at its location in
/// the manifest. promtool detects the remaining errors.
/// </summary>
internal sealed class MonitorValidator(FindingList findings)
{
    private static readonly string[] RelabelFields =
    [
        "relabelings",
        "metricRelabelings",
        "relabelingConfigs",
        "relabelConfigs",
        "metricRelabelConfigs",
        "writeRelabelConfigs",
    ];

    /// <summary>The relabeling actions that require a target label, in lowercase.</summary>
    private static readonly string[] ActionsWithTarget = ["replace", "hashmod", "lowercase", "uppercase", "keepequal", "dropequal"];

    private static readonly string[] AuthenticationFields = ["basicAuth", "authorization", "oauth2"];

    /// <summary>The lists whose entries must have unique names.</summary>
    private static readonly string[] EndpointListFields = ["remoteWrite", "remoteRead"];

    /// <param name="path">The field path, as it appears in findings.</param>
    public void CheckRecursively(YamlNode node, string path)
    {
        switch (node)
        {
            case YamlMapping mapping:
                if (path != ServerTlsValidator.WebPath)
                {
                    CheckCertificateAndKeyArePaired(mapping, path);
                }

                CheckSingleAuthenticationMethod(mapping, path);
                CheckTimeout(mapping, path);
                foreach (var (key, value) in mapping.Entries)
                {
                    CheckField(key.Text, value, FindingList.JoinPath(path, key.Text));
                }

                break;
            case YamlSequence list:
                foreach (var (index, child) in list.Items.Index())
                {
                    CheckRecursively(child, $"{path}[{index}]");
                }

                break;
        }
    }

    public void CheckProber(YamlMapping spec)
    {
        var prober = spec["prober"] as YamlMapping;
        if (prober?["url"] is YamlScalar url && url.Text.Contains("://", StringComparison.Ordinal))
        {
            AddError(
                url,
                "spec.prober.url",
                $"{DisplayText.Quote(url.Text)} must not include a scheme. Specify only the host and port, and set prober.scheme "
                    + $"to http or https"
            );
        }
    }

    private void CheckField(string fieldName, YamlNode value, string path)
    {
        if (EndpointListFields.Contains(fieldName) && value is YamlSequence endpoints)
        {
            CheckEndpoints(endpoints, path);
        }

        if (RelabelFields.Contains(fieldName) && value is YamlSequence rules)
        {
            foreach (var (index, rule) in rules.Items.Index())
            {
                CheckRelabeling(rule as YamlMapping, $"{path}[{index}]");
            }
        }

        CheckRecursively(value, path);
    }

    private void CheckEndpoints(YamlSequence endpoints, string path)
    {
        var seenNames = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (index, endpointNode) in endpoints.Items.Index())
        {
            if (endpointNode is not YamlMapping endpoint)
            {
                continue;
            }

            if (endpoint["name"] is YamlScalar { Text.Length: > 0 } name)
            {
                var isDuplicate = !seenNames.Add(name.Text);
                if (isDuplicate)
                {
                    var message = $"duplicate name {DisplayText.Quote(name.Text)}. Each entry must have a unique name";
                    AddError(name, $"{path}[{index}].name", message);
                }
            }

            if (endpoint["url"] is YamlScalar url && !IsHttpUrl(url.Text))
            {
                AddError(url, $"{path}[{index}].url", $"invalid URL {DisplayText.Quote(url.Text)}: must start with http:// or https://");
            }
        }
    }

    private static bool IsHttpUrl(string url) =>
        url.StartsWith("http://", StringComparison.OrdinalIgnoreCase) || url.StartsWith("https://", StringComparison.OrdinalIgnoreCase);

    private void CheckCertificateAndKeyArePaired(YamlMapping mapping, string path)
    {
        var cert = mapping["cert"];
        var key = mapping["keySecret"];
        if (cert is YamlMapping { Entries.Count: > 0 } && key is null && mapping["keyFile"] is null)
        {
            AddError(cert, $"{path}.cert", "missing private key for this certificate. Set keySecret: {name: …, key: …}");
        }
        else if (key is not null && cert is null && mapping["certFile"] is null)
        {
            AddError(key, $"{path}.keySecret", "missing certificate for this key. Set cert: {secret: {name: …, key: …}}");
        }
    }

    private void CheckSingleAuthenticationMethod(YamlMapping mapping, string path)
    {
        var configuredMethods = AuthenticationFields.Where(method => mapping[method] is YamlMapping { Entries.Count: > 0 }).ToArray();
        if (configuredMethods.Length > 1)
        {
            AddError(
                mapping[configuredMethods[1]]!,
                $"{path}.{configuredMethods[1]}",
                $"cannot be combined with {configuredMethods[0]}. Use only one authentication method"
            );
        }
    }

    private void CheckTimeout(YamlMapping mapping, string path)
    {
        if (mapping["scrapeTimeout"] is not YamlScalar timeout)
        {
            return;
        }

        var intervalNode = mapping["interval"] ?? mapping["scrapeInterval"];
        if (intervalNode is YamlScalar interval && PrometheusDuration.IsLonger(timeout.Text, interval.Text))
        {
            AddError(
                timeout,
                $"{path}.scrapeTimeout",
                $"{timeout.Text} is longer than the scrape interval of {interval.Text}. Reduce the timeout or increase the interval"
            );
        }
    }

    private void CheckRelabeling(YamlMapping? rule, string path)
    {
        if (rule is null)
        {
            return;
        }

#pragma warning disable CA1308 // Prometheus uses lowercase action names.
        var action = (rule["action"] as YamlScalar)?.Text.ToLowerInvariant() ?? "replace";
#pragma warning restore CA1308
        var hasTargetLabel = rule["targetLabel"] is YamlScalar { Text.Length: > 0 };
        if (ActionsWithTarget.Contains(action) && !hasTargetLabel)
        {
            AddError(rule, $"{path}.targetLabel", $"the {action} action requires a target label");
        }

        var hasModulus = rule["modulus"] is YamlScalar { Text: not "0" };
        if (action == "hashmod" && !hasModulus)
        {
            AddError(rule["modulus"] ?? rule, $"{path}.modulus", "the hashmod action requires a modulus greater than zero");
        }

        if (rule["regex"] is YamlScalar regex && RegexSyntax.HasUnbalancedBrackets(regex.Text))
        {
            AddError(
                regex,
                $"{path}.regex",
                $"invalid regular expression {DisplayText.Quote(regex.Text)}: unbalanced parentheses or brackets"
            );
        }
    }

    private void AddError(YamlNode node, string path, string message) =>
        findings.AddError(node.Location, path, message, PrometheusValidationRules.RefusedByPrometheus);
}
