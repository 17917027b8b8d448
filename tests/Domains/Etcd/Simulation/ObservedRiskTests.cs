namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// Runs the smallest scenario for each fact that the observer must pass to the planner or to the status. Tests of the planner construct
/// these facts themselves, so they cannot detect a missing observation.
/// </summary>
public sealed class ObservedRiskTests
{
    private const string Large = "storage: {size: 20Gi}, options: {quotaBackendBytes: 8Gi}";

    private static readonly Dictionary<string, string> Scripts = new(StringComparer.Ordinal)
    {
        ["deleted PVC"] = """
            commit {size: 1}
            rest
            unclaim 0
            pass 2
            condition DataAtRisk True VolumeDeleted
            warned DataAtRisk
            rest
            members 1
            """,
        ["majority in one zone"] = """
            label node-1 topology.kubernetes.io/zone=a
            label node-2 topology.kubernetes.io/zone=a
            label node-3 topology.kubernetes.io/zone=b
            commit {size: 3}
            rest
            condition Spread False MajorityInOneZone
            """,
        ["large database"] = $$"""
            commit {size: 1, {{Large}} }
            rest
            fill 6000
            loading 90
            commit {size: 2, {{Large}} }
            rest
            members 0 1
            """,
        ["expanded volume"] = """
            commit {size: 1}
            rest
            commit {size: 1, storage: {size: 2Gi}}
            no-drift 30
            """,
    };

    public static TheoryData<string> Names => [.. Scripts.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Operator_acts_on_the_observed_state(string name)
    {
        var broken = ScenarioScript.Parse(Scripts[name]).Live();

        Assert.True(broken is null, broken);
    }
}
