namespace GitOpsOperator.TestKit;

/// <summary>Compares a documentation page with text that is generated from the code. Set UPDATE_DOCS=1 to update the page.</summary>
public static class GeneratedPage
{
    private const string Begin = "<!-- from the code: -->\n";
    private const string End = "<!-- :from the code -->\n";

    /// <summary>Compares only the generated section between the two markers of a page.</summary>
    /// <param name="path">The path of the page, relative to the repository root.</param>
    public static void PartMatches(string text, params string[] path)
    {
        var page = File.ReadAllText(Checkout.File(path));
        var begin = page.IndexOf(Begin, StringComparison.Ordinal) + Begin.Length;
        var end = page.IndexOf(End, StringComparison.Ordinal);
        Matches($"{page[..begin]}{text}{page[end..]}", path);
    }

    /// <param name="path">The path of the page, relative to the repository root.</param>
    public static void Matches(string text, params string[] path)
    {
        var page = Checkout.File(path);
        if (Environment.GetEnvironmentVariable("UPDATE_DOCS") == "1")
        {
            Directory.CreateDirectory(Path.GetDirectoryName(page)!);
            File.WriteAllText(page, text);
        }

        Assert.Equal(text, File.ReadAllText(page));
    }
}
