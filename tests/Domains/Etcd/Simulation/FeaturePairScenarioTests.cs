using System.Globalization;
using System.Text.Json.Nodes;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// Tests every pair of features. While the operator applies the first change, a second commit adds the other change or replaces the first
/// change with it. Other tests cover each feature individually.
/// </summary>
[Tier(Tier.Long)]
public sealed class FeaturePairScenarioTests
{
    /// <summary>The delays between the first and the second commit, in seconds.</summary>
    private static readonly int[] Delays = [4, 25, 60];

    private static readonly Dictionary<string, string> Any = new()
    {
        ["size"] = "{size: 5}",
        ["smaller"] = "{size: 1}",
        ["version"] = "{version: 3.5.33}",
        ["options"] = "{options: {heartbeatInterval: 90}}",
        ["volumes"] = "{storage: {size: 2Gi}}",
        ["class"] = "{storage: {size: 1Gi, storageClassName: fast}}",
        ["hibernate"] = "{hibernate: true}",
        ["report"] = "{mode: report}",
        ["backup"] = """{backup: {schedule: "*/2 * * * *"}}""",
        ["maintenance"] = """{maintenance: {schedule: "*/2 * * * *"}}""",
    };

    /// <summary>The changes for a cluster with TLS, including the changes that require certificates.</summary>
    private static readonly Dictionary<string, string> Encrypted = new(Any)
    {
        ["rotation"] = "{tls: {rotate: now, overlap: 0s}}",
        ["issuer"] = "{tls: {issuer: {secret: company-ca}}}",
        ["users"] = "{auth: {users: [{name: client, roles: [root]}]}}",
    };

    /// <summary>Features that are mutually exclusive in a manifest.</summary>
    private static readonly string[] Separate = ["rotation", "issuer"];

    private static readonly KeyValuePair<string, string> Certificates = new("certificates", "{tls: {client: {mode: Allowed}}}");

    public static IEnumerable<TheoryDataRow<string, string, int>> Cases =>
        (from pair in ListPairs() from delay in Delays select (pair, delay))
            .SampleCovering(row => (row.pair.First, row.delay), row => (row.pair.Second, row.delay))
            .Select(row => new TheoryDataRow<string, string, int>(row.pair.First, row.pair.Second, row.delay));

    [Theory]
    [MemberData(nameof(Cases))]
    public void Every_pair_of_features_converges_when_combined(string first, string second, int delay)
    {
        var enablesTls = first == Certificates.Key || second == Certificates.Key;
        var initial = enablesTls ? "{size: 3, version: 3.5.30}" : "{size: 3, version: 3.5.30, tls: {}}";
        var changes = Encrypted.Append(Certificates).ToDictionary();
        var firstCommit = With(initial, changes[first]);

        AssertEndsWell(initial, delay, firstCommit, With(firstCommit, changes[second]));
        AssertEndsWell(initial, delay, firstCommit, With(initial, changes[second]));
    }

    private static IEnumerable<(string First, string Second)> ListPairs() =>
        [
            .. Any.Keys.Select(change => (Certificates.Key, change)),
            .. Any.Keys.Select(change => (change, Certificates.Key)),
            .. from first in Encrypted.Keys
            from second in Encrypted.Keys
            where first != second && !(Separate.Contains(first) && Separate.Contains(second))
            select (first, second),
        ];

    private static void AssertEndsWell(string initial, int delay, string first, string second)
    {
        var pause = string.Create(CultureInfo.InvariantCulture, $"pass {delay}");
        var day = new ScenarioScript(["issuer company-ca", $"commit {initial}", "rest", $"commit {first}", pause, $"commit {second}"]);

        var broken = day.Live();

        Assert.True(broken is null, $"{day}\n{broken}");
    }

    /// <summary>Merges two sets of manifest fields recursively. The values in <c>others</c> take precedence.</summary>
    private static string With(string fields, string others)
    {
        var root = ScenarioScript.ParseFields(fields);
        Merge(root, ScenarioScript.ParseFields(others));
        return root.ToJsonString();
    }

    private static void Merge(JsonObject into, JsonObject fields)
    {
        foreach (var (name, value) in fields)
        {
            if (into[name] is JsonObject known && value is JsonObject more)
            {
                Merge(known, more);
            }
            else
            {
                into[name] = value?.DeepClone();
            }
        }
    }
}
