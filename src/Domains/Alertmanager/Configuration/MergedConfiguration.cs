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
    public ConfigMapping Merge(ConfigMapping @base, IEnumerable<ConfigRendering> renderings)
    {
        var sortedRenderings = renderings.OrderBy(rendering => rendering.Config.Name, StringComparer.Ordinal).ToList();
        if (sortedRenderings.Count == 0)
        {
            return @base;
        }

        var renderingsWithRoute = sortedRenderings.Where(rendering => rendering.Route is not null);
        var tenantRoutes = renderingsWithRoute.Select(rendering => ScopeRoute(rendering.Config, rendering.Route!));
        var rootRoute = @base["route"] as ConfigMapping ?? [];
        var childRoutes = new ConfigSequence([.. tenantRoutes, .. GetItems(rootRoute, "routes")]);
        var merged = @base.With("route", rootRoute.With("routes", childRoutes));
        merged = WithAppendedItems(merged, "receivers", sortedRenderings.SelectMany(rendering => rendering.Receivers));
        merged = WithAppendedItems(merged, "mute_time_intervals", sortedRenderings.SelectMany(rendering => rendering.Intervals));
        var inhibitions = sortedRenderings.SelectMany(
            rendering => rendering.Inhibitions,
            (rendering, rule) => ScopeInhibition(rendering.Config, rule)
        );
        return WithAppendedItems(merged, "inhibit_rules", inhibitions);
    }

    /// <summary>
    /// Returns true if an inhibition rule could come from the given AlertmanagerConfig. The rule must be restricted to that resource's
    /// namespace, unless the matcher strategy disables this restriction.
    /// </summary>
    public bool MayOwnInhibition(AlertmanagerConfigManifest config, ConfigMapping inhibition) =>
        ScopeInhibition(config, inhibition) == inhibition;

    private ConfigMapping ScopeRoute(AlertmanagerConfigManifest config, ConfigMapping route)
    {
        var scopedRoute = server.RestrictsToNamespace(config) ? WithNamespaceMatcher(route, "matchers", config.Key.Namespace) : route;
        return scopedRoute.With("continue", true);
    }

    private ConfigMapping ScopeInhibition(AlertmanagerConfigManifest config, ConfigMapping rule)
    {
        if (!server.RestrictsToNamespace(config))
        {
            return rule;
        }

        var ruleWithScopedSource = WithNamespaceMatcher(rule, "source_matchers", config.Key.Namespace);
        return WithNamespaceMatcher(ruleWithScopedSource, "target_matchers", config.Key.Namespace);
    }

    private static ConfigMapping WithNamespaceMatcher(ConfigMapping routeOrRule, string key, string @namespace)
    {
        var matcher = ConfigRendering.FormatMatcher(NamespaceLabel, "=", @namespace);
        var hasMatcher = GetItems(routeOrRule, key).OfType<ConfigScalar>().Any(existingMatcher => existingMatcher.Text == matcher);
        return hasMatcher ? routeOrRule : WithAppendedItems(routeOrRule, key, [matcher]);
    }

    private static ConfigMapping WithAppendedItems(ConfigMapping target, string key, IEnumerable<ConfigNode> items)
    {
        var combinedItems = new ConfigSequence([.. GetItems(target, key), .. items]);
        return combinedItems.Count == 0 ? target : target.With(key, combinedItems);
    }

    private static IEnumerable<ConfigNode> GetItems(ConfigMapping parent, string key) => parent[key] as ConfigSequence ?? [];
}
