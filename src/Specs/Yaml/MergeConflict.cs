namespace GitOpsOperator.Specs.Yaml;

/// <summary>The marks that git leaves in a file whose two versions it could not merge, committed by mistake.</summary>
internal static class MergeConflict
{
    private const string Ours = "<<<<<<< ";
    private const string Theirs = ">>>>>>> ";

    /// <summary>The first one's line, counted from 1, and what to do; null where there is none.</summary>
    public static (int Line, string Explanation)? In(string text)
    {
        var number = 0;
        foreach (var line in text.EnumerateLines())
        {
            number++;
            if (line.StartsWith(Ours, StringComparison.Ordinal) || line.StartsWith(Theirs, StringComparison.Ordinal))
            {
                return (
                    number,
                    $"{Shown.Shorten(line.ToString())} is left of a merge with a conflict; keep what is right of both versions, and remove "
                        + "git's marks"
                );
            }
        }

        return null;
    }
}
