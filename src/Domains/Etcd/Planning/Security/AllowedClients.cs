using System.Net;
using System.Text.Json.Nodes;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Compares the NetworkPolicy peers before and after a change to find the clients that lose access.</summary>
internal static class AllowedClients
{
    private const string UnlistedClients = "all clients that are not listed in spec.networkPolicy.clients";

    /// <param name="previous">The previous peers as a JSON array, or null if all clients were allowed.</param>
    public static ImmutableArray<string> FindRefused(string? previous, string? desired)
    {
        if (desired is null)
        {
            return [];
        }

        if (previous is null)
        {
            return [UnlistedClients];
        }

        var allowedPeers = ParsePeers(desired);
        return [.. ParsePeers(previous).Where(peer => !allowedPeers.Any(other => CoversPeer(other, peer))).Select(DescribePeer)];
    }

    private static JsonObject[] ParsePeers(string peers) => [.. JsonNode.Parse(peers)!.AsArray().OfType<JsonObject>()];

    private static bool CoversPeer(JsonObject wide, JsonObject narrow)
    {
        if (wide["ipBlock"] is JsonObject || narrow["ipBlock"] is JsonObject)
        {
            return wide["ipBlock"] is JsonObject outer && narrow["ipBlock"] is JsonObject inner && CoversBlock(outer, inner);
        }

        // A peer without a pod selector matches all pods.
        return CoversNamespaces(wide["namespaceSelector"], narrow["namespaceSelector"])
            && IsSubset(wide["podSelector"], narrow["podSelector"]);
    }

    /// <summary>
    /// Compares two namespace selectors. A NetworkPolicy peer without a namespace selector matches only the etcd cluster's namespace.
    /// </summary>
    private static bool CoversNamespaces(JsonNode? wide, JsonNode? narrow)
    {
        if (wide is null)
        {
            return narrow is null;
        }

        return narrow is null ? ListTerms(wide).Count == 0 : IsSubset(wide, narrow);
    }

    private static bool CoversBlock(JsonObject wide, JsonObject narrow)
    {
        if (!IPNetwork.TryParse(GetText(wide["cidr"]), out var outer) || !IPNetwork.TryParse(GetText(narrow["cidr"]), out var inner))
        {
            return JsonNode.DeepEquals(wide, narrow);
        }

        var exceptions = ListExceptions(narrow).ToList();
        var excludedBlocks = ListExceptions(wide).Where(block => Overlaps(block, inner));
        bool WasExcluded(IPNetwork block) => exceptions.Exists(exception => Encloses(exception, block));
        return Encloses(outer, inner) && excludedBlocks.All(WasExcluded);
    }

    private static bool Encloses(IPNetwork outer, IPNetwork inner) =>
        outer.PrefixLength <= inner.PrefixLength && outer.Contains(inner.BaseAddress);

    private static bool Overlaps(IPNetwork network, IPNetwork other) =>
        network.Contains(other.BaseAddress) || other.Contains(network.BaseAddress);

    private static IEnumerable<IPNetwork> ListExceptions(JsonObject block) =>
        from except in block["except"] as JsonArray ?? []
        let network = IPNetwork.TryParse(GetText(except), out var parsed) ? parsed : (IPNetwork?)null
        where network is not null
        select network.Value;

    /// <summary>
    /// Returns whether every term of the selector <c>wide</c> is also in the selector <c>narrow</c>. If so, <c>wide</c> matches every
    /// object that <c>narrow</c> matches.
    /// </summary>
    private static bool IsSubset(JsonNode? wide, JsonNode? narrow) => ListTerms(wide).IsSubsetOf(ListTerms(narrow));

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

    private static string GetText(JsonNode? value) => value?.ToString() ?? "";
}
