namespace GitOpsOperator.Monitoring.Migration;

/// <summary>Finds the parts of a release that the generated files cannot migrate, and explains what the user must do.</summary>
internal static class MigrationWarnings
{
    /// <summary>The prometheus-operator flags that have no equivalent setting.</summary>
    private static readonly (string Flag, string Effect)[] UnsupportedFlags =
    [
        ("deny-namespaces", "The servers can select resources from those namespaces. Exclude them in the manifests' namespace selectors"),
        ("alertmanager-config-namespaces", "List those namespaces in the Alertmanager's alertmanagerConfigNamespaceSelector"),
        ("kubelet-selector", "If GitOps Operator maintains the kubelet Service, the Service lists all nodes"),
        ("labels", "Add the labels to spec.podMetadata if the pods need them"),
        ("annotations", "Add the annotations to spec.podMetadata if the pods need them"),
    ];

    public static IEnumerable<string> Find(StackRelease release, string stackValuesPath) =>
        [
            .. FindOperatorWarnings(release),
            .. FindChartWarnings(release, stackValuesPath),
            .. FindStorageWarnings(release),
            .. FindCiliumPolicyWarnings(release),
            .. FindThanosImageWarnings(release, stackValuesPath),
            .. FindCredentialWarnings(release),
        ];

    public static IEnumerable<string> FindRepositoryWarnings(OperatorValues values, TargetRepository? repository, string manifestFolder)
    {
        if (repository is not null)
        {
            yield return $"the operator will track {repository.Ref}, and the values replace the repositories of an installed operator. "
                + "Add image.repository, and tokenFile for a private repository, as described in docs/install.md";
            yield break;
        }

        var privilegesClause = values.Privileges.IsEmpty
            ? ""
            : $", and its allow.privileges must include {string.Join(", ", values.Privileges)}";
        yield return $"the values configure no repository. One of the operator's repositories must include {manifestFolder}. Its "
            + $"allow.namespaces must include every namespace that has monitors or rules{privilegesClause}. "
            + "For a new operator, use --repository";
        yield return "the values enable objectsFromCluster for every server that the operator manages. If it already manages servers that "
            + "must not select the chart's resources, first annotate their manifests with gitops-operator.dev/objects-from: Git";
        if (!values.Namespaces.IsEmpty)
        {
            yield return $"prometheus-operator selects resources only from {string.Join(", ", values.Namespaces)}. To keep this "
                + "restriction, list these namespaces in the repository's allow.namespaces";
        }
    }

    private static IEnumerable<string> FindOperatorWarnings(StackRelease release)
    {
        foreach (var server in release.RemainingServers)
        {
            var reason = server.Kind == ReleaseObject.ThanosRuler ? "is not supported" : "is not one of the chart's servers";
            yield return $"{server} {reason}, so prometheus-operator keeps running to manage it. The chart's servers are only paused";
        }

        if (release.Operator is null)
        {
            yield return "the release does not include prometheus-operator. If you remove prometheus-operator separately, set "
                + "config.prometheus.kubeletService to the value of its --kubelet-service flag";
        }

        if (release is { RemovesOperator: true, Operator: not null })
        {
            yield return "the values remove the webhook that converts numbers and Booleans in rule labels and annotations to strings. "
                + "Quote such values in your PrometheusRules, or Kubernetes will reject them";
        }

        if (release is { RemovesOperator: true, IsLive: false })
        {
            yield return "the values remove prometheus-operator, which may also manage servers outside this release. To check for such "
                + $"servers, run convert without a file and with --release {release.Name}";
        }

        foreach (var (flag, effect) in UnsupportedFlags.Where(entry => release.FindOperatorFlagValue(entry.Flag) is { Length: > 0 }))
        {
            yield return $"prometheus-operator's flag --{flag}={release.FindOperatorFlagValue(flag)} has no equivalent. {effect}";
        }
    }

