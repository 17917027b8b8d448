using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// Generates random scenarios that start with a converged cluster. Commits arrive at random times, and some request changes that cannot be
/// applied. A scenario can also include invalid manifests and operator restarts. The last commit restores the original manifest.
/// </summary>
internal static class RandomScenarios
{
    private const int MaxCommits = 3;
    private const int MaxPause = 120;
    private const int MaxAttempts = 60;

    /// <summary>The specs with which a scenario can start and end.</summary>
    private static readonly string[] Usual =
    [
        "{size: 1}",
        "{size: 3}",
        "{size: 3, tls: {}}",
        "{size: 3, mode: report}",
        "{size: 1, tls: {client: {mode: Allowed}}}",
    ];

    /// <summary>Typical changes to a running cluster, including mistakes.</summary>
    private static readonly string[] Changes =
    [
        """{"size": 5}""",
        """{"size": 2}""",
        """{"hibernate": true}""",
        """{"suspend": true}""",
        """{"version": "3.5.32"}""",
        """{"options": {"heartbeatInterval": 90}}""",
        """{"nodeSelector": {"pool": "nosuch"}}""",
        """{"image": {"repository": "registry.example/nosuch"}}""",
        """{"podLabels": {"team": "orders"}}""",
        """{"tls": {"client": {"mode": "Allowed"}}}""",
        """{"tls": {"client": {"mode": "Allowed"}, "rotate": "now", "overlap": "0s"}}""",
        """{"clientService": {"type": "NodePort"}}""",
    ];

    /// <summary>
    /// The fields that are removed from generated manifests. One commit cannot revert a version change or a volume expansion, and clients
    /// migrate to certificates in stages. Restores and imports require a source cluster that the scenario does not have.
    /// </summary>
    private static readonly string[] Kept = ["version", "storage", "restore", "importFrom", "tls", "auth"];

#pragma warning disable CA5394 // The scenario must be reproducible from its seed and is not security-sensitive.
    public static ScenarioScript Create(int seed, ManifestGenerator documents)
    {
        var random = new Random(seed);
        var first = Pick(Usual, random);
        List<string> lines = [$"commit {first}", "rest"];
        for (var commits = random.Next(1, MaxCommits + 1); commits > 0; commits--)
        {
            var change = random.Next(3) == 0 ? Generated(documents.Create(random.Next(10_000))) : Pick(Changes, random);
            lines.Add($"commit {Merged(first, change)}");
            lines.Add(random.Next(3) == 0 ? "rest" : Pause(random));
            string[] further = random.Next(6) switch
            {
                0 => ["restart"],
                1 => ["slip"],
                2 => ["slip", "restart"],
                3 => ["restart", "slip"],
                _ => [],
            };
            if (further.Length > 0)
            {
                lines.AddRange(further);
                lines.Add(Pause(random));
            }
        }

        lines.Add($"commit {first}");
        return new(lines);
    }
#pragma warning restore CA5394

    /// <summary>Removes lines and fields from a scenario as long as it still fails in the same way.</summary>
    /// <returns>The shortest failing scenario that was found, and its failure message.</returns>
    public static (ScenarioScript Day, string Broken) Shrink(ScenarioScript day, string broken)
    {
        var attempts = 0;
        while (true)
        {
            var smaller = Smaller(day)
                .TakeWhile(_ => attempts++ < MaxAttempts)
                .Select(candidate => (Day: candidate, Broken: Try(candidate)))
                .FirstOrDefault(candidate => candidate.Broken is not null && GetKind(candidate.Broken) == GetKind(broken));
            if (smaller.Broken is null)
            {
                return (day, broken);
            }

            (day, broken) = smaller;
        }
    }

    /// <summary>
    /// Returns the category of a failure. The category consists of the property and, if the cluster is blocked, the blocking rule.
    /// </summary>
    public static string GetKind(string broken) => string.Join(':', broken.Split('\n')[0].Split(':').Take(3));

    private static string? Try(ScenarioScript day)
    {
        try
        {
            return day.Live();
        }
        catch (Exception e) when (e is InvalidOperationException or Xunit.Sdk.XunitException)
        {
            // The scenario is invalid without the removed line.
            return null;
        }
    }

    private static IEnumerable<ScenarioScript> Smaller(ScenarioScript day)
    {
        // Always keep the first and the last commit, because the scenario tests the return to the original manifest.
        for (var at = day.Lines.Count - 2; at > 0; at--)
        {
            yield return new([.. day.Lines.Where((_, index) => index != at)]);
        }

        for (var at = 1; at < day.Lines.Count - 1; at++)
        {
            if (day.Lines[at].Split(' ', 2) is not ["commit", var fields])
            {
                continue;
            }

            for (var entry = 0; ; entry++)
            {
                var less = ScenarioScript.ParseFields(fields);
                var entries = Objects(less).SelectMany(node => node.Select(field => (Parent: node, field.Key))).ToList();
                if (entry == entries.Count)
                {
                    break;
                }

                var (parent, name) = entries[entry];
                parent.Remove(name);
                string[] lines = [.. day.Lines];
                lines[at] = $"commit {less.ToJsonString()}";
                yield return new(lines);
            }
        }
    }

    /// <summary>Returns all nested JSON objects, with parents before their children.</summary>
    private static IEnumerable<JsonObject> Objects(JsonNode? node) =>
        node switch
        {
            JsonObject map => map.Select(field => field.Value).SelectMany(Objects).Prepend(map),
            JsonArray list => list.SelectMany(Objects),
            _ => [],
        };

    private static string Generated(AcceptedManifest document)
    {
        var spec = document.Root!["spec"]!.DeepClone().AsObject();
        foreach (var name in Kept)
        {
            spec.Remove(name);
        }

        return spec.ToJsonString();
    }

    private static string Merged(string first, string change)
    {
        var fields = ScenarioScript.ParseFields(first);
        foreach (var (name, value) in JsonSerializer.Deserialize<JsonObject>(change)!)
        {
            fields[name] = value?.DeepClone();
        }

        return fields.ToJsonString();
    }

    private static string Pause(Random random) => string.Create(CultureInfo.InvariantCulture, $"pass {random.Next(1, MaxPause)}");

    private static T Pick<T>(T[] some, Random random) => some[random.Next(some.Length)];
}
