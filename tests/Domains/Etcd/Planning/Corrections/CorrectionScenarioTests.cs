using GitOpsOperator.Domains.Etcd.Tests.Simulation;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Corrections;

/// <summary>Tests the same behavior as <see cref="CorrectionTests"/>, but uses the complete operator and YAML manifests.</summary>
[Tier(Tier.Test)]
public sealed class CorrectionScenarioTests
{
    private const string Otherwise = "version: 3.5.34";

    /// <summary>Settings that pass validation but cannot be applied, each with the script commands that set up the failure.</summary>
    private static readonly Dictionary<string, string[]> Mistakes = new()
    {
        ["nodeSelector: {pool: nosuch}"] = [],
        ["image: {repository: registry.example/nosuch}"] = [],
        ["podTemplate: {spec: {volumes: [{name: x, secret: {secretName: nosuch}}]}}"] = [],
        ["clientService: {type: LoadBalancer}"] = ["refuse LoadBalancer"],
        ["podLabels: {team: refused}"] = ["refuse refused"],
        ["networkPolicy: {clients: [{podSelector: {}}]}"] = [],
        ["tls: {client: {mode: Allowed}}"] = ["operator without secrets"],
        ["tls: {client: {mode: Allowed}, issuer: {secret: nosuch}}"] = [],
        ["hibernate: true, nodeSelector: {pool: nosuch}"] = [],
    };

    public static TheoryData<string, int, string> Cases
    {
        get
        {
            var cases = new TheoryData<string, int, string>();
            foreach (var mistake in Mistakes.Keys)
            {
                foreach (var size in (int[])[1, 2, 3])
                {
                    foreach (var more in (string[])["", Otherwise])
                    {
                        cases.Add(mistake, size, more);
                    }
                }
            }

            return cases;
        }
    }

    [Theory]
    [Tier(Tier.Long)]
    [MemberData(nameof(Cases))]
    public void Bad_commit_to_a_running_cluster_is_fixed_by_the_next_commit(string mistake, int size, string more)
    {
        AssertEndsWell(
            [.. Mistakes[mistake], $"commit {{size: {size}}}", "rest", $"commit {{size: {size}, {mistake}}}", "pass 90"],
            size,
            more
        );
    }

    public static IEnumerable<TheoryDataRow<string, int, string>> NewClusterCases => Cases.LongUnless(row => row.Data is (_, 1, ""));

    [Theory]
    [MemberData(nameof(NewClusterCases))]
    public void Bad_first_commit_of_a_new_cluster_is_fixed_by_the_next_commit(string mistake, int size, string more)
    {
        AssertEndsWell([.. Mistakes[mistake], $"commit {{size: {size}, {mistake}}}", "pass 60"], size, more);
    }

    private static void AssertEndsWell(string[] before, int size, string more)
    {
        var day = new ScenarioScript([.. before, $"commit {{size: {size}{(more.Length == 0 ? "" : $", {more}")}}}"]);

        var broken = day.Live();

        Assert.True(broken is null, $"{day}\n{broken}");
    }
}
