using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>
/// Merges AlertmanagerConfigs into a base configuration in the same way as prometheus-operator. Resources are merged in
/// <c>NAMESPACE/NAME</c> order. Their routes precede the routes of the base configuration and have <c>continue: true</c>, so alerts also
/// reach the base routes. Each merged route matches only alerts from its resource's namespace, unless the matcher strategy disables this
/// restriction.
/// </summary>
internal sealed class MergedConfiguration(AlertmanagerManifest server)
{
    private const string NamespaceLabel = "namespace";

    public static MergedConfiguration Create(AlertmanagerManifest manifest) => new(manifest);

    /// <param name="base">The base configuration. Sections that the merge does not affect are preserved as written.</param>
    public ConfigMapping Merge(ConfigMapping @base, IEnumerable<ConfigRendering> configs)
    {
        var sortedConfigs = configs.OrderBy(config => config.Config.Name, StringComparer.Ordinal).ToList();
        if (sortedConfigs.Count == 0)
        {
            return @base;
        }

        var routes = sortedConfigs.Where(config => config.Route is not null).Select(config => ScopeRoute(config.Config, config.Route!));
        var route = @base["route"] as ConfigMapping ?? [];
        var merged = @base.With("route", route.With("routes", new ConfigSequence([.. routes, .. GetItems(route, "routes")])));
        merged = Append(merged, "receivers", sortedConfigs.SelectMany(config => config.Receivers));
        merged = Append(merged, "mute_time_intervals", sortedConfigs.SelectMany(config => config.Intervals));
        var inhibitions = sortedConfigs.SelectMany(config => config.Inhibitions.Select(rule => ScopeInhibition(config.Config, rule)));
        return Append(merged, "inhibit_rules", inhibitions);
    }

    /// <summary>
    /// Returns true if an inhibition rule could come from the given AlertmanagerConfig. The rule must be restricted to that resource's
    /// namespace, unless the matcher strategy disables this restriction.
    /// </summary>
    public bool MayOwnInhibition(AlertmanagerConfigManifest config, ConfigMapping inhibition) =>
        ScopeInhibition(config, inhibition) == inhibition;

    private ConfigMapping ScopeRoute(AlertmanagerConfigManifest config, ConfigMapping route) =>
        (server.RestrictsToNamespace(config) ? WithNamespace(route, "matchers", config.Key.Namespace) : route).With("continue", true);

    private ConfigMapping ScopeInhibition(AlertmanagerConfigManifest config, ConfigMapping rule) =>
        server.RestrictsToNamespace(config)
            ? WithNamespace(WithNamespace(rule, "source_matchers", config.Key.Namespace), "target_matchers", config.Key.Namespace)
            : rule;

    private static ConfigMapping WithNamespace(ConfigMapping owner, string key, string @namespace)
    {
        var matcher = ConfigRendering.FormatMatcher(NamespaceLabel, "=", @namespace);
        var hasMatcher = GetItems(owner, key).OfType<ConfigScalar>().Any(item => item.Text == matcher);
        return hasMatcher ? owner : Append(owner, key, [matcher]);
    }

    private static ConfigMapping Append(ConfigMapping target, string key, IEnumerable<ConfigNode> items)
    {
        var combinedItems = new ConfigSequence([.. GetItems(target, key), .. items]);
        return combinedItems.Count == 0 ? target : target.With(key, combinedItems);
    }

    private static IEnumerable<ConfigNode> GetItems(ConfigMapping parent, string key) => parent[key] as ConfigSequence ?? [];
}
