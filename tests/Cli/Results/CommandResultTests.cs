using GitOpsOperator.Operator.Outputs.Commands;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Cli.Tests.Results;

/// <summary>All sources of a result share one exit rule and one printer.</summary>
public sealed class CommandResultTests
{
    private const string Hostile = "\e[2J\e[31m##vso[task.complete]\n::error::x";

    private static readonly ClusterKey Orders = new("etcd", "default", "orders");

    private static readonly Dictionary<PlanVerdict, ExitCode> Codes = new()
    {
        [PlanVerdict.NothingToDo] = ExitCode.Success,
        [PlanVerdict.Suspended] = ExitCode.Success,
        [PlanVerdict.Changes] = ExitCode.Changes,
        [PlanVerdict.ReportOnly] = ExitCode.Changes,
        [PlanVerdict.Unknown] = ExitCode.Error,
        [PlanVerdict.Waits] = ExitCode.Progressing,
        [PlanVerdict.Refused] = ExitCode.Blocked,
    };

    public static TheoryData<PlanVerdict> PlanVerdicts => [.. Enum.GetValues<PlanVerdict>()];

    [Theory]
    [MemberData(nameof(PlanVerdicts))]
    public void Plan_has_the_same_exit_code_from_the_operator_a_folder_and_a_revision(PlanVerdict verdict)
    {
        var approval = new Blocker(ReconcileBlockers.NeedsApproval, "data would be lost", "Approve it") { Approval = "0123456789ab" };
        foreach (var stop in (Blocker?[])[null, approval])
        {
            var plan = CreatePlan(verdict, stop);
            CommandResult[] results = [new(), new(), new()];
            results[0].Add(Orders, CommandResponse.FromForecast(plan));
            results[1].Add(plan);
            results[2].Add(CreateReview(new ClusterReview(Orders, ManifestChangeKind.Changed, [], plan)));

            var code = Assert.Single(results.Select(result => ExitCodes.From(result.Verdict)).Distinct());
            Assert.Equal(stop is null || verdict == PlanVerdict.Unknown ? Codes[verdict] : ExitCode.Blocked, code);
        }
    }

    [Theory]
    [MemberData(nameof(PlanVerdicts))]
    public void Clusters_with_different_verdicts_have_the_same_exit_code_from_a_folder_and_a_revision(PlanVerdict verdict)
    {
        var removed = new ClusterReview(Orders with { Name = "stock" }, ManifestChangeKind.Removed, []);
        foreach (var other in Enum.GetValues<PlanVerdict>())
        {
            List<PlanForecast> plans = [CreatePlan(verdict, null), CreatePlan(other, null)];
            var changed = plans.ConvertAll(plan => new ClusterReview(Orders, ManifestChangeKind.Changed, [], plan));
            var folder = new CommandResult();
            plans.ForEach(plan => folder.Add(plan));
            Assert.Equal(folder.Verdict, Evaluate(CreateReview([.. changed])));

            folder.AddUnmanagedCluster(removed.Cluster);
            Assert.Equal(folder.Verdict, Evaluate(CreateReview([.. changed, removed])));
        }
    }

    [Theory]
    [InlineData(PlanVerdict.Waits, null)]
    [InlineData(PlanVerdict.Suspended, "suspended")]
    [InlineData(PlanVerdict.ReportOnly, "report-only")]
    [InlineData(PlanVerdict.Unknown, "unknown")]
    public void Stopped_plan_waits_in_JSON_and_has_its_exact_verdict_in_verdictDetail(PlanVerdict verdict, string? detail)
    {
        var response = CommandResponse.FromForecast(CreatePlan(verdict, null));

        var json = JsonNode.Parse(response.Json)!;
        Assert.Equal(verdict, response.Verdict);
        Assert.Equal("waits", (string?)json["verdict"]);
        Assert.Equal(detail, (string?)json["verdictDetail"]);
    }

    [Fact]
    public void Exit_codes_have_the_documented_precedence()
    {
        var verdicts = Enum.GetValues<Verdict>();

        Assert.Equal([0, 3, 1, 5, 4, 2], verdicts.Select((_, index) => (int)ExitCodes.From(verdicts.Take(index + 1))));
    }

    [Fact]
    public void Waiting_continues_if_an_approval_would_only_skip_a_restart_check() =>
        Assert.False(Verdicts.NeedsCommit(new(ReconcileBlockers.ReplacementCannotStart, "no node", "Add one") { Approval = "0123" }));

    [Fact]
    public void Verdict_from_a_newer_operator_is_unknown() =>
        Assert.Equal(ReviewVerdict.Unknown, new CommandResponse((PlanVerdict)99, "", "", "").DecideVerdict(Orders));

    [Theory]
    [InlineData("text"), InlineData("markdown"), InlineData("json")]
    public void Untrusted_text_is_harmless_in_every_part_of_a_result(string format)
    {
        var revision = new CommandResult { IsMerge = true };
        revision.Add(
            CreateReview(
                new(Orders, ManifestChangeKind.Changed, [new(Hostile, null, Hostile)]) { Skipped = [new(Hostile)] },
                new(Orders with { Name = "stock" }, ManifestChangeKind.Changed, [], Error: Hostile)
            ) with
            {
                Blocker = new(ProposalBlockers.MergeConflict, Hostile, Hostile, [Hostile]),
                Waves = [Hostile],
            }
        );
        var folder = new CommandResult
        {
            CommitDescriptions = { Hostile },
            Warnings = { Hostile },
            SkippedCheckNotes = { Hostile },
            Problems = { new(Verdict.Waiting, Hostile) },
            Findings = { new(FindingSeverity.Error, new(Hostile, 1, 1), "", Hostile, "rule") },
        };

        Assert.All([Print(revision, format), Print(folder, format)], printed =>
            Assert.DoesNotMatch(@"(?m)\e|##vso\[|^\s*::", printed.Output + printed.Error)
        );
    }

    [Fact]
    public void JSON_output_preserves_the_text_that_it_disarms()
    {
        var (output, _) = Print(new() { CommitDescriptions = { Hostile } }, "json");

        Assert.Equal(Hostile, (string?)JsonNode.Parse(output)!["commits"]![0]);
    }

    [Theory]
    [InlineData("text"), InlineData("markdown")]
    public void Skipped_check_is_printed_on_one_stream(string format)
    {
        const string Skipped = "Not checked: a limit.";

        var (output, error) = Print(new() { SkippedCheckNotes = { Skipped } }, format);

        Assert.Equal((true, false), (output.Contains(Skipped, StringComparison.Ordinal), error.Length > 0));
    }

    private static Verdict Evaluate(Review review)
    {
        var result = new CommandResult();
        result.Add(review);
        return result.Verdict;
    }

    private static PlanForecast CreatePlan(PlanVerdict verdict, Blocker? stop) =>
        new(Orders, "", "c0ffee05", [], [], default, [], verdict, stop) { Noun = "member" };

    private static Review CreateReview(params ClusterReview[] clusters) =>
        new()
        {
            Head = "c0ffee05",
            TotalClusterCount = clusters.Length,
            Clusters = [.. clusters],
        };

    private static (string Output, string Error) Print(CommandResult result, string format)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        ResultPrinter.Print(result, format, new(new() { Output = output, Error = error }));
        return (output.ToString(), error.ToString());
    }
}
