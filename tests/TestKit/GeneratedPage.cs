namespace GitOpsOperator.TestKit;

/// <summary>Documentation that is written from the code. UPDATE_DOCS=1 writes it; without, a test compares.</summary>
public static class GeneratedPage
{
    private const string Begin = "<!-- from the code: -->\n";
    private const string End = "<!-- :from the code -->\n";

    /// <summary>The part of a page that stands between two marks; people write the rest.</summary>
    /// <param name="path">Below the checkout's root.</param>
    public static void PartMatches(string text, params string[] path)
    {
        var page = File.ReadAllText(Checkout.File(path));
        var begin = page.IndexOf(Begin, StringComparison.Ordinal) + Begin.Length;
        var end = page.IndexOf(End, StringComparison.Ordinal);
        Matches($"{page[..begin]}{text}{page[end..]}", path);
    }

    /// <param name="path">Below the checkout's root.</param>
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
