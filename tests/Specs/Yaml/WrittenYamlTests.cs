namespace GitOpsOperator.Specs.Tests.Yaml;

/// <summary>
/// Tests YAML quirks that users and tools produce. The reader must either parse them as kubectl does, or reject them and report the cause.
/// </summary>
public sealed class WrittenYamlTests
{
    private const string Prometheus = """
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata:
          name: main
        spec:
          replicas: 2
          externalLabels:
            site: VALUE
          version: v3.5.0

        """;

    [Theory]
    [InlineData(""" "it\'s" """, "it's")]
    [InlineData(""" "a\\'b" """, @"a\'b")]
    [InlineData(""" "a\\\'b" """, @"a\'b")]
    [InlineData(""" "\uFDD0\'" """, @"\u{FDD0}'")]
    [InlineData(@"'a\'", @"a\")]
    [InlineData(@"'a\''b'", @"a\'b")]
    [InlineData(@"a\'b", @"a\'b")]
    [InlineData("|-\n      \"a\\'b\"", "\"a\\'b\"")]
    public void Backslash_escapes_an_apostrophe_only_in_double_quotes(string written, string read)
    {
        var document = Assert.Single(SpecManifests.Read(Prometheus.Replace("VALUE", written, StringComparison.Ordinal)).Manifests);

        Assert.Equal(read, document.Fields["spec.externalLabels.site"]);
    }

    [Fact]
    public void File_with_thousands_of_escaped_apostrophes_is_accepted()
    {
        var rules = Enumerable
            .Range(0, 5_000)
            .Select(number => $$$"""    - {alert: A{{{number}}}, expr: up == 0, for: 5m, annotations: {summary: "it\'s down"}}""");

        var state = SpecManifests.Read(
            $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: PrometheusRule
            metadata: {name: many}
            spec:
              groups:
              - name: all
                rules:
            {{string.Join('\n', rules)}}
            """
        );

        Assert.Empty(state.Findings);
        Assert.Equal("it's down", Assert.Single(state.Resources).Fields["spec.groups[0].rules[4999].annotations.summary"]);
    }

    [Theory]
    [InlineData("08:00")]
    [InlineData("17:30")]
    public void Unquoted_time_is_read_as_a_string(string time)
    {
        var state = SpecManifests.Read(Prometheus.Replace("VALUE", time, StringComparison.Ordinal));

        Assert.Empty(state.Findings);
        Assert.Equal(time, Assert.Single(state.Manifests).Fields["spec.externalLabels.site"]);
    }

    /// <param name="becomes">The replacement text, in which <c>_</c> represents a no-break space.</param>
    [Theory]
    [InlineData("kind: ", "kind:_", 2)]
    [InlineData("kind: Prometheus", "kind: Prometheus_", 2)]
    [InlineData("  name", "__name", 4)]
    [InlineData("replicas: ", "replicas:_", 6)]
    [InlineData("replicas: 2", "replicas: 2_", 6)]
    [InlineData("site: ", "site:_", 8)]
    [InlineData("    site", "  _ site", 8)]
    [InlineData(" ", "_", 1)]
    public void No_break_space_used_as_whitespace_is_reported_with_its_line(string was, string becomes, int line)
    {
        var state = SpecManifests.Read(Prometheus.Replace(was, becomes.Replace('_', '\u00A0'), StringComparison.Ordinal));

        var named = Assert.Single(state.Findings, finding => finding.Message.Contains("no-break space", StringComparison.Ordinal));
        Assert.Equal(line, named.Location.Line);
    }

    [Theory]
    [InlineData("10\u00A0km")]
    [InlineData("\"\u00A0quoted:\u00A0\"")]
    [InlineData("|-\n      \u00A0indented")]
    public void No_break_space_inside_a_string_is_accepted(string written)
    {
        var state = SpecManifests.Read(Prometheus.Replace("VALUE", written, StringComparison.Ordinal));

        Assert.Empty(state.Findings);
        Assert.Contains('\u00A0', Assert.Single(state.Manifests).Fields["spec.externalLabels.site"]);
    }
}
