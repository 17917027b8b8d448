namespace GitOpsOperator.Forge.Tests;

/// <summary>Compares pull request comments with the golden files in <c>golden-comments/</c>.</summary>
internal static partial class GoldenComments
{
    /// <summary>
    /// Asserts that the comment matches the golden file exactly. If <c>UPDATE_GOLDEN=1</c> is set, the file is rewritten first.
    /// </summary>
    public static void Matches(string file, string comment)
    {
        var actual = Time().Replace(Head().Replace(comment, "/blob/HEAD/"), "as of NOW");
        var path = Checkout.File("tests", "Forge", "golden-comments", file);
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
        {
            File.WriteAllText(path, actual);
        }

        Assert.True(File.Exists(path), $"{file} is missing: run with UPDATE_GOLDEN=1, read it and commit it");
        Assert.Equal(File.ReadAllText(path), actual);
    }

    /// <summary>
    /// Matches the commit ID in repository links, which differs in each test run. The start of the ID may already have been replaced with
    /// <c>HEAD</c>.
    /// </summary>
    [GeneratedRegex("/blob/(?:HEAD)?[0-9a-f]+/", RegexOptions.CultureInvariant)]
    private static partial Regex Head();

    [GeneratedRegex("as of [0-9-]+ [0-9:]+ UTC", RegexOptions.CultureInvariant)]
    private static partial Regex Time();
}
