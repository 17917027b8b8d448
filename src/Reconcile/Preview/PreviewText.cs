using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Reconcile.Preview;

public static class PreviewText
{
    private const int AllNames = int.MaxValue;

    /// <returns>The text without a trailing newline.</returns>
    public static string Write(AlertPreview preview)
    {
        List<string> lines = ["Alert preview"];
        foreach (var rule in preview.Rules)
        {
            lines.Add($"  {(rule.IsNew ? '+' : '~')} {rule.Alert} in {rule.Cluster}");
            lines.Add($"      series now: {PreviewMessages.DescribeSeries(rule, count => $"{count}")}");
            lines.Add($"      receivers: {PreviewMessages.DescribeRoute(rule.Route, AllNames)}");
        }

        foreach (var (alerts, before, after) in PreviewMessages.GroupRerouted(preview, AllNames))
        {
            lines.AddRange([$"  > {alerts}", $"      receivers before: {before}", $"      receivers after: {after}"]);
        }

        lines.AddRange(PreviewMessages.ListWarnings(preview, AllNames).Select(warning => $"  ! {warning}"));
        lines.AddRange(PreviewMessages.ListNotes(preview).Select(note => $"  {note}"));
        return string.Join('\n', lines.Select(MarkdownText.ToPrintable));
    }
}
