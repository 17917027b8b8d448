namespace GitOpsOperator.Sync.Forges.GitLab;

/// <summary>
/// Prevents notes from triggering quick actions. GitLab executes any line that starts with a slash command, such as <c>/merge</c>, with the
/// permissions of the note's author. See "Quick actions" on docs.gitlab.com.
/// </summary>
internal static partial class QuickActions
{
    /// <summary>Inserts a zero-width space before each leading slash, which disables quick actions without a visible change.</summary>
    public static string Escape(string text) => ActionPattern().Replace(text, "$1\u200b");

    /// <summary>Reverses <c>Escape</c> and returns the original text.</summary>
    public static string Restore(string text) => EscapedPattern().Replace(text, "$1");

    [GeneratedRegex(@"^([ \t]*)(?=/)", RegexOptions.Multiline | RegexOptions.CultureInvariant)]
    private static partial Regex ActionPattern();

    [GeneratedRegex("^([ \\t]*)\u200b(?=/)", RegexOptions.Multiline | RegexOptions.CultureInvariant)]
    private static partial Regex EscapedPattern();
}
