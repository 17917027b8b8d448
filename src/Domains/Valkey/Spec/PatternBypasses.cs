using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Valkey.Spec;

/// <summary>
/// Lists the commands that reach beyond a user's key patterns. It omits those that no user may run, such as <c>MONITOR</c>.
/// ServerContractTests compares the lists with the command table of a real server.
/// </summary>
internal static partial class PatternBypasses
{
    private static readonly string[] Writes = ["flushall", "flushdb", "swapdb", "function|flush", "function|restore"];

    /// <summary>These reveal the names of all keys, or the arguments of other clients. A channel's name can contain a key.</summary>
    private static readonly string[] Reads =
    [
        "scan",
        "keys",
        "randomkey",
        "clusterscan",
        "cluster|getkeysinslot",
        "client|tracking",
        "pubsub|channels",
        "function|stats",
        "slowlog|get",
        "commandlog|get",
    ];

    /// <summary>The channel patterns are not narrowed instead, because the server would disconnect the subscribers.</summary>
    private static readonly string[] Subscriptions = ["subscribe", "psubscribe"];

    /// <param name="words">The user's rules, without aliases.</param>
    /// <param name="keyspaceEvents">The value of <c>notify-keyspace-events</c>.</param>
    public static IEnumerable<string> List(List<string> words, string keyspaceEvents)
    {
        var writesAllKeys = words.Contains("~*") || words.Contains("%W~*");
        var readsAllKeys = words.Contains("~*") || words.Contains("%R~*");
        var hearsForeignKeys =
            !readsAllKeys && words.Exists(word => word[0] == '&' && AnnouncesForeignKeys(word[1..], words, keyspaceEvents));
        return [.. writesAllKeys ? [] : Writes, .. readsAllKeys ? [] : Reads, .. hearsForeignKeys ? Subscriptions : []];
    }

    /// <summary>A keyevent channel announces all keys. A keyspace channel announces the key in its name.</summary>
    private static bool AnnouncesForeignKeys(string channelPattern, List<string> words, string keyspaceEvents)
    {
        if (keyspaceEvents.Contains('E') && MayMatchPrefix(channelPattern, "__keyevent@"))
        {
            return true;
        }

        if (!keyspaceEvents.Contains('K') || !MayMatchPrefix(channelPattern, "__keyspace@"))
        {
            return false;
        }

        var prefix = KeyspacePrefixRegex().Match(channelPattern);
        return !prefix.Success || !words.Exists(word => AccessRules.IsWider(word, $"%R~{channelPattern[prefix.Length..]}"));
    }

    private static bool MayMatchPrefix(string pattern, string prefix)
    {
        var literalStart = pattern.Split('*', '?', '[')[0];
        var hasWildcard = literalStart != pattern;
        return pattern.StartsWith(prefix, StringComparison.Ordinal)
            || (hasWildcard && prefix.StartsWith(literalStart, StringComparison.Ordinal));
    }

    [GeneratedRegex(@"\A__keyspace@(?:[0-9]+|\*)__:")]
    private static partial Regex KeyspacePrefixRegex();
}
