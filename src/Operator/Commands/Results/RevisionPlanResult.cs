using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using GitOpsOperator.Operator.Commands.Coloring;
using GitOpsOperator.Operator.PullRequests;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands;

/// <summary>The result of <c>plan --revision</c>.</summary>
/// <param name="Ignored">Warnings for changed manifests that the operator ignores.</param>
internal sealed record RevisionPlanResult(Review Review, ImmutableArray<Finding> Ignored)
{
    /// <summary>True if the text output includes the details of the plan's fault analysis.</summary>
    public bool IsVerbose { get; init; }

    /// <summary>The maximum length of the Markdown output. Text of this length fits in a comment on every major Git provider.</summary>
    private const int MaxTextLength = 65_536 - PlanComment.MaxMarkerLength;

    public ExitCode Code => Review.ExitCode;

    private ImmutableArray<Finding> Findings => Review.Findings.AddRange(Ignored);

    /// <summary>Prints the result to standard output and any errors to standard error.</summary>
    public void Print(string output, TerminalColors colors)
    {
        if (output == "markdown")
        {
            var asOf = Review.WithoutLiveState is null ? TimeProvider.System.GetUtcNow() : (DateTimeOffset?)null;
            Console.Write(ReviewMarkdown.Write(Review with { AsOf = asOf }, MaxTextLength));
            PrintErrors(Ignored);
            return;
        }

        PrintErrors(Findings);
        Console.Write(
            output switch
            {
                "json" => ResultJson.Write(
                    Findings,
                    ("verdict", JsonValue.Create(ReviewMessages.Verdict(Review))),
                    ("clusters", new JsonArray([.. Json().Select(plan => JsonNode.Parse(plan))])),
                    ("notCompared", ResultJson.Texts(Unplanned))
                ) + "\n",
                "json-list" => $"[{string.Join(",\n", Json())}]\n",
                _ => Text(colors),
            }
        );
    }

    private void PrintErrors(IEnumerable<Finding> findings)
    {
        var blocked = Review.Blocker is { By: var blocker } ? [$"{blocker.Reason}. {blocker.Remediation}"] : Array.Empty<string>();
        foreach (
            var line in findings
                .Select(finding => finding.ToString())
                .Concat(blocked)
                .Concat(Unplanned)
                .Concat(Review.LeftOut.Select(resource => resource.Message))
        )
        {
            Console.Error.WriteLine(line);
        }
    }

    private IEnumerable<string> Unplanned =>
        Review.Clusters.Where(cluster => cluster.Error is not null).Select(cluster => $"cannot plan {cluster.Cluster}: {cluster.Error}");

    private IEnumerable<string> Json() => Review.Clusters.Where(cluster => cluster.Error is null).Select(WriteJson);

    private static string WriteJson(ClusterReview cluster)
    {
        if (cluster.Change == DocumentChange.Removed)
        {
            return PlanJson.WriteUnmanaged(cluster.Cluster);
        }

        return cluster.Plan is { } plan ? PlanJson.Write(plan) : WriteFields(cluster);
    }

    /// <summary>Writes a cluster's changed manifest fields as JSON. This output is used if the user did not request a plan.</summary>
    private static string WriteFields(ClusterReview cluster) =>
        JsonSerializer.Serialize(
            new
            {
                cluster = new
                {
                    cluster.Cluster.Domain,
                    cluster.Cluster.Namespace,
                    cluster.Cluster.Name,
                },
                verdict = "not-planned",
                fields = cluster.Fields.Select(field => new
                {
                    field.Path,
                    field.Was,
                    field.Becomes,
                }),
            },
            JsonSerializerOptions.Web
        );

    private string Text(TerminalColors colors) =>
        string.Concat(Review.Clusters.Where(cluster => cluster.Error is null).Select(cluster => TextOf(cluster, colors) + "\n"))
        + string.Concat(Review.Waves.Select(wave => $"{wave}\n"))
        + $"{ReviewMessages.Verdict(Review)}.\n";

    private string TextOf(ClusterReview cluster, TerminalColors colors)
    {
        if (cluster.Change == DocumentChange.Removed)
        {
            return UnmanagedText.Write(cluster.Cluster);
        }

        return cluster.Plan is { } plan
            ? ColoredText.Format(plan.Verdict, PlanText.Write(plan, IsVerbose), colors)
            : $"{cluster.Cluster}\n{string.Concat(cluster.Fields.Select(field => $"  {Line(field)}\n"))}";
    }

    private static string Line(FieldChange field) =>
        MarkdownText.Printable(
            field switch
            {
                { Was: null } => $"{field.Path}: {field.Becomes}",
                { Becomes: null } => $"{field.Path} removed (was {field.Was})",
                _ => $"{field.Path} {field.Was} -> {field.Becomes}",
            }
        );
}
