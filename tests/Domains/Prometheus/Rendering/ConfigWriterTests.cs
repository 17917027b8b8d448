using GitOpsOperator.Specs.Configuration;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

public sealed class ConfigWriterTests
{
    /// <summary>Without quotes, each of these strings would be parsed as a different value or would make the file invalid.</summary>
    [Theory]
    [InlineData("")]
    [InlineData("~")]
    [InlineData("no")]
    [InlineData("NULL")]
    [InlineData("0x1F")]
    [InlineData("1_000")]
    [InlineData("12:30:45")]
    [InlineData("2026-01-01")]
    [InlineData(".5")]
    [InlineData(".inf")]
    [InlineData("1e3")]
    [InlineData("- a")]
    [InlineData("---")]
    [InlineData("a: b")]
    [InlineData("a #b")]
    [InlineData("a:")]
    [InlineData(" a")]
    [InlineData("a ")]
    [InlineData("*a")]
    [InlineData("{a}")]
    [InlineData("[a]")]
    [InlineData("%a")]
    [InlineData("@a")]
    [InlineData("a\nb: c")]
    [InlineData("a\t\"\\")]
    [InlineData("ü\u2028\u0085")]
    public void Ambiguous_strings_are_quoted_and_round_trip(string text)
    {
        var written = ConfigWriter.Write(
            new()
            {
                { text, text },
                {
                    "list",
                    new ConfigSequence
                    {
                        text,
                        new ConfigSequence { text },
                    }
                },
            }
        );
        var root = (YamlMappingNode)YamlComparison.Root(written);
        var (key, value) = root.Children.First();
        Assert.Equal((text, text), (((YamlScalarNode)key).Value, ((YamlScalarNode)value).Value));
        Assert.Equal(ScalarStyle.DoubleQuoted, ((YamlScalarNode)value).Style);
        Assert.Equal(text, ((YamlScalarNode)root.Children[new YamlScalarNode("list")][1][0]).Value);
    }

    [Theory]
    [InlineData(1024)]
    [InlineData(1025)]
    [InlineData(70_000)]
    public void Long_keys_round_trip_at_any_depth(int length)
    {
        var key = new string('k', length);
        var inner = new ConfigMapping { { key, "value" } };
        var item = new ConfigMapping { { key, inner } };
        var written = ConfigWriter.Write(new() { { key, new ConfigSequence([item]) } });

        Assert.Equal("value", ((YamlScalarNode)YamlComparison.Root(written)[key][0][key][key]).Value);
    }

    [Theory]
    [InlineData("$(SHARD);|.+;.+")]
    [InlineData("(Failed|Succeeded)")]
    [InlineData("/etc/prometheus/certs/0_default_tls_ca")]
    [InlineData("https://shop.example:8443/a?b=c")]
    [InlineData("30s")]
    public void Plain_strings_are_not_quoted(string text) => Assert.Equal($"key: {text}\n", ConfigWriter.Write(new() { { "key", text } }));

    [Fact]
    public void Numbers_and_booleans_are_not_quoted() =>
        Assert.Equal(
            "a: 5\nb: true\nc: 0.5\nd: \"5\"\ne: {}\nf: []\n",
            ConfigWriter.Write(
                new()
                {
                    { "a", 5 },
                    { "b", true },
                    { "c", 0.5 },
                    { "d", "5" },
                    { "e", new ConfigMapping() },
                    { "f", new ConfigSequence() },
                }
            )
        );
}
