using System.Text;

namespace GitOpsOperator.Specs.Tests.Yaml;

public sealed class EncodingTests
{
    [Fact]
    public void Byte_order_mark_is_ignored()
    {
        var state = SpecManifests.Read(
            SpecManifests.File("a.yaml", [0xEF, 0xBB, 0xBF, .. Encoding.UTF8.GetBytes(SpecManifests.Minimal("orders"))])
        );

        Assert.Empty(state.Findings);
        Assert.Equal(new("a.yaml", 1, 1), Assert.Single(state.Manifests).Location);
    }

    [Fact]
    public void First_invalid_UTF8_byte_is_reported_with_its_location()
    {
        var text = Encoding.UTF8.GetBytes(SpecManifests.Minimal("orders"));
        var state = SpecManifests.Read(SpecManifests.File("a.yaml", [.. text, .. "# caf"u8, 0xE9, .. "\n"u8]));

        Assert.Empty(state.Manifests);
        Assert.Equal(
            "a.yaml:19:6: error: invalid UTF-8 at byte 0xE9. Save the file as UTF-8 [not-utf8]",
            Assert.Single(state.Findings).ToString()
        );
    }

    [Fact]
    public void Truncated_final_character_is_invalid_UTF8()
    {
        var state = SpecManifests.Read(SpecManifests.File("a.yaml", [0x61, 0xE2, 0x82]));
        Assert.Equal(
            "a.yaml:1:2: error: invalid UTF-8 at byte 0xE2. Save the file as UTF-8 [not-utf8]",
            Assert.Single(state.Findings).ToString()
        );
    }

    [Theory]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    public void Encodings_other_than_UTF8_are_rejected(string encoding)
    {
        var wide = Encoding.GetEncoding(encoding);
        var state = SpecManifests.Read(
            SpecManifests.File("a.yaml", [.. wide.GetPreamble(), .. wide.GetBytes(SpecManifests.Minimal("orders"))])
        );
        Assert.Equal("not-utf8", Assert.Single(state.Findings).Rule);
    }

    [Fact]
    public void File_of_null_bytes_is_rejected() =>
        Assert.Contains(SpecManifests.Read(SpecManifests.File("a.yaml", new byte[100])).Findings, finding =>
            finding.Severity == FindingSeverity.Error
        );

    [Fact]
    public void Non_ASCII_text_is_accepted_and_columns_match_editor_positions()
    {
        var state = SpecManifests.Read(
            SpecManifests
                .Minimal("orders")
                .Replace("name: orders", "name: orders\n  annotations: {a: \"grün 🐘\", b: 1}", StringComparison.Ordinal)
        );
        var finding = Assert.Single(state.Findings);
        Assert.Equal(("metadata.annotations.b", 5, 34), (finding.Field, finding.Location.Line, finding.Location.Column));
    }
}
