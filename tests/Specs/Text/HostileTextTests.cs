using GitOpsOperator.Specs.Configuration;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Text;
using GitOpsOperator.Specs.Values;
using GitOpsOperator.Specs.Yaml;
using GitOpsOperator.TestKit.Runs;

namespace GitOpsOperator.Specs.Tests.Text;

/// <summary>Tests manifests, configurations, templates and values that are crafted to slow down or crash the operator.</summary>
[Tier(Tier.Test)]
public sealed class HostileTextTests
{
    private static readonly string[] Yaml =
    [
        "[",
        "]",
        "{",
        "}",
        "- ",
        "? ",
        "a: ",
        "a: b\n",
        "&a ",
        "*a ",
        "\"",
        "'",
        "|\n",
        "#",
        "\n",
        "\n  ",
        "---\n",
        "{{",
        "}}",
        "${",
        "<%",
        "{%",
        " ",
        "é",
    ];

    private static readonly Dictionary<string, Action<string>> Readers = new()
    {
        ["a document"] = text => SpecManifests.Read(text),
        ["a value of a document"] = text =>
            SpecManifests.Read(SpecManifests.Minimal("orders").Replace("size: 3", $"size: {text}", StringComparison.Ordinal)),
        ["a configuration"] = text =>
        {
            try
            {
                ConfigParser.Parse(text);
            }
            catch (InvalidDataException refused)
            {
                Assert.InRange(refused.Message.Length, 1, 200);
            }
        },
        ["a template"] = text =>
        {
            Template.Explain(text);
            Template.ExplainExpressionAt(text, 0);
            Template.FindNearSyntaxError(text, 3);
        },
    };

    private static readonly Dictionary<string, Action<string>> ReadersOfValues = new()
    {
        ["a line of a log"] = text => Assert.False(LogLine.Sanitize(text).StartsWith("::", StringComparison.Ordinal)),
        ["a duration"] = text => Duration.TryParse(text, out _),
        ["a quantity"] = text => Quantity.TryParse(text, out _),
        ["a host"] = text => HostName.Normalize(text),
        ["a name"] = text => MetadataStyle.Object.IsValidName(text),
        ["a label"] = text => KubernetesText.IsLabelValue(text),
        ["a message"] = text => Assert.InRange(DisplayText.EscapeAndShorten(text).Length, 0, 100),
    };

    private static readonly string[] ValuePieces = ["1", "0", ".", "-", "m", "s", "Gi", "a", "A", ":", "##vso[", " ", "\n", "\u202e", "é"];

    public static TheoryData<string> OfDocuments => [.. Readers.Keys];

    public static TheoryData<string> OfValues => [.. ReadersOfValues.Keys];

    /// <summary>
    /// A file can be as large as one megabyte, and some readers compute a source location for every position in the file.
    /// </summary>
    [Theory]
    [Tier(Tier.Long)]
    [MemberData(nameof(OfDocuments))]
    public void Reader_scales_linearly_on_hostile_text(string reader) => HostileText.Read(Readers[reader], Yaml, thorough: false);

    [Theory]
    [Tier(Tier.Storm)]
    [MemberData(nameof(OfDocuments))]
    public void Reader_scales_linearly_on_many_hostile_texts(string reader) =>
        HostileText.Read(Readers[reader], Yaml, thorough: true, 1_000_000);

    [Theory]
    [MemberData(nameof(OfValues))]
    public void Value_reader_scales_linearly_on_hostile_text(string reader) =>
        HostileText.Read(ReadersOfValues[reader], ValuePieces, thorough: false);

    [Theory]
    [Tier(Tier.Storm)]
    [MemberData(nameof(OfValues))]
    public void Value_reader_scales_linearly_on_many_hostile_texts(string reader) =>
        HostileText.Read(ReadersOfValues[reader], ValuePieces, thorough: true);
}
