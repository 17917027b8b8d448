namespace GitOpsOperator.Specs.Yaml;

/// <summary>Detects Git merge conflict markers that were committed by mistake.</summary>
internal static class MergeConflict
{
    private const string Ours = "<<<<<<< ";
    private const string Theirs = ">>>>>>> ";

    /// <summary>Returns the line of the first marker (counted from 1) and an error message, or null if the text has no markers.</summary>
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
                    $"found the merge conflict marker {DisplayText.Quoted(line.ToString())}. Resolve the conflict and remove the markers"
                );
            }
        }

        return null;
    }
}
