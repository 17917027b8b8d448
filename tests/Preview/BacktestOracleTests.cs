using System.Text.Json;
using GitOpsOperator.Demo;

namespace GitOpsOperator.Preview.Tests;

/// <summary>Previews generated rules on a real Prometheus. <c>promtool test rules</c> and amtool then verify each result.</summary>
public sealed class BacktestOracleTests
{
    private const string Routes = """
        route:
          receiver: rest
          routes:
          - {receiver: audit, matchers: ['owner=~"team-[ab]"', 'env="prod"'], continue: true}
          - {receiver: chat, match: {owner: team-b}, routes: [{receiver: pager, match: {severity: critical}}]}
          - {receiver: mail, matchers: ['owner!="team-a"', 'severity!="critical"']}
        receivers: [{name: rest}, {name: audit}, {name: chat}, {name: pager}, {name: mail}]
        """;

    private static readonly string[] Teams = ["a", "b", "c"];
    private static readonly string[] Severities = ["warning", "critical"];
    private static readonly string[] Expressions =
    [
        "M > 6",
        "M < 2",
        "avg_over_time(M[5m]) > 5",
        "delta(M[3m]) > 2",
        "sum(M) > 15",
        """absent(M{team="a"})""",
        "M > 4 unless M offset 10m > 4",
        "max_over_time(M[10m:2m]) > 8",
        "changes(M[10m]) > 2",
        "M > scalar(avg(M)) + 2",
    ];

    private static readonly string[] Recordings =
    [
        "M",
        "10 - M",
        "sum by (team) (M)",
        "avg_over_time(M[3m])",
        "M > 1",
        """M{team!="c"}""",
        """max_over_time(M{team=~"a|b"}[2m])""",
        "M offset 3m",
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact, Tier(Tier.Test)]
    public Task Seeded_sample_agrees_with_promtool_and_amtool() => CompareAsync(seed: 1, count: 20, intervalSeconds: 60);

    [Theory, Tier(Tier.Long), InlineData(2, 30), InlineData(3, 60), InlineData(4, 120), InlineData(5, 300)]
    public Task Generated_rules_agree_with_promtool_and_amtool(int seed, int intervalSeconds) =>
        CompareAsync(seed, count: 60, intervalSeconds);

    [Theory, Tier(Tier.Long), InlineData(6, 60), InlineData(7, 30)]
    public Task Rules_that_read_new_recording_rules_agree_with_promtool(int seed, int intervalSeconds) =>
        CompareAsync(seed, count: 50, intervalSeconds, recordingDepth: 2);

    private static async Task CompareAsync(int seed, int count, int intervalSeconds, int recordingDepth = 0)
    {
        var random = new Random(seed);
        var version = Binaries.Prometheus(Binaries.Newest);
        var cases = Enumerable.Range(0, count).Select(index => GenerateCase(random, index, intervalSeconds, recordingDepth)).ToList();
        var series = cases
            .SelectMany(_ => Teams, (rule, team) => (Name: $$"""{{rule.Name}}{team="{{team}}"}""", Values: GenerateValues(random)))
            .ToList();
        series.Add(("up", [.. Enumerable.Repeat(1, PreviewCheckout.Minutes + 1)]));
        var configuration = $"global: {{evaluation_interval: {intervalSeconds}s, external_labels: {{env: prod, severity: unused}}}}";
        await using var prometheus = await BackfilledPrometheus.StartAsync(version, series, configuration, Token);
        await using var alertmanager = await PreviewCheckout.ServeRoutesAsync(Routes);
        using var checkout = new PreviewCheckout(prometheus.Url).Write(
            "rules.yaml",
            $"groups:\n{string.Concat(cases.Select(rule => rule.Group))}"
        );

        var results = await checkout.ListRulesAsync("--alertmanager-url", $"http://127.0.0.1:{alertmanager.Port}");

        Assert.InRange(results.Values.Count(rule => (int)rule["firings"]! > 0), count / 2, count);
        var routed = await RouteWithAmtoolAsync(checkout.Write("routes.txt", Routes));
        var test = new
        {
            interval = "1m",
            input_series = series.Select(entry => new
            {
                series = entry.Name,
                values = string.Join(' ', entry.Values.Select(value => value is null ? "_" : $"{value}")),
            }),
            promql_expr_test = from rule in cases
            from claim in ListClaims(rule, results[rule.Name], intervalSeconds, routed[rule.Severity])
            select new
            {
                expr = $"{claim.Query} or vector(0)",
                eval_time = "4h",
                exp_samples = new[] { new { value = claim.Value } },
            },
        };
        checkout.Write(
            "test.json",
            JsonSerializer.Serialize(
                new
                {
                    rule_files = (string[])["rules.yaml"],
                    evaluation_interval = $"{intervalSeconds}s",
                    tests = new[] { test },
                }
            )
        );
        var promtool = await ProgramRun.RunAsync(
            [$"{Binaries.Folder}/prometheus/{version}/promtool", "test", "rules", $"{checkout.Git.Work}/test.json"],
            null,
            Token
        );
        Assert.True(promtool.ExitCode == 0, promtool.Error + promtool.Output);
    }

