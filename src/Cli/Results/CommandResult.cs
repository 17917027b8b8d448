using System.Text.Json;
using GitOpsOperator.Operator.Outputs.Commands;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Preview;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Plans.Text;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Cli.Results;

/// <summary>The verdict on one cluster, with its plan or drift in each output format.</summary>
/// <param name="HasNoSteps">True if the text reports that no changes are needed. The cluster may still skip a selected resource.</param>
internal sealed record ClusterResult(Verdict Verdict, string Text, string Markdown, string Json, bool HasNoSteps = false);

/// <summary>Collects the result of <c>plan</c> or <c>diff</c>, whether it comes from the operator, a folder or a Git revision.</summary>
internal sealed class CommandResult
{
    public bool IsDiff { get; init; }

    /// <summary>True for <c>plan --revision</c>, whose Markdown output is a pull request comment.</summary>
    public bool IsMerge { get; init; }

    public ClusterSelection Selection { get; init; } = new(Cluster: null, Namespace: null);

    /// <summary>True if the text of a plan includes the details of the fault analysis.</summary>
    public bool IsVerbose { get; init; }

    public List<ClusterResult> Clusters { get; } = [];

    public List<Finding> Findings { get; } = [];

    /// <summary>The problems that are missing from the plans or drift reports in <see cref="Clusters"/>.</summary>
    public List<Problem> Problems { get; } = [];

    /// <summary>The commits that the results are based on, with one line for each repository.</summary>
    public List<string> CommitDescriptions { get; } = [];

    /// <summary>Warnings that affect all results, such as an outdated checkout. They do not change the exit code.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>The checks that only the operator can perform, each with the reason. They do not change the exit code.</summary>
    public List<string> SkippedCheckNotes { get; } = [];

    public List<ReleaseReview> Releases { get; } = [];

    /// <summary>The effect of the planned changes on alerts.</summary>
    public AlertPreview Alerts { get; private set; } = AlertPreview.Empty;

    /// <summary>The reviews of a proposed change. A folder has one for each operator that manages some of its clusters.</summary>
    public List<Review> Reviews { get; } = [];

    public Verdict Verdict =>
        Verdicts.Combine([
            .. Reviews.Select(review => review.CommandVerdict),
            .. Clusters.Select(cluster => cluster.Verdict),
            .. Findings.Select(Verdicts.From),
            .. Problems.Select(problem => problem.Verdict),
        ]);

    public IEnumerable<string> ListProblems(Verdict verdict) =>
        Problems.Where(problem => problem.Verdict == verdict).Select(problem => problem.Text).Distinct();

    public void Add(ClusterKey cluster, CommandResponse response) => Add(cluster, response, response.DecideVerdict(cluster));

    public void Add(PlanForecast plan) => Add(plan.Cluster, CommandResponse.FromForecast(plan, IsVerbose));

    private void Add(ClusterKey cluster, CommandResponse response, ReviewVerdict reviewVerdict)
    {
        var text = IsVerbose ? response.VerboseText ?? response.Text : response.Text;
        var verdict = reviewVerdict.ToCommandVerdict();
        Clusters.Add(new(verdict, text, response.Markdown, response.Json, HasNoSteps: response.Verdict == PlanVerdict.NothingToDo));
        if (verdict == Verdict.Unknown)
        {
            Problems.Add(new(verdict, $"{cluster}: cannot compute the plan"));
        }
    }

    /// <summary>Adds a cluster whose manifest was removed, unless the result already lists that cluster.</summary>
    public void AddUnmanagedCluster(ClusterKey cluster)
    {
        const string Outcome = "removed from Git: the cluster keeps running but is no longer managed";
        var markdown = $"### {MarkdownText.Escape(cluster.ToString())}\n\n{Outcome}";
        var clusterResult = new ClusterResult(Verdict.Unmanaged, $"{cluster}\n  {Outcome}", markdown, PlanJson.WriteUnmanaged(cluster));
        if (!Clusters.Contains(clusterResult))
        {
            Clusters.Add(clusterResult);
        }
    }

    public void Add(Review review)
    {
        Reviews.Add(review);
        AddWithoutHeadline(review);
    }

    /// <summary>Adds the contents of a review that judges no proposed change, such as the remaining steps of the current commit.</summary>
    public void AddWithoutHeadline(Review review)
    {
        Alerts = Alerts.IsEmpty ? review.Alerts : Alerts.Concat(review.Alerts);
        Releases.AddRange(review.Releases);
        Findings.AddRange(review.Findings);

        // Each plan prints its own skipped checks.
        var skippedChecks = review.NotChecked.Except(review.Clusters.SelectMany(cluster => cluster.Plan?.NotChecked ?? []));
        SkippedCheckNotes.AddRange(review.SkippedChecks.Union(skippedChecks).Select(check => $"Not checked: {check}."));
        Problems.AddRange(review.Skipped.Select(Problem.FromSkipped));
        if (review.Blocker is { Cause: var blocker })
        {
            Problems.Add(new(Verdict.Blocked, $"{blocker.Reason}. {blocker.Remediation}"));
        }

        if (!review.DisallowedVerdicts.IsEmpty)
        {
            Warnings.Add($"pullRequests.passingVerdicts does not list {string.Join(" or ", review.DisallowedVerdicts)} for this author.");
        }

        foreach (var cluster in review.Clusters.Concat(review.UnaffectedClusters).OrderBy(cluster => cluster.Cluster))
        {
            switch (cluster)
            {
                case { Error: { } error }:
                    Problems.Add(new(Verdict.Unknown, $"cannot plan {cluster.Cluster}: {error}"));
                    break;
                case { Change: ManifestChangeKind.Removed }:
                    AddUnmanagedCluster(cluster.Cluster);
                    break;
                case { Plan: { } plan }:
                    Add(plan.Cluster, CommandResponse.FromForecast(plan, IsVerbose), cluster.Verdict);
                    break;
                default:
                    AddChangedFields(cluster);
                    break;
            }
        }
    }

    private void AddChangedFields(ClusterReview cluster)
    {
        var json = new
        {
            Cluster = new
            {
                cluster.Cluster.Domain,
                cluster.Cluster.Namespace,
                cluster.Cluster.Name,
            },
            Verdict = "not-planned",
            Fields = cluster.Fields.Select(change => new
            {
                change.Path,
                Was = change.OldValue,
                Becomes = change.NewValue,
            }),
        };
        var changeLines = cluster.Fields.Select(change => DescribeChange(change).ReplaceLineEndings(" "));
        var text = string.Join("\n  ", changeLines.Prepend($"{cluster.Cluster}"));
        Clusters.Add(new(Verdict.Changes, text, Markdown: "", JsonSerializer.Serialize(json, JsonSerializerOptions.Web)));
    }

    private static string DescribeChange(FieldChange change) =>
        change switch
        {
            { OldValue: null } => $"{change.Path}: {change.NewValue}",
            { NewValue: null } => $"{change.Path} removed (was {change.OldValue})",
            _ => $"{change.Path} {change.OldValue} -> {change.NewValue}",
        };

    /// <summary>A misspelled name must not look like a cluster without differences.</summary>
    public void AddProblemIfNothingSelected(List<string> knownClusters)
    {
        if (!Selection.IsEverything && !knownClusters.Exists(Selection.Contains))
        {
            var message = Selection.Cluster is { } cluster
                ? $"unknown cluster {cluster}. {ClusterNameHint.SuggestKnownClusters(cluster, [.. knownClusters])}"
                : $"no clusters in namespace {Selection.Namespace}";
            Problems.Add(new(Verdict.Unknown, message));
        }
    }
}
