using System.Text.Json.Nodes;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Specs.Tests.Yaml;

/// <summary>Tests YAML that kubectl reads differently from YamlDotNet. The expected values are those of <c>kubectl --local</c>.</summary>
public sealed class KubectlYamlTests
{
    [Theory]
    [InlineData("f: |\n    \n    a: b\n", """{"f":"\na: b\n"}""")]
    [InlineData("f: | # c\r\n  \r\n    a\r\n# c\r\ng: |-\r\n   \r\n   b\r\n", """{"f":"\na\n","g":"\nb"}""")]
    [InlineData("f: |\n  \n  g: |\n    \n    \"x\"# c\n", """{"f":"\ng: |\n  \n  \"x\"# c\n"}""")]
    [InlineData("f: >\n    \ng: |\n    \nh: 1\n", """{"f":"","g":"","h":1}""")]
    [InlineData("a: \"one\ntwo\"\n", """{"a":"one two"}""")]
    [InlineData(
        "a:\n  - b: \"one\\\ntwo\n\n three\"\n    c: it's\n      \"x\"#y\n",
        """{"a":[{"b":"onetwo\nthree","c":"it's \"x\"#y"}]}"""
    )]
    [InlineData("a: \"x\"# c\nb: [1,# c\n 2]# c\nc: |# c\n  d\n", """{"a":"x","b":[1,2],"c":"d\n"}""")]
    [InlineData("a:\n- \"x\"# c\n- b: c\n", """{"a":["x",{"b":"c"}]}""")]
    [InlineData("---# Source: a\nb: c\n", """{"b":"c"}""")]
    [InlineData("a:\n  b: {\nc: d,\ne: [f,\ng]\n}\n  h: i\n", """{"a":{"b":{"c":"d","e":["f","g"]},"h":"i"}}""")]
    [InlineData("kind: PrometheusRule\na: |\n  one", """{"kind":"PrometheusRule","a":"one\n"}""")]
    [InlineData("kind: Probe\na: &x >+\n  one", """{"kind":"Probe","a":"one\n"}""")]
    [InlineData("kind: Probe\na: &x |2-\n  one", """{"kind":"Probe","a":"one"}""")]
    public void Manifest_has_the_value_that_kubectl_reads(string text, string expected)
    {
        var document = Read(text);

        Assert.Empty(ListFindings(document));
        Assert.Equal(JsonNode.Parse(expected)!.ToJsonString(), JsonNode.Parse(UntypedValue.ToJson(document.Root!))!.ToJsonString());
    }

    [Fact]
    public void Marker_with_a_comment_starts_a_document() =>
        Assert.Equal([1, 2], DocumentSplitter.Split("a: b\n---# c\nd: e\n").Select(part => part.FirstLine));

    [Theory]
    [InlineData("a: {\nb: c,\nd: e, b: f}\n", 3, 7)]
    [InlineData("a: [\"one\ntwo\", \"\\q\"]\n", 2, 7)]
    [InlineData("a: |\n  \n  b\nc: \"d\ne\"\nf: @\n", 6, 4)]
    [InlineData("a: \"one\nb: \"two\"\n", 1, 4)]
    [InlineData("a: |\n    \n  b\n", 2, 1)]
    public void Error_keeps_its_line_and_column(string text, int line, int column) =>
        Assert.Equal(new("a.yaml", line, column), Assert.Single(ListFindings(Read(text))).Location);

    [Fact]
    public void Added_indentation_is_limited() =>
        Assert.False(Read($"{new string(' ', 200_000)}a: \"{string.Concat(Enumerable.Repeat("\nb", 200_000))}\"\n").IsComplete);

    [Theory]
    [InlineData("a: own\n<<: {a: merged}\n", 1)]
    [InlineData("<<: [{a: first}, {a: second}]\na: own\n", 0)]
    public void Merge_key_causes_a_warning_if_kubectl_would_override_an_earlier_key(string text, int warningCount)
    {
        var document = Read(text);

        Assert.Equal("own", ((YamlMapping)document.Root!)["a"].GetText());
        Assert.Equal(Enumerable.Repeat(FindingSeverity.Warning, warningCount), ListFindings(document).Select(finding => finding.Severity));
    }

    [Theory]
    [InlineData("EtcdCluster")]
    [InlineData("ValkeyCluster")]
    [InlineData("Prometheus")]
    [InlineData("Alertmanager")]
    public void Final_block_scalar_of_a_server_keeps_its_value_so_that_no_pod_restarts(string kind)
    {
        var document = Read($"kind: {kind}\na: |\n  one");

        Assert.Equal("one", ((YamlMapping)document.Root!)["a"].GetText());
        Assert.Equal(FindingSeverity.Warning, Assert.Single(ListFindings(document)).Severity);
    }

    [Theory]
    [InlineData("defaultMode: 0440", "288")]
    [InlineData("defaultMode: 4_20", "420")]
    [InlineData("optional: yes", "true")]
    [InlineData("optional: Off", "false")]
    [InlineData("defaultMode: 01000", null)]
    [InlineData("defaultMode: -0440", null)]
    [InlineData("defaultMode: 09", null)]
    [InlineData("optional: \"yes\"", null)]
    [InlineData("items: [{key: yes, path: a}]", null)]
    public void Boolean_and_integer_fields_accept_the_forms_of_yaml_11(string field, string? expected)
    {
        var document = Read($"volumes:\n- name: a\n  secret:\n    secretName: a\n    {field}\n");

        var pod = new SpecReader(document.Findings, FieldTable.Kubernetes).Read((YamlMapping)document.Root!, "PodTemplateSpec");

        var secret = pod["volumes"].Items.Single()["secret"];
        Assert.Equal(expected, document.Findings.HasErrors ? null : secret[field.Split(':')[0]].ScalarText);
    }

    [Fact]
    public void Own_fields_accept_the_forms_of_yaml_11()
    {
        var text = SpecManifests.Valid.Replace("size: 3", "size: 03", StringComparison.Ordinal);

        Assert.Equal(3, SpecManifests.ParseSpec(text.Replace("suspend: false", "suspend: no", StringComparison.Ordinal)).Size);
    }

    private static YamlDocument Read(string text) =>
        YamlDocument.Read("a.yaml", new(text, 1), new(), _ => false, kind => kind is "PrometheusRule" or "Probe");

    private static List<Finding> ListFindings(YamlDocument document) => [.. document.Findings.ListFindings(subject: null, limit: 10)];
}
