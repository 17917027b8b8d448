using System.Net;
using System.Text.Json.Nodes;

namespace GitOpsOperator.Reconcile.Members.Settings;

/// <summary>Compares the NetworkPolicy peers before and after a change to find the clients that lose access.</summary>
public static class AllowedClients
{
    private const string UnlistedClients = "all clients that are not listed in spec.networkPolicy.clients";

    /// <param name="previousPeersJson">The previous peers as a JSON array, or null if all clients were allowed.</param>
    public static ImmutableArray<string> ListRefusedClients(string? previousPeersJson, string? desiredPeersJson)
    {
        if (desiredPeersJson is null)
        {
            return [];
        }

        if (previousPeersJson is null)
        {
            return [UnlistedClients];
        }

        var allowedPeers = ParsePeers(desiredPeersJson);
        var refusedPeers = ParsePeers(previousPeersJson).Where(peer => !IsCoveredByAny(peer, allowedPeers));
        return [.. refusedPeers.Select(DescribePeer)];
    }

    /// <summary>Describes a change that lifts the restriction. Adding a specific peer does not.</summary>
    public static IEnumerable<string> ListOpenings(string? previousPeersJson, string? desiredPeersJson)
    {
        const string Everyone = """[{"namespaceSelector":{}},{"ipBlock":{"cidr":"0.0.0.0/0"}},{"ipBlock":{"cidr":"::/0"}}]""";
        var admitted = ListRefusedClients(Everyone, previousPeersJson).Except(ListRefusedClients(Everyone, desiredPeersJson));
        return admitted.Select(peer => $"the NetworkPolicy admits {(desiredPeersJson is null ? "all sources" : peer)}").Distinct();
    }

    private static bool IsCoveredByAny(JsonObject peer, JsonObject[] allowedPeers) =>
        allowedPeers.Any(allowedPeer => CoversPeer(allowedPeer, peer));

    private static JsonObject[] ParsePeers(string peersJson) => [.. JsonNode.Parse(peersJson)!.AsArray().OfType<JsonObject>()];

    private static bool CoversPeer(JsonObject widePeer, JsonObject narrowPeer)
    {
        if (widePeer["ipBlock"] is JsonObject wideBlock)
        {
            return narrowPeer["ipBlock"] is JsonObject narrowBlock && CoversBlock(wideBlock, narrowBlock);
        }

        if (narrowPeer["ipBlock"] is JsonObject)
        {
            return false;
        }

        // A peer without a pod selector matches all pods.
        return CoversNamespaces(widePeer["namespaceSelector"], narrowPeer["namespaceSelector"])
            && CoversSelector(widePeer["podSelector"], narrowPeer["podSelector"]);
    }

    /// <summary>
    /// Compares two namespace selectors. A NetworkPolicy peer without a namespace selector matches only the cluster's namespace.
    /// </summary>
    private static bool CoversNamespaces(JsonNode? wideSelector, JsonNode? narrowSelector)
    {
        if (wideSelector is null)
        {
            return narrowSelector is null;
        }

        return narrowSelector is null ? ListTerms(wideSelector).Count == 0 : CoversSelector(wideSelector, narrowSelector);
    }

    private static bool CoversBlock(JsonObject wideBlock, JsonObject narrowBlock)
    {
        if (
            !IPNetwork.TryParse(GetText(wideBlock["cidr"]), out var wideNetwork)
            || !IPNetwork.TryParse(GetText(narrowBlock["cidr"]), out var narrowNetwork)
        )
        {
            return JsonNode.DeepEquals(wideBlock, narrowBlock);
        }

        var narrowExceptions = ListExceptions(narrowBlock).ToList();
        var overlappingWideExceptions = ListExceptions(wideBlock).Where(exception => Overlaps(exception, narrowNetwork));
        return Encloses(wideNetwork, narrowNetwork)
            && overlappingWideExceptions.All(exception => IsEnclosedByAny(exception, narrowExceptions));
    }

    private static bool IsEnclosedByAny(IPNetwork network, List<IPNetwork> candidates) =>
        candidates.Exists(candidate => Encloses(candidate, network));

    private static bool Encloses(IPNetwork outer, IPNetwork inner) =>
        outer.PrefixLength <= inner.PrefixLength && outer.Contains(inner.BaseAddress);

    private static bool Overlaps(IPNetwork network, IPNetwork other) =>
        network.Contains(other.BaseAddress) || other.Contains(network.BaseAddress);

    private static IEnumerable<IPNetwork> ListExceptions(JsonObject block)
    {
        foreach (var cidr in block["except"] as JsonArray ?? [])
        {
            if (IPNetwork.TryParse(GetText(cidr), out var network))
            {
                yield return network;
            }
        }
    }

    /// <summary>
    /// Returns whether every term of the wide selector is also in the narrow selector. If so, the wide selector matches every object that
    /// the narrow selector matches.
    /// </summary>
    private static bool CoversSelector(JsonNode? wideSelector, JsonNode? narrowSelector) =>
        ListTerms(wideSelector).IsSubsetOf(ListTerms(narrowSelector));

    private static HashSet<string> ListTerms(JsonNode? selector) =>
        [
            .. (selector?["matchLabels"] as JsonObject ?? []).Select(label => $"{label.Key}={label.Value}"),
            .. (selector?["matchExpressions"] as JsonArray ?? []).Select(DescribeExpression),
        ];

    private static string DescribeExpression(JsonNode? term) =>
        $"{term?["key"]} {term?["operator"]} {string.Join(", ", term?["values"] as JsonArray ?? [])}".TrimEnd();

    private static string DescribePeer(JsonObject peer)
    {
        if (peer["ipBlock"] is JsonObject block)
        {
            return GetText(block["cidr"]);
        }

        var pods = ListTerms(peer["podSelector"]) is { Count: > 0 } labels ? $"pods with {string.Join(", ", labels)}" : "all pods";
        if (peer["namespaceSelector"] is not { } namespaceSelector)
        {
            return $"{pods} in the cluster's namespace";
        }

        return ListTerms(namespaceSelector) is { Count: > 0 } terms
            ? $"{pods} in namespaces with {string.Join(", ", terms)}"
            : $"{pods} in all namespaces";
    }

    private static string GetText(JsonNode? node) => node?.ToString() ?? "";
}
