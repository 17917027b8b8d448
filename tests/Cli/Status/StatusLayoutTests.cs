namespace GitOpsOperator.Cli.Tests.Status;

/// <summary><c>status</c> prints errors and blockers first, fits its tables in the terminal and summarizes warnings.</summary>
public sealed class StatusLayoutTests
{
    private const string Reason = "removing orders-2 would leave the cluster without quorum, because orders-1 does not respond";
    private const string Fix = "Restore orders-1";
    private const string Error = "a.yaml:1:1: error: spec.size: must be at least 1 [out-of-range]";
    private const string Warning = "b.yaml:2:3: warning: spec.size: an even size adds no fault tolerance [even-size]";

    private static readonly RepositoryFindingDto ErrorDetails = new(Error, "error", "a.yaml", 1, 1, "", "out-of-range");
    private static readonly RepositoryFindingDto WarningDetails = new(Warning, "warning", "b.yaml", 2, 3, "", "even-size");

    private readonly RepositoryStatusDto _platform = new() { Name = "platform" };
    private readonly ClusterReportDto _orders = CreateBlocked("etcd/orders");

    private OperatorStatusDto Status => field ??= new() { Repositories = [_platform], Clusters = [_orders] };

    [Fact]
    public void Errors_and_blockers_precede_the_table_and_are_not_truncated()
    {
        _platform.Error = "cannot fetch";
        _platform.FindingDetails = [WarningDetails, ErrorDetails];

        Assert.StartsWith(
            $"repository platform: cannot fetch\netcd/orders: Blocked: quorum: {Reason}\n  {Fix}\n{Error}\n\nCLUSTER ",
            Overview(width: 80),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Clusters_with_the_same_blocker_share_a_line()
    {
        Status.Clusters = [.. Enumerable.Range(1, 5).Select(number => CreateBlocked($"etcd/c{number}"))];

        Assert.StartsWith(
            $"etcd/c1, etcd/c2, etcd/c3 and 2 more: Blocked: quorum: {Reason}\n  {Fix}\n\nCLUSTER ",
            Overview(),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Output_without_problems_contains_only_the_table()
    {
        _orders.Phase = "Converged";
        _orders.Blocked = null;

        Assert.Matches(@"^CLUSTER .*\netcd/orders +Converged .*\n\z", Overview());
    }

    [Theory]
    [InlineData(20), InlineData(40), InlineData(80), InlineData(120)]
    public void Table_fits_the_terminal(int width) => Assert.All(TableLines(width), line => Assert.InRange(line.Length, 1, width));

    [Fact]
    public void Narrow_table_hides_optional_columns_and_keeps_names_and_phases()
    {
        _orders.Cluster = "prometheus/monitoring/main";

        var lines = TableLines(80);

        Assert.Matches("^CLUSTER +PHASE +CURRENT +DRIFT +ACTIVITY$", lines[0]);
        Assert.Matches("^prometheus/monitoring/main +Blocked .* quorum: .*…$", lines[1]);
    }

    [Theory]
    [InlineData(null), InlineData(300)]
    public void Table_is_complete_if_the_output_is_redirected_or_the_terminal_is_wide(int? width)
    {
        var lines = TableLines(width);

        Assert.Contains(" DESIRED ", lines[0], StringComparison.Ordinal);
        Assert.EndsWith(Reason, lines[1], StringComparison.Ordinal);
    }

    [Fact]
    public void Truncation_ignores_color_codes_and_does_not_split_a_surrogate_pair()
    {
        TextCell[][] rows =
        [
            ["NAME"],
            [new("abcdefgh", TextColor.Red)],
            ["abc\U0001F600def"],
        ];

        Assert.Equal("NAME\n\u001b[31mabcd…\u001b[0m\nabc…\n", TextTable.Format(rows, new(isEnabled: true), width: 5));
    }

    [Theory]
    [InlineData(1, "1 warning"), InlineData(3, "3 warnings")]
    public void Warnings_are_counted_unless_they_are_requested(int count, string expected)
    {
        _platform.FindingDetails = [ErrorDetails, .. Enumerable.Repeat(WarningDetails, count)];

        Assert.EndsWith($"\n\n{expected}. For details, run: gitops-operator status --warnings\n", Overview(), StringComparison.Ordinal);
        Assert.DoesNotContain(Warning, Overview(), StringComparison.Ordinal);
        Assert.EndsWith($"\n{Warning}\n", Overview(showWarnings: true), StringComparison.Ordinal);
    }

    [Fact]
    public void Cluster_details_start_with_the_blocker_and_errors_and_count_the_warnings()
    {
        const string Skipped = "rules.yaml:1: PrometheusRule a/b has an invalid expression";
        _orders.Findings = [Warning, Error, Skipped];
        _orders.FindingDetails = [WarningDetails, ErrorDetails];
        _orders.LeftOut = [Skipped];

        var details = StatusText.Format(Status, _orders, TerminalColors.Disabled);

        string[] expected = [$"blocked       quorum: {Reason}", Fix, $"error         {Error}", $"error         {Skipped}"];
        Assert.Equal(expected, details.Split('\n').Skip(1).Take(4).Select(line => line.Trim()));
        Assert.Contains("1 warning. For details, run: gitops-operator status etcd/orders --warnings\n", details, StringComparison.Ordinal);
        Assert.DoesNotContain(Warning, details, StringComparison.Ordinal);
        Assert.Contains(Warning, StatusText.Format(Status, _orders, TerminalColors.Disabled, showWarnings: true), StringComparison.Ordinal);
    }

    [Fact]
    public void Failed_backup_shows_its_cause_in_the_overview_and_in_the_details()
    {
        const string Cause = "The backup attempt failed: the bucket does not exist";
        _orders.Conditions =
        [
            new()
            {
                Type = "BackedUp",
                Status = "False",
                Reason = "Failed",
                Message = Cause,
            },
        ];

        Assert.Contains($"\netcd/orders: {Cause}\n", Overview(), StringComparison.Ordinal);
        Assert.Contains(Cause, StatusText.Format(Status, _orders, TerminalColors.Disabled), StringComparison.Ordinal);
    }

    [Fact]
    public void Cluster_details_show_the_first_notes_without_a_severity_in_full()
    {
        _orders.Findings = [Warning, .. Enumerable.Range(1, 7).Select(number => $"Secret s{number} is missing")];
        _orders.FindingDetails = [WarningDetails];

        var details = StatusText.Format(Status, _orders, TerminalColors.Disabled);

        Assert.Contains("Secret s5 is missing", details, StringComparison.Ordinal);
        Assert.DoesNotContain("Secret s6", details, StringComparison.Ordinal);
        Assert.Contains("3 warnings.", details, StringComparison.Ordinal);
    }

    private static ClusterReportDto CreateBlocked(string name) =>
        new()
        {
            Cluster = name,
            Repository = "platform",
            Phase = "Blocked",
            Summary = "2/3 healthy, scaling down",
            Desired = "2 members of 3.5.16",
            Blocked = new()
            {
                Rule = "quorum",
                Reason = Reason,
                Remediation = Fix,
            },
        };

    private string Overview(int? width = null, bool showWarnings = false) =>
        StatusText.Format(Status, TerminalColors.Disabled, width, showWarnings);

    private string[] TableLines(int? width) => Overview(width).Split("\n\n")[1].TrimEnd('\n').Split('\n');
}
