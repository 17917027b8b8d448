namespace GitOpsOperator.Specs.Text;

/// <summary>Shows the first items of a list, and counts the others.</summary>
public static class ShortList
{
    /// <summary>Returns a text such as "a, b and 3 more".</summary>
    public static string Join<T>(IEnumerable<T> items, int limit, string separator = ", ")
    {
        var all = items.ToList();
        return string.Join(separator, all.Take(limit)) + (all.Count > limit ? $" and {all.Count - limit} more" : "");
    }

    /// <summary>Appends Markdown list items. The caller escapes them.</summary>
    public static void AppendBullets(this StringBuilder text, IEnumerable<string> items, int limit)
    {
        var all = items.ToList();
        text.AppendJoin("", all.Take(limit).Select(item => $"- {item}\n"));
        text.Append(all.Count > limit ? $"- and {all.Count - limit} more\n" : "");
    }
}
