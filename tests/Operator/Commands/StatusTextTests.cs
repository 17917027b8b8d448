using GitOpsOperator.Operator.Commands;
using GitOpsOperator.Operator.Commands.Coloring;
using GitOpsOperator.Operator.Commands.Running;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Operator.Tests.Commands;

/// <summary>What <c>status</c> and <c>explain</c> show of what an operator says.</summary>
public sealed class StatusTextTests
{
    private const string Fault = "rules.yaml:1: PrometheusRule a/b is left out: bad expression";
    private const string Error = "RefMissing: there is no refs/heads/master";

    private readonly RepositoryStatusDto _platform = new()
    {
        Name = "platform",
        Revision = "91cca633d8e7f605",
        Polled = "2026-03-14T09:00:00Z",
    };

    private readonly ClusterReportDto _main = new()
    {
        Cluster = "prometheus/main",
        Repository = "platform",
        Phase = "Converged",
        Summary = "1/1 ready",
        LeftOut = [new(Fault)],
    };

    private OperatorStatusDto Status => field ??= new() { Repositories = [_platform], Clusters = [_main] };

    private string Table => StatusText.Format(Status, TerminalColors.Disabled);

    private string Page => StatusText.Format(Status, _main, TerminalColors.Disabled);

    [Fact]
    public void The_table_counts_and_lists_what_a_converged_cluster_goes_on_without()
    {
        Assert.StartsWith($"{Fault}\n\nCLUSTER ", Table, StringComparison.Ordinal);
        Assert.EndsWith("0       1 selected resource rejected or skipped\n", Table, StringComparison.Ordinal);
    }

    [Fact]
    public void Rows_and_findings_name_their_repository_where_there_are_several()
    {
        Status.Repositories!.Add(new() { Name = "shop", Findings = ["clusters/copied.yaml:1:1: error: not allowed"] });

        Assert.Matches(@"REPOSITORY +ACTIVITY\nprometheus/main .* platform +1 selected resource", Table);
        Assert.StartsWith($"platform: {Fault}\nshop: clusters/copied.yaml:1:1: error: not allowed\n", Table, StringComparison.Ordinal);
    }

    [Fact]
    public void The_error_of_a_repository_that_was_never_read_is_printed_once_and_its_parts_are_not_listed()
    {
        _platform.Polled = null;
        _platform.Error = Error;
        _main.Blocked = new() { Rule = "document-unread", Reason = Error };

        Assert.Equal(2, Table.Split(Error).Length);
        Assert.DoesNotContain(Fault, Table, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Faults_of_a_revision_from_the_local_copy_are_listed()
    {
        _platform.Polled = null;
        _platform.Error = Error;

        Assert.Contains(Fault, Table, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Progressing, await StatusCommand.CheckReadAsync(Status));
    }

    [Fact]
    public async Task A_repository_that_cannot_be_followed_any_more_is_shown_with_its_error()
    {
        Assert.Equal(ExitCode.Success, await StatusCommand.CheckReadAsync(Status));
        Assert.Contains("  repository    platform at 91cca633\n", Page, StringComparison.Ordinal);

        _platform.Error = Error;

        Assert.Equal(ExitCode.Success, await StatusCommand.CheckReadAsync(Status));
        Assert.Contains(Error, Table, StringComparison.Ordinal);
        Assert.Contains($"platform at 91cca633, sync failed: {Error}\n", Page, StringComparison.Ordinal);
    }

    [Fact]
    public void The_page_of_a_cluster_names_its_snapshots_and_old_volumes()
    {
        _main.Conditions =
        [
            new() { Type = "SnapshotKept", Message = "1.db is on claim snapshots" },
            new() { Type = "FormerVolumesKept", Message = "data-0 holds what was stored" },
        ];

        Assert.Contains(
            "  snapshots     1.db is on claim snapshots\n  old volumes   data-0 holds what was stored\n",
            Page,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void An_explanation_does_not_repeat_the_findings_of_the_status() =>
        Assert.Equal(
            "- PrometheusRule a/b\n  ! another warning\n",
            ExplainCommand.WithoutFindings($"- PrometheusRule a/b\n! {Fault}\n  ! {Fault}\n  ! another warning\n", [Fault])
        );
}