    /// <summary>Expresses a result as queries on the ALERTS series that promtool produces.</summary>
    private static IEnumerable<(string Query, int Value)> ListClaims(
        Case rule,
        JsonNode result,
        int intervalSeconds,
        ILookup<string, string> ownersByReceiver
    )
    {
        var labels = $"alertname='{rule.Name}',alertstate='firing'";
        var offset = rule.OffsetSeconds == 0 ? "" : $" offset {rule.OffsetSeconds}s";
        var seconds = (int)result["after"]!["firingSeconds"]!;
        yield return (
            $"sum(count_over_time((ALERTS{{{labels}}} unless ALERTS{{{labels}}} offset {intervalSeconds}s)"
                + $"[3h:{intervalSeconds}s]{offset}))",
            (int)result["firings"]!
        );
        yield return ($"sum(count_over_time(ALERTS{{{labels}}}[3h]{offset}))", seconds / intervalSeconds);
        foreach (var owners in ownersByReceiver.Where(_ => seconds > 0))
        {
            var isListed = result["receivers"]!.AsArray().GetValues<string>().Contains(owners.Key);
            yield return ($"group(count_over_time(ALERTS{{{labels},owner=~'{string.Join('|', owners)}'}}[3h]{offset}))", isListed ? 1 : 0);
        }

        Assert.All(result["receivers"]!.AsArray(), receiver => Assert.True(seconds == 0 || ownersByReceiver.Contains($"{receiver}")));
    }

    private static async Task<Dictionary<string, ILookup<string, string>>> RouteWithAmtoolAsync(PreviewCheckout checkout)
    {
        var amtool = $"{Binaries.Folder}/alertmanager/{Binaries.FindLatest("alertmanager")}/amtool";
        var routed = new List<(string Severity, string Owner, string Receiver)>();
        foreach (var (severity, owner) in Severities.SelectMany(_ => Teams.Append(""), (severity, team) => (severity, $"team-{team}")))
        {
            var output = await ProgramRun.OutputAsync(
                [
                    amtool,
                    "config",
                    "routes",
                    "test",
                    $"--config.file={checkout.Git.Work}/routes.txt",
                    "env=prod",
                    $"owner={owner}",
                    $"severity={severity}",
                ],
                null,
                Token
            );
            routed.AddRange(output.Trim().Split(',').Select(receiver => (severity, owner, receiver)));
        }

        return routed
            .GroupBy(entry => entry.Severity)
            .ToDictionary(group => group.Key, group => group.ToLookup(entry => entry.Receiver, entry => entry.Owner));
    }

    private static Case GenerateCase(Random random, int index, int intervalSeconds, int recordingDepth)
    {
        var name = $"case{index}";
        var severity = Pick(Severities);
        var offset = Pick(0, 0, 1, 3) * intervalSeconds;
        string Read(string expression, int level) =>
            expression.Replace("M", level == 0 ? name : $"{name}:{level}", StringComparison.Ordinal);
        var recordings = Enumerable
            .Range(0, recordingDepth)
            .Select(level => $"\n  - {{record: '{Read("M", level + 1)}', expr: '{Read(Pick(Recordings), level)}'}}");
        var group = $$$"""
            - name: {{{name}}}
              query_offset: {{{offset}}}s
              labels: {severity: {{{severity}}}, owner: overridden}
              rules:{{{string.Concat(recordings)}}}
              - alert: {{{name}}}
                expr: {{{Read(Expressions[index % Expressions.Length], recordingDepth)}}}
                for: {{{Pick("0s", "1m", "90s", "2m", "5m", "10m")}}}
                keep_firing_for: {{{Pick("0s", "0s", "1m", "150s", "5m", "10m")}}}
                labels: {owner: 'team-{{ $labels.team }}'}

            """;
        return new(name, severity, offset, group);

        T Pick<T>(params T[] choices) => choices[random.Next(choices.Length)];
    }

    private static int?[] GenerateValues(Random random)
    {
        var runs = Enumerable
            .Range(0, PreviewCheckout.Minutes)
            .SelectMany(_ => Enumerable.Repeat<int?>(random.Next(5) == 0 ? null : random.Next(10), random.Next(1, 14)));
        return [0, .. runs.Take(PreviewCheckout.Minutes)];
    }

    private sealed record Case(string Name, string Severity, int OffsetSeconds, string Group);
}