    private static IEnumerable<string> FindChartWarnings(StackRelease release, string stackValuesPath)
    {
        if (!release.FollowsChart)
        {
            yield return "later upgrades of the chart will not change the servers. To keep those upgrades, use --follow-chart";
        }

        if (release.Servers[0].GetLabel("helm.toolkit.fluxcd.io/name") is { } helmReleaseName)
        {
            yield return $"Flux manages this release and would revert helm upgrade. "
                + $"Add {stackValuesPath} to the HelmRelease {helmReleaseName} instead";
        }
        else if (release.ChartPath is null)
        {
            yield return $"cannot read Helm's record of the release {release.Name}. If Argo CD or another tool renders the chart, add "
                + $"{stackValuesPath} to the values in that tool instead of running helm upgrade. If the chart is a dependency of another "
                + "chart, nest the values under its name";
        }

        if (release.Chart != StackRelease.UpstreamChart || !release.ValuesPrefix.IsEmpty)
        {
            yield return $"the release uses the chart {release.Chart}. In the helm upgrade command, replace CHART with the installed "
                + "version of that chart";
        }
    }

    private static IEnumerable<string> FindStorageWarnings(StackRelease release) =>
        release
            .Servers.Where(server => server.Kind == ReleaseObject.Prometheus && server.Spec["storage"]["volumeClaimTemplate"].IsBlank)
            .Select(server => $"{server} has no volume, so the takeover's restart loses its stored metrics");

    private static IEnumerable<string> FindCiliumPolicyWarnings(StackRelease release) =>
        release
            .Objects.Where(resource => resource.Kind == ReleaseObject.CiliumNetworkPolicy)
            .Where(policy => policy.Name.EndsWith("-prometheus", StringComparison.Ordinal))
            .Select(policy => $"{policy} may block the takeover. Allow the operator's pods to reach Prometheus on port 9090");

    private static IEnumerable<string> FindThanosImageWarnings(StackRelease release, string stackValuesPath) =>
        release
            .Servers.Where(server => release.FollowsChart && release.FindDefaultThanosImage(server) is not null)
            .Select(server => $"{stackValuesPath} pins the Thanos image of {server}. Update that value when you upgrade the chart");

    private static IEnumerable<string> FindCredentialWarnings(StackRelease release)
    {
        if (release.FollowsChart)
        {
            yield break;
        }

        foreach (var server in release.Servers)
        {
            foreach (var fieldPath in FindCredentialPaths(server.Spec, path: "spec", settingName: ""))
            {
                yield return $"{server} may have a credential in {fieldPath}. Move the credential to a Secret before you commit";
            }
        }
    }

    /// <summary>Returns the fields that look like inline credentials. More people can often read Git than Helm values.</summary>
    private static IEnumerable<string> FindCredentialPaths(SpecNode node, string path, string settingName)
    {
        if (node.NonEmptyText is { } text)
        {
            var hasPassword = Uri.TryCreate(text, UriKind.Absolute, out var url) && url.UserInfo.Length > 0;
            return hasPassword || IsCredentialName(settingName) ? [path] : [];
        }

        // An environment variable or an additional argument has its name in a sibling field.
        string GetSettingName(string key) => key == "value" ? node["name"].Text ?? "" : key;
        var pathsInFields = node.Fields.SelectMany(field =>
            FindCredentialPaths(field.Value, $"{path}.{field.Key}", GetSettingName(field.Key))
        );
        var pathsInItems = node.Items.SelectMany((item, index) => FindCredentialPaths(item, $"{path}[{index}]", ""));
        return pathsInFields.Concat(pathsInItems);
    }

    private static bool IsCredentialName(string name)
    {
        string[] credentialSuffixes = ["token", "password", "authorization", "apikey", "-key", "_key", "_secret"];
        return credentialSuffixes.Any(suffix => name.EndsWith(suffix, StringComparison.OrdinalIgnoreCase));
    }
}
