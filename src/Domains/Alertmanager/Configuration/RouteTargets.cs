using System.Text.Json;
using GitOpsOperator.Reconcile.Decisions.Approvals;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>Reduces the receivers and time intervals of a configuration to digests, which do not depend on their names.</summary>
internal sealed class RouteTargets(ConfigMapping configuration)
{
    private readonly ILookup<string, ConfigMapping> _receiversByName = ListItems(configuration, "receivers").ToLookup(GetName);

    private readonly ILookup<string, ConfigMapping> _intervalsByName = ListItems(configuration, "time_intervals")
        .Concat(ListItems(configuration, "mute_time_intervals"))
        .ToLookup(GetName);

    private readonly Dictionary<string, ImmutableArray<Integration>> _integrationsByReceiver = [];

    public static IEnumerable<ConfigMapping> ListItems(ConfigMapping parent, string key) =>
        (parent[key] as ConfigSequence ?? []).OfType<ConfigMapping>();

    public static IEnumerable<string> ListTexts(ConfigMapping parent, string key) =>
        (parent[key] as ConfigSequence ?? []).OfType<ConfigScalar>().Select(item => item.Text);

    /// <summary>Returns a text that does not depend on quotes, comments or the order of keys.</summary>
    public static string Normalize(ConfigNode? node) =>
        node switch
        {
            ConfigMapping mapping => $"{{{string.Join(',', mapping.Select(NormalizeEntry).Order(StringComparer.Ordinal))}}}",
            ConfigSequence sequence => $"[{string.Join(',', sequence.Select(Normalize))}]",
            ConfigScalar scalar => $"\"{JsonEncodedText.Encode(scalar.Text)}\"",
            _ => "",
        };

    public ImmutableArray<Integration> ReadIntegrations(string receiverName) =>
        _integrationsByReceiver.TryGetValue(receiverName, out var integrations)
            ? integrations
            : _integrationsByReceiver[receiverName] = [
                .. from receiver in _receiversByName[receiverName]
                from field in receiver
                let type = field.Key.Replace("_configs", "", StringComparison.Ordinal)
                from settings in ListItems(receiver, field.Key)
                select new Integration(receiverName, type, settings, configuration["global"] as ConfigMapping ?? []),
            ];

    /// <summary>A route does not inherit its parent's time intervals.</summary>
    public AlertReceiver ReadReceiver(string name, ConfigMapping route)
    {
        var integrations = ReadIntegrations(name).Select(integration => integration.Id);
        var mutings = ListTexts(route, "mute_time_intervals").Select(interval => ComputeIntervalDigest([interval]));
        string[] activeIntervals = [.. ListTexts(route, "active_time_intervals")];
        string[] restrictions = activeIntervals.Length == 0 ? [] : [$"active:{ComputeIntervalDigest(activeIntervals)}"];
        return new(name, string.Join(' ', integrations), string.Join(' ', mutings.Concat(restrictions)));
    }

    private string ComputeIntervalDigest(string[] names) =>
        ContentDigest.Compute(names.SelectMany(name => _intervalsByName[name]).Select(interval => Normalize(interval["time_intervals"])));

    private static string NormalizeEntry(KeyValuePair<string, ConfigNode> entry) => $"{entry.Key}:{Normalize(entry.Value)}";

    public static string GetName(ConfigMapping item) => (item["name"] as ConfigScalar)?.Text ?? "";
}
