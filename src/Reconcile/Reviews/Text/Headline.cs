using static GitOpsOperator.Specs.Text.MarkdownText;

namespace GitOpsOperator.Reconcile.Reviews.Text;

/// <summary>The start of a comment, which is all that a notification may show. The symbols differ in both shape and color.</summary>
public static class Headline
{
    public const string Good = "✅";
    public const string Risky = "⚠️";
    public const string Waiting = "⏳";
    public const string Bad = "❌";

    private const int MaxLength = 400;

    /// <param name="environment">Distinguishes the comments of several operators. Empty if it is unknown.</param>
    internal static string Render(string symbol, string environment, string summary)
    {
        var environmentLabel = environment.Length == 0 ? "" : $"**{Escape(environment)}** · ";
        return $"{symbol} {environmentLabel}**{Escape(summary, MaxLength)}**";
    }
}
