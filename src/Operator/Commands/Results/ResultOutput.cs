using System.Text.Json.Nodes;
using GitOpsOperator.Operator.Outputs.Answers;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Operator.Commands;

/// <summary>Writes the results of <c>plan</c> and <c>diff</c> in the requested output format.</summary>
internal static class ResultOutput
{
    /// <param name="color">Returns the colored text of one result.</param>
    public static string Write(ClusterResults all, string output, string separator, Func<CommandResponse, string> color) =>
        output switch
        {
            "json" => ResultJson.Write(
                all.Findings,
                ("warnings", ResultJson.Texts(all.Warnings)),
                ("clusters", new JsonArray([.. all.Answers.Select(answer => JsonNode.Parse(answer.Json))])),
                ("commits", ResultJson.Texts(all.Commits)),
                ("notCompared", ResultJson.Texts(all.Unknown)),
                ("notChecked", ResultJson.Texts(all.NotChecked)),
                ("waiting", ResultJson.Texts(all.Waiting)),
                ("leftOut", ResultJson.Texts(all.LeftOut))
            ),
            "json-list" => $"[{string.Join(",\n", all.Answers.Select(answer => answer.Json))}]",
            "markdown" => WithCaveat(string.Join(separator, all.Answers.Select(answer => answer.Markdown)), all),
            _ => WithCaveat(string.Join(separator, all.Answers.Select(color)), all),
        };

    /// <summary>
    /// Prints the warnings before any other output. If the output format is JSON, the warnings are written to standard error so that the
    /// JSON remains valid.
    /// </summary>
    public static async Task PrintWarningsAsync(ClusterResults all, string output)
    {
        foreach (var warning in all.Warnings.Select(MarkdownText.Printable))
        {
            await (
                output switch
                {
                    "json" or "json-list" => Console.Error.WriteAsync($"Warning: {warning}\n"),
                    "markdown" => Console.Out.WriteAsync($"> **Warning:** {warning}\n\n"),
                    _ => Console.Out.WriteAsync($"Warning: {warning}\n\n"),
                }
            );
        }
    }

    /// <summary>
    /// Appends the skipped checks and a summary of other problems to the text. These notes must appear in standard output, because a CI job
    /// may omit standard error when it posts a pull request comment.
    /// </summary>
    private static string WithCaveat(string text, ClusterResults all)
    {
        if (all is { NotChecked.IsEmpty: true, Caveat: null })
        {
            return text;
        }

        string?[] paragraphs = [text.TrimEnd('\n'), .. all.NotChecked, all.Caveat];
        return string.Join("\n\n", paragraphs.Where(paragraph => !string.IsNullOrEmpty(paragraph)));
    }
}
