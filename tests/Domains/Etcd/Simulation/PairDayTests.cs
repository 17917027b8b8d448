using System.Globalization;
using System.Text.Json.Nodes;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// Tests every pair of features. While the operator applies the first change, a second commit adds the other change or replaces the first
/// change with it. Other tests cover each feature individually.
/// </summary>
[Tier(Tier.Long)]
public sealed class PairDayTests
{
    /// <summary>The delays between the first and the second commit, in seconds.</summary>
    private static readonly int[] Moments = [4, 25, 60];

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
    private static readonly string[] Apart = ["rotation", "issuer"];

    private static readonly KeyValuePair<string, string> Certificates = new("certificates", "{tls: {client: {mode: Allowed}}}");

    public static TheoryData<string, string, string, string> Pairs
    {
        get
        {
            var pairs = new TheoryData<string, string, string, string>();
            foreach (var (name, fields) in Any)
            {
                pairs.Add($"{Certificates.Key}, then {name}", "{size: 3, version: 3.5.30}", Certificates.Value, fields);
                pairs.Add($"{name}, then {Certificates.Key}", "{size: 3, version: 3.5.30}", fields, Certificates.Value);
            }

            foreach (var (first, under) in Encrypted)
            {
                foreach (
                    var (second, asked) in Encrypted.Where(one => one.Key != first && !(Apart.Contains(first) && Apart.Contains(one.Key)))
                )
                {
                    pairs.Add($"{first}, then {second}", "{size: 3, version: 3.5.30, tls: {}}", under, asked);
                }
            }

            return pairs;
        }
    }

    [Theory]
    [MemberData(nameof(Pairs))]
    public void Every_pair_of_features_converges_when_combined(string name, string usual, string under, string asked)
    {
        TestContext.Current.TestOutputHelper?.WriteLine(name);
        foreach (var moment in Moments)
        {
            AssertEndsWell(usual, moment, With(usual, under), With(With(usual, under), asked));
            AssertEndsWell(usual, moment, With(usual, under), With(usual, asked));
        }
    }

    private static void AssertEndsWell(string usual, int moment, string first, string second)
    {
        var pause = string.Create(CultureInfo.InvariantCulture, $"pass {moment}");
        var day = new DayScript(["issuer company-ca", $"commit {usual}", "rest", $"commit {first}", pause, $"commit {second}"]);

        var broken = day.Live();

        Assert.True(broken is null, $"{day}\n{broken}");
    }

    /// <summary>Merges two sets of manifest fields recursively. The values in <c>others</c> take precedence.</summary>
    private static string With(string fields, string others)
    {
        var root = DayScript.FieldsOf(fields);
        Merge(root, DayScript.FieldsOf(others));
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
