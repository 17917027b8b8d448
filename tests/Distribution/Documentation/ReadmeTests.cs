namespace GitOpsOperator.Distribution.Tests.Documentation;

public sealed partial class ReadmeTests
{
    /// <summary>The README omits the comment's links and commit, which belong to the test's repository.</summary>
    [Fact]
    public void Quoted_comment_is_the_start_of_a_real_comment()
    {
        var golden = File.ReadAllText(Checkout.File("tests", "Forge", "golden-comments", "upgrade-with-a-member-down.md"));
        var comment = Link().Replace(golden, "${text}").Replace(" (at HEAD)", "", StringComparison.Ordinal);
        var quoted = File.ReadLines(Checkout.File("README.md")).Where(line => line.StartsWith('>')).Select(line => line[1..].Trim());

        Assert.Equal(comment[..comment.IndexOf("<details>", StringComparison.Ordinal)].TrimEnd(), string.Join('\n', quoted));
    }

    [GeneratedRegex(@"\[(?<text>[^\]]+)\]\([^)]+\)")]
    private static partial Regex Link();
}
