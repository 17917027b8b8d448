namespace GitOpsOperator.Specs.Yaml;

/// <summary>
/// Splits a file at its YAML document markers, so that a syntax error in one document does not affect other documents. Splitting without
/// parsing is safe, because YAML 1.2.2 (section 9.1.2) forbids a marker at the start of a content line, even in a block scalar.
/// </summary>
public static class DocumentSplitter
{
    /// <param name="FirstLine">The line number at which the document starts, counted from 1.</param>
    public readonly record struct Part(string Text, int FirstLine);

    /// <summary>Counts the documents in one pass without copying them, so that a file with a million markers is cheap to reject.</summary>
    public static int Count(string file)
    {
        var count = 0;
        VisitDocuments(file, (_, _, _) => count++);
        return count;
    }

    public static List<Part> Split(string file)
    {
        var parts = new List<Part>();
        VisitDocuments(file, (start, end, line) => parts.Add(new(file[start..end], line)));
        return parts;
    }

    private static void VisitDocuments(string file, Action<int, int, int> onDocument)
    {
        var start = 0;
        var firstLine = 1;
        var hasContent = false;
        for (int position = 0, line = 1; position < file.Length; line++)
        {
            var end = FindLineEnd(file, position);
            var text = file.AsSpan(position, end - position);
            if (IsMarker(text, "---"))
            {
                if (hasContent)
                {
                    onDocument(start, position, firstLine);
                    start = position;
                    firstLine = line;
                }

                hasContent = true;
            }
            else if (IsMarker(text, "..."))
            {
                if (hasContent)
                {
                    onDocument(start, end, firstLine);
                }

                start = end;
                firstLine = line + 1;
                hasContent = false;
            }
            else if (!hasContent)
            {
                // Directives and comments before a marker belong to the document that follows the marker.
                var trimmed = text.Trim();
                hasContent = trimmed.Length > 0 && trimmed[0] is not ('#' or '%');
            }

            position = end;
        }

        if (hasContent)
        {
            onDocument(start, file.Length, firstLine);
        }
    }

    internal static bool IsMarker(ReadOnlySpan<char> line, string marker) =>
        line.StartsWith(marker, StringComparison.Ordinal) && (line.Length == 3 || line[3] is ' ' or '\t' or '\r' or '\n');

    private static int FindLineEnd(string file, int position)
    {
        var index = file.AsSpan(position).IndexOfAny('\r', '\n');
        if (index < 0)
        {
            return file.Length;
        }

        index += position;
        return file.AsSpan(index).StartsWith("\r\n", StringComparison.Ordinal) ? index + 2 : index + 1;
    }
}
