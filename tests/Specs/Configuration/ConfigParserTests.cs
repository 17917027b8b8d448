using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Specs.Tests.Configuration;

/// <summary>Tests that a program's native configuration keeps its meaning when it is parsed and written again.</summary>
public sealed class ConfigParserTests
{
    /// <summary>
    /// Explicit keys override merged keys, regardless of the position of the merge key (https://yaml.org/type/merge.html).
    /// </summary>
    [Theory]
    [InlineData("{<<: *base, channel: own}", "channel: own\nurl: u")]
    [InlineData("{channel: own, <<: *base}", "channel: own\nurl: u")]
    [InlineData("{<<: [{channel: first}, *base]}", "channel: first\nurl: u")]
    [InlineData("{<<: *base}", "url: u\nchannel: inherited")]
    [InlineData("{\"<<\": text}", "\"<<\": text")]
    [InlineData("{!!merge <<: *base, channel: own}", "channel: own\nurl: u")]
    public void Explicit_keys_override_merged_keys_without_duplicates(string mapping, string expected)
    {
        var root = (ConfigMapping)ConfigParser.Parse($"base: &base {{url: u, channel: inherited}}\nused: {mapping}\n")!;

        Assert.Equal(Lines(expected), Lines(ConfigWriter.Write((ConfigMapping)root["used"]!)));
    }

    [Theory]
    [InlineData("a: 0123", "a: 0123")]
    [InlineData("a: 1e3", "a: 1e3")]
    [InlineData("a: \"1e3\"", "a: \"1e3\"")]
    [InlineData("a: 'yes'", "a: \"yes\"")]
    [InlineData("a: yes", "a: yes")]
    [InlineData("a: \"it\\'s\"", "a: it's")]
    [InlineData("a: &x b\n*x : c", "a: b\nb: c")]
    [InlineData("a:", "a: ")]
    [InlineData("a: ~", "a: ~")]
    [InlineData("a: !!str b", "a: b")]
    [InlineData("a: !custom {b: c}", "a:\n  b: c")]
    [InlineData("\"\": a", "\"\": a")]
    [InlineData("a: b # \u202B", "a: b")]
    [InlineData("a: b\n<<:", "a: b")]
    [InlineData("a: b\n---\nc: d", "a: b")]
    [InlineData("a: |\n  two\n  lines\n", "a: \"two\\nlines\\n\"")]
    [InlineData("a: some words # of a person", "a: some words")]
    public void Scalars_keep_their_meaning_after_a_round_trip(string text, string expected) =>
        Assert.Equal(expected + "\n", ConfigWriter.Write((ConfigMapping)ConfigParser.Parse(text)!));

    [Theory]
    [InlineData("a: [", "is not valid YAML (line 2, column 1)")]
    [InlineData("password: \"hunter2\n", "is not valid YAML (line 1, column 11)")]
    [InlineData("? [a]\n: b", "has a key that is not a string")]
    [InlineData("x: &a [*a, {? *a : 1}]", "is not valid YAML (line 1, column 8)")]
    [InlineData("hunter2: a\nhunter2: b", "is not valid YAML (line 2, column 1)")]
    [InlineData("password: *hunter2", "is not valid YAML (line 1, column 11)")]
    public void Invalid_YAML_is_rejected_without_quoting_its_content(string text, string reason)
    {
        var refusal = Assert.Throws<InvalidDataException>(() => ConfigParser.Parse(text)).Message;

        Assert.Equal(reason, refusal);
        Assert.DoesNotContain("hunter2", refusal, StringComparison.Ordinal);
    }

    /// <summary>The parser's time would grow quadratically with the depth, although the text is only checked for syntax errors.</summary>
    [Fact]
    public void Deep_nesting_is_rejected_in_a_document_that_is_not_used()
    {
        var text = $"a: b\n---\n{new string('[', 500)}{new string(']', 500)}";

        Assert.StartsWith("is not valid YAML (line 3,", Assert.Throws<InvalidDataException>(() => ConfigParser.Parse(text)).Message);
    }

    [Fact]
    public void Alias_bomb_is_rejected()
    {
        var bomb = "a0: &a0 [x, x, x, x, x, x, x, x, x]\n";
        for (var level = 1; level < 10; level++)
        {
            bomb += $"a{level}: &a{level} [{string.Join(", ", Enumerable.Repeat($"*a{level - 1}", 9))}]\n";
        }

        Assert.Throws<InvalidDataException>(() => ConfigParser.Parse(bomb));
    }

    /// <summary>A stack overflow cannot be caught and terminates the process.</summary>
    [Theory]
    [InlineData("[")]
    [InlineData("{a: ")]
    [InlineData("- ")]
    public void Deep_nesting_is_rejected_before_the_stack_overflows(string level) =>
        Assert.Contains(
            "64 levels",
            Assert.Throws<InvalidDataException>(() => ConfigParser.Parse(string.Concat(Enumerable.Repeat(level, 200_000)))).Message,
            StringComparison.Ordinal
        );

    /// <summary>For some malformed input, YamlDotNet's scanner throws an internal exception instead of reporting a syntax error.</summary>
    [Fact]
    public void Block_key_in_an_unclosed_bracket_is_rejected() =>
        Assert.Throws<InvalidDataException>(() => ConfigParser.Parse("a: [\n? b\n: c\n- d: [\ne"));

    [Theory]
    [InlineData(64, true)]
    [InlineData(65, false)]
    public void Nesting_is_limited_to_64_levels(int levels, bool isRead)
    {
        var text = $"{new string('[', levels)}a{new string(']', levels)}";

        Assert.Equal(isRead, Record.Exception(() => ConfigParser.Parse(text)) is null);
    }

    private static string[] Lines(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
}
