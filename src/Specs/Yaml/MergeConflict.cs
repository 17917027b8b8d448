namespace GitOpsOperator.Specs.Yaml;

internal static class MergeConflict
{
    private const string StartMarker = "<<<<<<< ";
    private const string EndMarker = ">>>>>>> ";

    /// <summary>Returns the line of the first marker (counted from 1) and an error message, or null if the text has no markers.</summary>
    public static (int Line, string Explanation)? FindMarker(string text)
    {
        var lineNumber = 0;
        foreach (var line in text.EnumerateLines())
        {
            lineNumber++;
            if (line.StartsWith(StartMarker, StringComparison.Ordinal) || line.StartsWith(EndMarker, StringComparison.Ordinal))
            {
                return (
                    lineNumber,
                    $"found the merge conflict marker {DisplayText.Quote(line.ToString())}. Resolve the conflict and remove the markers"
                );
            }
        }

        return null;
    }
}
