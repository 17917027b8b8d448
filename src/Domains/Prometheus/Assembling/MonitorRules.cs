namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>
/// Detects monitors that Prometheus would load but that would scrape the wrong targets or no targets. The checks match those in
/// prometheus-operator's pkg/prometheus/resource_selector.go.
/// </summary>
internal static class MonitorRules
{
    /// <summary>
    /// The minimum Prometheus version for each service discovery, and for each field that affects target discovery
    /// (https://github.com/prometheus/prometheus/blob/main/CHANGELOG.md). If Prometheus is older than the minimum version, the entire
    /// scrape job is rejected. If <c>Field</c> is null, the entry applies to the whole service discovery.
    /// </summary>
    private static readonly (string Discovery, string? Field, PrometheusVersion Since)[] MinVersions =
    [
        ("scalewaySDConfigs", null, PrometheusVersion.Parse("2.26.0")),
        ("dockerSDConfigs", null, PrometheusVersion.Parse("2.27.0")),
        ("lightSailSDConfigs", null, PrometheusVersion.Parse("2.27.0")),
        ("httpSDConfigs", null, PrometheusVersion.Parse("2.28.0")),
        ("linodeSDConfigs", null, PrometheusVersion.Parse("2.28.0")),
        ("kumaSDConfigs", null, PrometheusVersion.Parse("2.29.0")),
        ("puppetDBSDConfigs", null, PrometheusVersion.Parse("2.31.0")),
        ("ionosSDConfigs", null, PrometheusVersion.Parse("2.36.0")),
        ("nomadSDConfigs", null, PrometheusVersion.Parse("2.37.0")),
        ("ovhcloudSDConfigs", null, PrometheusVersion.Parse("2.40.0")),
        ("azureSDConfigs", "resourceGroup", PrometheusVersion.Parse("2.35.0")),
        ("consulSDConfigs", "namespace", PrometheusVersion.Parse("2.28.0")),
        ("consulSDConfigs", "partition", PrometheusVersion.Parse("2.40.0")),
        ("consulSDConfigs", "pathPrefix", PrometheusVersion.Parse("2.45.0")),
        ("consulSDConfigs", "filter", PrometheusVersion.Parse("3.0.0")),
        ("consulSDConfigs", "healthFilter", PrometheusVersion.Parse("3.11.2")),
        ("dockerSDConfigs", "matchFirstNetwork", VersionGates.Discovery.DockerMatchFirstNetwork.Since),
        ("kumaSDConfigs", "clientID", PrometheusVersion.Parse("2.50.0")),
        ("linodeSDConfigs", "region", PrometheusVersion.Parse("2.52.0")),
    ];

    private static readonly Dictionary<string, PrometheusVersion> MinVersionByAction = new(StringComparer.OrdinalIgnoreCase)
    {
        ["lowercase"] = PrometheusVersion.Parse("2.36.0"),
        ["uppercase"] = PrometheusVersion.Parse("2.36.0"),
        ["keepequal"] = PrometheusVersion.Parse("2.41.0"),
        ["dropequal"] = PrometheusVersion.Parse("2.41.0"),
    };

    private static readonly PrometheusVersion WorkloadIdentitySince = PrometheusVersion.Parse("3.11.0");
    private static readonly PrometheusVersion LoadBalancersSince = PrometheusVersion.Parse("3.2.0");

    /// <returns>The error messages. Each message starts with the field path and has no trailing period.</returns>
    public static IEnumerable<string> FindErrors(RenderingInput input, MonitorObject monitor) =>
        FindScrapeClassErrors(input.Spec, monitor.Spec)
            .Concat(FindNestedErrors(path: "", monitor.Spec, input.Version))
            .Concat(FindTimeoutErrors(input.Spec, monitor.Spec))
            .Concat(FindDiscoveryErrors(monitor.Spec, input.Version));

    private static IEnumerable<string> FindScrapeClassErrors(SpecNode server, SpecNode monitor)
    {
        var classNames = server["scrapeClasses"].Items.Select(scrapeClass => scrapeClass["name"].Text).ToArray();
        if (monitor["scrapeClass"].Text is { } className && !classNames.Contains(className))
        {
            var hint = classNames.Length == 0 ? "" : $". Available classes: {string.Join(", ", classNames)}";
            yield return $"scrapeClass: this Prometheus does not define scrape class {className}{hint}";
        }
    }

