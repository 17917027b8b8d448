using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Valkey.Live.Access;

/// <summary>Searches an imported server for the cause of failed copies, which a member only writes to its log.</summary>
internal static class UnloadableData
{
    /// <summary>Returns the next cursor and the unusual types of a few keys. The names of keys can be secret, so it omits them.</summary>
    private const string Script = """
        redis.call('SELECT', ARGV[1])
        local basic = {string = true, list = true, set = true, zset = true, hash = true, none = true}
        local page = redis.call('SCAN', ARGV[2], 'COUNT', 500)
        local reply = {page[1]}
        for _, key in ipairs(page[2]) do
          local name = redis.call('TYPE', key).ok
          if not basic[name] then reply[#reply + 1] = name end
        end
        return reply
        """;

    private static readonly TimeSpan SearchLimit = TimeSpan.FromSeconds(5);

    /// <exception cref="IOException">The server does not respond, or cannot run read-only scripts.</exception>
    public static async Task<string> DescribeAsync(ServerConnection source, TimeProvider time, CancellationToken cancellationToken)
    {
        var info = await source.ReadInfoAsync(cancellationToken);
        var startedAt = time.GetTimestamp();
        List<string> findings = [];
        foreach (var (database, statistics) in info.Databases)
        {
            if (statistics.Split(',').Any(field => field.StartsWith("subexpiry=", StringComparison.Ordinal) && field != "subexpiry=0"))
            {
                findings.Add($"hashes with expiring fields in database {database}");
            }

            var cursor = "0";
            do
            {
                var reply = (string[])await source.SendAsync(["EVAL_RO", Script, "0", $"{database}", cursor], cancellationToken);
                cursor = reply[0];
                findings =
                [
                    .. findings.Union(
                        reply.Skip(1).Select(type => $"keys of type {DisplayText.EscapeAndShorten(type)} in database {database}")
                    ),
                ];
            } while (cursor != "0" && time.GetElapsedTime(startedAt) < SearchLimit);
        }

        return findings.Count == 0
            ? "a short search of the source found no key that explains this. Modules, a lack of memory or the network can be the cause"
            : $"the source has data that Valkey may be unable to load: {string.Join(", ", findings.Take(5))}";
    }
}
