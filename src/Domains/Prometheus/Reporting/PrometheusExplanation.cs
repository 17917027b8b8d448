using System.Collections.Immutable;
using GitOpsOperator.Domains.Prometheus.Live;

namespace GitOpsOperator.Domains.Prometheus.Reporting;

/// <summary>
/// Formats one line for each monitor and rule. The line shows the resource's origin, whether the Prometheus selects it, and why.
/// </summary>
public static class PrometheusExplanation
{
    public static ImmutableArray<string> Lines(RenderedFiles rendered) =>
        [
            .. rendered.Selection.Select(item =>
                $"{(item.IsIn ? "+" : "-")} {item.Name} ({item.Place}): {(item.IsIn ? "selected" : "not selected")}: {item.Reason}"
            ),
            .. rendered.Notes.Select(note => $"! {note}"),
            .. rendered.Refusal is { } refusal ? new[] { $"! rejected: {refusal}" } : [],
        ];
}
