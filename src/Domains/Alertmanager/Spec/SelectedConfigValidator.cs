using GitOpsOperator.Monitoring.Spec;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>Finds the problems of an AlertmanagerConfig that depend on the Alertmanagers that select it.</summary>
internal static class SelectedConfigValidator
{
    public static ValueList<LocatedValue> FindNamespaceMatchers(YamlMapping spec)
    {
        var matchers = (spec["route"] as YamlMapping)?["matchers"] as YamlSequence;
        return
        [
            .. from item in (matchers?.Items ?? []).Index()
            let matcher = ParsedMatcher.Read(item.Item)
            where matcher is { Label: "namespace", RequiresValue: true }
            select new LocatedValue($"spec.route.matchers[{item.Index}]", item.Item.Location, matcher.Value),
        ];
    }

    public static IEnumerable<Finding> Check(AlertmanagerConfigManifest config, IReadOnlyCollection<ClusterManifest> manifests)
    {
        if (config.VariableReferences.Count + config.NamespaceMatchers.Count == 0)
        {
            return [];
        }

        var servers = manifests.OfType<AlertmanagerManifest>().Where(server => server.MaySelect(config)).ToList();
        return servers.Count == 0
            ? CheckVariables(config, new(default, ""), "this set of manifests", allowSecrets: false)
            : servers.SelectMany(server => Check(config, server));
    }

    private static IEnumerable<Finding> Check(AlertmanagerConfigManifest config, AlertmanagerManifest server)
    {
        var name = $"Alertmanager {server.Key.Namespace}/{server.Key.Name}";
        var isBase = config.Name == server.BaseConfig;
        var routeFindings =
            from matcher in config.NamespaceMatchers
            where !isBase && matcher.Text != config.Key.Namespace && server.RestrictsToNamespace(config)
            select new Finding(
                FindingSeverity.Warning,
                matcher.Location,
                matcher.Field,
                $"this route never matches, because {name} adds the matcher namespace=\"{config.Key.Namespace}\". Remove this matcher, or "
                    + "set alertmanagerConfigMatcherStrategy.type to None in the Alertmanager",
                AlertmanagerValidationRules.UnreachableRoute.Id,
                config.Key
            );
        return CheckVariables(config, server.ReadVariables(), name, allowSecrets: isBase).Concat(routeFindings);
    }

    private static IEnumerable<Finding> CheckVariables(
        AlertmanagerConfigManifest config,
        ReloaderVariables variables,
        string server,
        bool allowSecrets
    ) =>
        from reference in config.VariableReferences
        let problem = variables.FindProblem(reference.Text, server, allowSecrets)
        where problem is not null
        select ReloaderVariables.CreateWarning(reference, problem, config.Key);
}
