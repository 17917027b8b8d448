using System.Globalization;
using GitOpsOperator.Domains.Prometheus.Configuration.Rules;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

/// <summary>Tests how rule files are distributed if they need more than one ConfigMap.</summary>
public sealed class RuleDistributionTests
{
    private const int Half = PrometheusLimits.RuleMapBytes / 2;

    [Fact]
    public void Rule_file_stays_in_its_ConfigMap_when_other_files_change()
    {
        var first = Distribute(Files(("b", Half), ("c", Half / 2), ("d", Half), ("e", 10)), []);
        Assert.Equal(["b c e", "d"], Names(first));

        // If the files were repacked in name order, adding "a" would shift the other files.
        var more = Distribute(Files(("a", Half), ("b", Half), ("c", Half / 2), ("d", Half), ("e", 10)), first);
        Assert.Equal(["b c e", "d"], Names(more).Select(map => map.Replace("a ", "", StringComparison.Ordinal)));
        Assert.Equal(
            more.Select(map => map.Digest),
            Distribute(Files(("a", Half), ("b", Half), ("c", Half / 2), ("d", Half), ("e", 10)), more).Select(map => map.Digest)
        );

        var grown = Distribute(Files(("b", Half), ("c", Half), ("d", Half), ("e", 100)), first);
        Assert.Equal(["b c e", "d"], Names(grown));

        Assert.Equal(["", "d"], Names(Distribute(Files(("d", Half)), first)));
        Assert.Equal(["b"], Names(Distribute(Files(("b", Half)), first)));
        Assert.Equal([""], Names(Distribute(Files(), first)));
    }

    [Fact]
    public void Rule_files_are_moved_to_keep_ConfigMaps_within_the_size_limit()
    {
        var first = Distribute(Files(("a", Half), ("b", Half / 2)), []);

        var grown = Distribute(Files(("a", PrometheusLimits.MaxRuleMapBytes - 100), ("b", Half / 2)), first);

        Assert.Equal(["a", "b"], Names(grown));
    }

    /// <summary>Adding a ConfigMap that the pods do not mount yet requires a restart.</summary>
    [Fact]
    public void Mounted_ConfigMaps_are_filled_before_a_new_one_is_added()
    {
        var files = Files(("a", 2 * Half), ("b", 2 * Half), ("c", 2 * Half), ("d", Half), ("e", Half), ("f", Half), ("g", 2 * Half));

        Assert.Equal(["a d", "b e", "c f", "g"], Names(RuleFile.Distribute(files, [], mountedCount: 3)));
    }

    /// <summary>Pods mount spare ConfigMaps. When the spares run out, a single restart mounts many more.</summary>
    [Fact]
    public async Task Pods_restart_only_when_rules_outgrow_the_mounted_ConfigMaps()
    {
        var few = Desired(1);
        var live = await PrometheusTestStates.RunningAsync(few);
        (live, var second) = await ThenAsync(live, 3);
        (live, var fourth) = await ThenAsync(live, 4);
        (live, var fifth) = await ThenAsync(live, 5);
        (_, var fewer) = await ThenAsync(live, 1);

        Assert.Equal(
            [0, 2, 0, 0],
            new[] { second, fourth, fifth, fewer }.Select(steps => steps.Count(step => step is PrometheusStep.RestartReplica))
        );
        Assert.All([second, fifth, fewer], steps => Assert.Equal(2, steps.Count(step => step is ServerStep.Reload)));
    }

    private static async Task<(PrometheusLive End, ImmutableArray<ServerStep> Steps)> ThenAsync(PrometheusLive live, int maps)
    {
        var desired = Desired(maps);
        var (end, steps) = PrometheusTestStates.Walk(desired, await live.SeenByAsync(desired));
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(desired, end));
        Assert.Equal(maps, end.RuleDigests.OfType<string>().Count());
        return (end, steps);
    }

    private static ImmutableArray<MarkedRules> Distribute(
        ImmutableSortedDictionary<string, string> files,
        ImmutableArray<MarkedRules> before
    ) => RuleFile.Distribute(files, before, mountedCount: 12);

    /// <summary>Returns a Prometheus whose rules need the given number of ConfigMaps.</summary>
    private static PrometheusDesired Desired(int maps) =>
        PrometheusTestStates.Of([
            (
                "main.yaml",
                """
                apiVersion: monitoring.coreos.com/v1
                kind: Prometheus
                metadata: {name: main, namespace: monitoring}
                spec: {replicas: 2, ruleSelector: {}, storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}}
                """
            ),
            .. Enumerable
                .Range(0, maps)
                .Select(number =>
                    (
                        string.Create(CultureInfo.InvariantCulture, $"rule-{number}.yaml"),
                        string.Create(
                            CultureInfo.InvariantCulture,
                            $$"""
                            apiVersion: monitoring.coreos.com/v1
                            kind: PrometheusRule
                            metadata: {name: rule-{{number}}, namespace: monitoring}
                            spec:
                              groups:
                              - name: one
                                rules:
                                - record: test:one
                                  expr: vector(1)
                                  labels:
                                    text: "{{new string('x', 2 * Half)}}"
                            """
                        )
                    )
                ),
        ]);

    private static ImmutableSortedDictionary<string, string> Files(params (string Name, int Size)[] files) =>
        files.ToImmutableSortedDictionary(file => file.Name, file => new string('x', file.Size - file.Name.Length), StringComparer.Ordinal);

    /// <summary>Returns the file names in each ConfigMap, excluding the marker file that contains the digest.</summary>
    private static IEnumerable<string> Names(ImmutableArray<MarkedRules> maps) =>
        maps.Select(map => string.Join(' ', map.Files.Keys.Where(name => name != RuleFile.MarkerFile)));
}
