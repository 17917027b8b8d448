using System.Text.RegularExpressions;
using GitOpsOperator.TestKit;

namespace GitOpsOperator.Forge.Tests;

/// <summary>Comments as they were read and found right, in golden-comments/.</summary>
internal static partial class GoldenComments
{
    /// <summary>Compares to the letter; UPDATE_GOLDEN=1 writes the file.</summary>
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

    /// <summary>In links into the repository: another one with each run, cut where the comment's own was replaced.</summary>
    [GeneratedRegex("/blob/(?:HEAD)?[0-9a-f]+/", RegexOptions.CultureInvariant)]
    private static partial Regex Head();

    [GeneratedRegex("as of [0-9-]+ [0-9:]+ UTC", RegexOptions.CultureInvariant)]
    private static partial Regex Time();
}
