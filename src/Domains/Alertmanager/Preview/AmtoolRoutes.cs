using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Preview;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>
/// Routes alerts with amtool. The configuration that amtool gets contains the routing tree, followed by one probe route for each matcher.
/// A single run therefore returns both the receivers and the matchers that hold. <see cref="RouteWalk"/> uses these matchers to find the
/// receivers that depend on unknown labels.
/// </summary>
internal sealed class AmtoolRoutes : IAlertRoutes
{
    private const string Unused = "unused";

    private readonly RouteNode _root;
    private readonly AlertmanagerVersion? _version;
    private readonly AmtoolRouting _amtool;

    /// <summary>The receivers by alias. amtool separates receivers with commas, which a real name can contain.</summary>
    private readonly Dictionary<string, AlertReceiver> _receivers;

    /// <summary>The matchers by the receiver name of their probe route.</summary>
    private readonly Dictionary<string, RouteMatcher> _probes;
    private readonly string _configuration;

    /// <param name="version">The amtool version to run, or null if amtool is not installed.</param>
    public AmtoolRoutes(RouteNode root, AlertmanagerVersion? version, AmtoolRouting amtool)
    {
        _root = root;
        _version = version;
        _amtool = amtool;
        _receivers = AssignAliases(root.All.Select(route => route.Receiver), "receiver");
        _probes = AssignAliases(root.All.SelectMany(route => route.Matchers), "probe");
        _configuration = WriteConfiguration();
        Digest = ContentDigest.Compute([_configuration, .. _receivers.Values.Select(receiver => $"{receiver}")]);
    }

    public string Digest { get; }

    public async Task<AlertRoute> RouteAsync(AlertLabels labels, CancellationToken cancellationToken)
    {
        // Omit the labels that no route reads, so that similar alerts share a cached result.
        var arguments =
            from name in _probes.Values.Select(matcher => matcher.Label).Distinct()
            where labels.Known.ContainsKey(name)
            select ConfigRendering.FormatMatcher(name, "=", labels.Known[name]);
        var matchedAliases = await _amtool.TestRoutesAsync(_version, _configuration, [.. arguments], cancellationToken);
        var receivers = matchedAliases.Where(_receivers.ContainsKey).Select(alias => _receivers[alias]).Distinct().ToList();
        if (receivers.Count == 0)
        {
            throw new AlertRoutingException("amtool returned no receiver");
        }

        var satisfiedMatchers = matchedAliases.Where(_probes.ContainsKey).Select(alias => _probes[alias]).ToHashSet();
        return new RouteWalk(labels, satisfiedMatchers).ResolveRoute(_root, receivers);
    }

    private static Dictionary<string, T> AssignAliases<T>(IEnumerable<T> items, string prefix) =>
        items.Distinct().Index().ToDictionary(entry => $"{prefix}{entry.Index}", entry => entry.Item);

    private string WriteConfiguration()
    {
        var aliases = _receivers.ToDictionary(entry => entry.Value, entry => entry.Key);
        var probes = _probes.Select(probe => WriteRoute(probe.Key, [probe.Value], continues: true, []));
        var names = _receivers.Keys.Concat(_probes.Keys).Append(Unused);
        var rootRoute = WriteRoute(Unused, [], continues: false, [Write(_root with { Continues = true }), .. probes]);
        var receivers = new ConfigSequence(names.Select(name => new ConfigMapping { { "name", name } }));
        return ConfigWriter.Write(new() { { "route", rootRoute }, { "receivers", receivers } });

        ConfigMapping Write(RouteNode route) =>
            WriteRoute(aliases[route.Receiver], route.Matchers, route.Continues, route.Routes.Select(Write));
    }

    private static ConfigMapping WriteRoute(
        string receiver,
        IEnumerable<RouteMatcher> matchers,
        bool continues,
        IEnumerable<ConfigNode> routes
    ) =>
        new()
        {
            { "receiver", receiver },
            { "matchers", ConfigSequence.FromTexts(matchers.Select(matcher => matcher.Text)) },
            { "continue", continues },
            { "routes", new ConfigSequence(routes) },
        };
}