    private static IEnumerable<string> FindDiscoveryErrors(SpecNode monitor, PrometheusVersion version)
    {
        foreach (var (discovery, field, minVersion) in MinVersions.Where(requirement => version < requirement.Since))
        {
            if (monitor[discovery].Items.Any(config => field is null || config[field].Exists))
            {
                var path = field is null ? discovery : $"{discovery}.{field}";
                yield return $"{path}: requires Prometheus {minVersion} or later (current version: {version})";
            }
        }

        if (version < LoadBalancersSince && monitor["openstackSDConfigs"].Items.Any(config => config["role"].Text == "LoadBalancer"))
        {
            yield return $"openstackSDConfigs.role: LoadBalancer requires Prometheus {LoadBalancersSince} or later "
                + $"(current version: {version})";
        }

        foreach (var azureConfig in monitor["azureSDConfigs"].Items)
        {
            if (FindAzureError(azureConfig, version) is { } error)
            {
                yield return $"azureSDConfigs: {error}";
            }
        }
    }

    /// <summary>A job without an interval inherits the server's interval, which its timeout must not exceed.</summary>
    private static IEnumerable<string> FindTimeoutErrors(SpecNode server, SpecNode monitor)
    {
        var serverInterval = server["scrapeInterval"].Text;
        if (!PrometheusDuration.TryParse(serverInterval, out var interval))
        {
            yield break;
        }

        var endpointsField = monitor["endpoints"].Exists ? "endpoints" : "podMetricsEndpoints";
        var endpointsWithPaths = monitor[endpointsField].Items.Select((endpoint, index) => ($"{endpointsField}[{index}].", endpoint));
        foreach (var (pathPrefix, scrapeSettings) in endpointsWithPaths.Append(("", monitor)))
        {
            var inheritsInterval = scrapeSettings["interval"].NonEmptyText is null && scrapeSettings["scrapeInterval"].NonEmptyText is null;
            var jobTimeout = scrapeSettings["scrapeTimeout"].Text;
            if (inheritsInterval && PrometheusDuration.TryParse(jobTimeout, out var timeout) && timeout > interval)
            {
                yield return $"{pathPrefix}scrapeTimeout: {jobTimeout} is longer than the server's scrapeInterval of {serverInterval}. "
                    + "Reduce the timeout, or set a longer interval in this resource";
            }
        }
    }

    /// <summary>Recursively checks the fields that can appear at any depth of a spec.</summary>
    private static IEnumerable<string> FindNestedErrors(string path, SpecNode node, PrometheusVersion version)
    {
        if (node["proxyFromEnvironment"].Boolean == true && node["proxyUrl"].NonEmptyText is not null)
        {
            yield return $"{path}proxyUrl: cannot be combined with proxyFromEnvironment: true. Remove one of these fields";
        }

        if (node["action"].Text is { } action && MinVersionByAction.TryGetValue(action, out var minVersion) && version < minVersion)
        {
            yield return $"{path}action: {action} requires Prometheus {minVersion} or later (current version: {version})";
        }

        var fieldErrors = node.Fields.SelectMany(field => FindNestedErrors($"{path}{field.Key}.", field.Value, version));
        var itemErrors = node.Items.SelectMany((item, index) => FindNestedErrors($"{path[..^1]}[{index}].", item, version));
        foreach (var error in fieldErrors.Concat(itemErrors))
        {
            yield return error;
        }
    }

    private static string? FindAzureError(SpecNode azure, PrometheusVersion version)
    {
        string[] requiredFields = ["tenantID", "clientID", "clientSecret"];
        var usesOAuth = azure["authenticationMethod"].NonEmptyText is null or "OAuth";
        if (usesOAuth && requiredFields.FirstOrDefault(field => azure[field].IsBlank) is { } missingField)
        {
            return $"{missingField}: this field is required for OAuth authentication";
        }

        return azure["authenticationMethod"].Text == "WorkloadIdentity" && version < WorkloadIdentitySince
            ? $"authenticationMethod: WorkloadIdentity requires Prometheus {WorkloadIdentitySince} or later (current version: {version})"
            : null;
    }
}
