namespace GitOpsOperator.Cli.Tests.Status;

/// <summary>Tests how <c>status</c> and <c>explain</c> format the operator's status.</summary>
public sealed class StatusTextTests
{
    private const string SkipMessage = "rules.yaml:1: PrometheusRule a/b is left out: bad expression";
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
        LeftOut = [new(SkipMessage)],
    };

    private OperatorStatusDto Status => field ??= new() { Repositories = [_platform], Clusters = [_main] };

    private string Table => StatusText.Format(Status, TerminalColors.Disabled);

    private string Page => StatusText.Format(Status, _main, TerminalColors.Disabled);

    [Fact]
    public void Severity_of_a_cluster_finding_does_not_depend_on_its_text()
    {
        _main.Findings = ["reworded", "a.yaml:1:1: error: only a note"];
        _main.FindingDetails = [new("reworded", "error", "a.yaml", 1, 1, "invalid size", "field-value")];

        var (errors, notes, _) = StatusFindings.SplitBySeverity(_main);

        Assert.Contains("reworded", errors);
        Assert.Equal(_main.Findings[1], Assert.Single(notes));
    }

    [Fact]
    public void Table_counts_and_lists_the_skipped_resources_of_a_converged_cluster()
    {
        Assert.StartsWith($"{SkipMessage}\n\nCLUSTER ", Table, StringComparison.Ordinal);
        Assert.EndsWith("0       1 selected resource rejected or skipped\n", Table, StringComparison.Ordinal);
    }

    [Fact]
    public void Rows_and_findings_show_the_repository_if_several_are_configured()
    {
        const string Text = "clusters/copied.yaml:1:1: error: not allowed";
        Status.Repositories!.Add(new() { Name = "shop", FindingDetails = [new(Text, "error", "clusters/copied.yaml", 1, 1, "", "")] });

        Assert.Matches(@"REPOSITORY +ACTIVITY\nprometheus/main .* platform +1 selected resource", Table);
        Assert.StartsWith(
            $"platform: {SkipMessage}\nshop: clusters/copied.yaml:1:1: error: not allowed\n",
            Table,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Repository_that_was_never_read_shows_its_error_once_and_no_skipped_resources()
    {
        _platform.Polled = null;
        _platform.Error = Error;
        _main.Blocked = new() { Rule = "document-unread", Reason = Error };

        Assert.Equal(2, Table.Split(Error).Length);
        Assert.DoesNotContain(SkipMessage, Table, StringComparison.Ordinal);
    }

    [Fact]
    public void Errors_of_a_revision_from_the_local_mirror_are_listed_before_the_first_poll()
    {
        _platform.Polled = null;
        _platform.Error = Error;

        Assert.Contains(SkipMessage, Table, StringComparison.Ordinal);
        Assert.Equal(Verdict.Waiting, Assert.Single(StatusCommand.ListUnreadRepositoryProblems(Status)).Verdict);
    }

    [Fact]
    public void Sync_error_of_a_previously_read_repository_appears_in_the_table_and_details()
    {
        Assert.Empty(StatusCommand.ListUnreadRepositoryProblems(Status));
        Assert.Contains("  repository    platform at 91cca633\n", Page, StringComparison.Ordinal);

        _platform.Error = Error;

        Assert.Empty(StatusCommand.ListUnreadRepositoryProblems(Status));
        Assert.Contains(Error, Table, StringComparison.Ordinal);
        Assert.Contains($"platform at 91cca633, sync failed: {Error}\n", Page, StringComparison.Ordinal);
    }

    [Fact]
    public void Table_and_details_show_the_drift_that_is_still_open()
    {
        _main.Drifts =
        [
            new()
            {
                Object = "Service/main",
                Path = "spec.type",
                Git = "ClusterIP",
                Live = "NodePort",
                IsOpen = true,
            },
            new() { Object = "Service/corrected" },
        ];

        Assert.True(Assert.Single(_main.ToReport()!.Drifts) is { IsOpen: true, Fact.Target: "Service/main" });

        Assert.EndsWith("1       1 selected resource rejected or skipped\n", Table, StringComparison.Ordinal);
        Assert.Contains("Service/main spec.type: NodePort in the live object, ClusterIP in Git\n", Page, StringComparison.Ordinal);
        Assert.DoesNotContain("Service/corrected", Page, StringComparison.Ordinal);
    }

    [Fact]
    public void Warning_that_quotes_an_error_remains_a_warning()
    {
        const string Text = "a.yaml:1:1: warning: spec.note: \"b.yaml:2:2: error: x\" is too long [too-long]";
        _platform.FindingDetails = [new(Text, "warning", "a.yaml", 1, 1, "", "too-long")];

        Assert.EndsWith("1 warning. For details, run: gitops-operator status --warnings\n", Table, StringComparison.Ordinal);
    }

    [Fact]
    public void Cluster_details_list_snapshots_and_old_volumes()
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
}
