using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>Finds the problems of an AlertmanagerConfig that depend on the Alertmanagers that select it.</summary>
internal static class SelectedConfigValidator
{
    public static ValueList<LocatedValue> FindNamespaceMatchers(YamlMapping spec)
    {
        var matcherList = (spec["route"] as YamlMapping)?["matchers"] as YamlSequence;
        var namespaceMatchers = new List<LocatedValue>();
        foreach (var (index, node) in (matcherList?.Items ?? []).Index())
        {
            var matcher = ParsedMatcher.Read(node);
            if (matcher is { Label: "namespace", RequiresValue: true })
            {
                namespaceMatchers.Add(new($"spec.route.matchers[{index}]", node.Location, matcher.Value));
            }
        }

        return [.. namespaceMatchers];
    }

    public static IEnumerable<Finding> Check(AlertmanagerConfigManifest config, IReadOnlyCollection<ClusterManifest> manifests)
    {
        if (config.VariableReferences.Count + config.NamespaceMatchers.Count == 0)
        {
            return [];
        }

        var servers = manifests.OfType<AlertmanagerManifest>().Where(server => server.MaySelect(config)).ToList();
        if (servers.Count == 0)
        {
            var variablesWithoutServer = new ReloaderVariables(default, "");
            return CheckVariables(config, variablesWithoutServer, "this set of manifests", allowSecrets: false);
        }

        return servers.SelectMany(server => CheckForServer(config, server));
    }

    private static IEnumerable<Finding> CheckForServer(AlertmanagerConfigManifest config, AlertmanagerManifest server)
    {
        var serverName = $"Alertmanager {server.Key.Namespace}/{server.Key.Name}";
        var isBaseConfig = config.Name == server.BaseConfigName;
        var variableFindings = CheckVariables(config, server.ReadVariables(), serverName, allowSecrets: isBaseConfig);
        if (isBaseConfig || !server.RestrictsToNamespace(config))
        {
            return variableFindings;
        }

        var conflictingMatchers = config.NamespaceMatchers.Where(matcher => matcher.Text != config.Key.Namespace);
        var routeFindings = conflictingMatchers.Select(matcher => CreateUnreachableRouteWarning(config, matcher, serverName));
        return variableFindings.Concat(routeFindings);
    }

    private static Finding CreateUnreachableRouteWarning(AlertmanagerConfigManifest config, LocatedValue matcher, string serverName) =>
        new(
            FindingSeverity.Warning,
            matcher.Location,
            matcher.Field,
            $"this route never matches, because {serverName} adds the matcher namespace=\"{config.Key.Namespace}\". "
                + "Remove this matcher, or set alertmanagerConfigMatcherStrategy.type to None in the Alertmanager",
            AlertmanagerValidationRules.UnreachableRoute.Id,
            config.Key
        );

    private static IEnumerable<Finding> CheckVariables(
        AlertmanagerConfigManifest config,
        ReloaderVariables variables,
        string serverName,
        bool allowSecrets
    )
    {
        foreach (var reference in config.VariableReferences)
        {
            if (variables.FindExpansionProblem(reference.Text, serverName, allowSecrets) is { } problem)
            {
                yield return ReloaderVariables.CreateWarning(reference, problem, config.Key);
            }
        }
    }
}
