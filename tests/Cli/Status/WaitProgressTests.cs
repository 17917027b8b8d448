using System.Text.Json;
using GitOpsOperator.Sync.Git;

namespace GitOpsOperator.Cli.Tests.Status;

/// <summary>A cluster has converged at a commit only if the operator has read the commit and has observed the cluster since then.</summary>
public sealed class WaitProgressTests
{
    private static readonly ClusterKey Orders = new("etcd", "default", "orders");

    [Theory]
    [InlineData("Converged", true, false, true, ExitCode.Success, "etcd/orders: Converged: 3/3 healthy")]
    [InlineData("Converged", true, true, false, ExitCode.Progressing, "etcd/orders: not reconciled yet")]
    [InlineData("Converged", false, false, false, ExitCode.Progressing, "etcd/orders: the operator has not read commit abcdef0 yet")]
    [InlineData("Refused", false, false, false, ExitCode.Progressing, "etcd/orders: the operator has not read commit abcdef0 yet")]
    [InlineData("Progressing", true, false, false, ExitCode.Progressing, "etcd/orders: Progressing: 3/3 healthy")]
    [InlineData("Blocked", true, false, false, ExitCode.Blocked, "etcd/orders: Blocked: 3/3 healthy")]
    [InlineData("Refused", true, false, true, ExitCode.Blocked, "etcd/orders: Refused: 3/3 healthy")]
    [InlineData("Suspended", true, false, true, ExitCode.Blocked, "etcd/orders: Suspended: 3/3 healthy")]
    public void Progress_is_final_only_if_further_waiting_cannot_change_the_result(
        string phase,
        bool isFollowed,
        bool isPending,
        bool isFinal,
        ExitCode code,
        string text
    )
    {
        var status = new OperatorStatusDto
        {
            Repositories = [new() { Name = "platform", HasRevision = isFollowed }],
            Clusters =
            [
                new()
                {
                    Cluster = "etcd/orders",
                    Phase = phase,
                    Summary = "3/3 healthy",
                    Pending = isPending ? true : null,
                },
            ],
        };

        var progress = WaitProgress.FromStatus(status, Orders, "abcdef0");

        Assert.Equal(
            (isFinal, code, text, null),
            (progress.IsFinal, ExitCodes.From(progress.Verdict), progress.Text, progress.Remediation)
        );
    }

    [Theory]
    [InlineData("needs-approval", true)]
    [InlineData("document-unusable", true)]
    [InlineData("too-many-clusters-changed", true)]
    [InlineData("quorum-lost", false)]
    [InlineData("wave-not-begun", false)]
    public void Blocker_is_final_only_if_it_requires_a_commit(string rule, bool isFinal)
    {
        var progress = Evaluate(
            new()
            {
                Phase = "Blocked",
                Blocked = new() { Rule = rule, Remediation = "Do this" },
            }
        );

        Assert.Equal((isFinal, ExitCode.Blocked, "Do this"), (progress.IsFinal, ExitCodes.From(progress.Verdict), progress.Remediation));
    }

    [Theory]
    [InlineData("0123abcd", true)]
    [InlineData(null, false)]
    public void Missing_approval_is_final_for_any_blocker_rule(string? digest, bool isFinal)
    {
        var remediation = $"Wait, or put the annotation {ClusterManifest.ApprovalAnnotation} on the document";
        var report = new ClusterReportDto { Cluster = $"{Orders}", Phase = "Blocked" }.ToReport()! with
        {
            Blocker = new(new("silences-in-pod"), "reason", remediation) { Approval = digest },
        };
        var sent = JsonSerializer.Serialize(ClusterReportDto.FromReport(report), OperatorStatusDto.Json);

        var progress = Evaluate(JsonSerializer.Deserialize<ClusterReportDto>(sent, OperatorStatusDto.Json)!);

        Assert.Equal((isFinal, ExitCode.Blocked, remediation), (progress.IsFinal, ExitCodes.From(progress.Verdict), progress.Remediation));
    }

    [Fact]
    public void Rejected_manifest_is_final_even_while_the_cluster_is_progressing()
    {
        var progress = Evaluate(
            new()
            {
                Phase = "Progressing",
                Conditions =
                [
                    new()
                    {
                        Type = "Accepted",
                        Status = "false",
                        Message = "Correct it",
                    },
                ],
            }
        );

        Assert.Equal((true, ExitCode.Blocked, "Correct it"), (progress.IsFinal, ExitCodes.From(progress.Verdict), progress.Remediation));
    }

    /// <summary>
    /// The <c>report-only</c> blocker can hide missing members or another blocker, even if all listed members are healthy. A hibernating
    /// cluster converges with a manifest that is rejected or deferred.
    /// </summary>
    [Theory]
    [InlineData("report-only", true, 1, false), InlineData("report-only", true, 0, false)]
    [InlineData("report-only", false, 1, true), InlineData(null, false, 0, true)]
    public void Cluster_at_rest_is_blocked_by_drift_or_an_unaccepted_manifest(string? rule, bool isAccepted, int members, bool isFinal)
    {
        var progress = Evaluate(
            new()
            {
                Phase = rule is null ? "Converged" : "Blocked",
                Blocked = rule is null ? null : new() { Rule = rule },
                Conditions = [new() { Type = "Accepted", Status = $"{isAccepted}" }],
                Members = members == 0 ? [] : [new() { Name = "orders-0", Healthy = true }],
            }
        );

        Assert.Equal((isFinal, ExitCode.Blocked), (progress.IsFinal, ExitCodes.From(progress.Verdict)));
    }

    /// <summary>Each repository entry is polled separately, even if several entries refer to folders of the same repository.</summary>
    [Theory]
    [InlineData("a", ExitCode.Success), InlineData("b", ExitCode.Progressing), InlineData(null, ExitCode.Progressing)]
    public void Wait_requires_the_commit_in_the_repository_entry_that_defines_the_cluster(string? repository, ExitCode code)
    {
        var status = new OperatorStatusDto
        {
            Repositories =
            [
                new()
                {
                    Name = "a",
                    Url = "https://git.example/x.git",
                    HasRevision = true,
                },
                new()
                {
                    Name = "b",
                    Url = "ssh://git@git.example/x",
                    HasRevision = false,
                },
                new()
                {
                    Name = "c",
                    Url = "https://git.example/other.git",
                    HasRevision = false,
                },
            ],
            Clusters =
            [
                new()
                {
                    Cluster = "etcd/orders",
                    Phase = "Converged",
                    Summary = "3/3 healthy",
                    Repository = repository,
                },
            ],
        };

        Assert.Equal(code, ExitCodes.From(WaitProgress.FromStatus(status, Orders, "abcdef0").Verdict));
    }

    /// <summary>If the repository is unreadable, the latest commit is unknown.</summary>
    [Theory]
    [InlineData(null, ExitCode.Success), InlineData("the server does not answer", ExitCode.Progressing)]
    public void Wait_without_a_revision_requires_a_readable_repository(string? error, ExitCode code)
    {
        var status = new OperatorStatusDto
        {
            Repositories = [new() { Name = "platform", Error = error }, new() { Name = "other", Error = "the server does not answer" }],
            Clusters =
            [
                new()
                {
                    Cluster = "etcd/orders",
                    Phase = "Converged",
                    Summary = "3/3 healthy",
                    Repository = "platform",
                },
            ],
        };

        Assert.Equal(code, ExitCodes.From(WaitProgress.FromStatus(status, Orders, revision: null).Verdict));
    }

    [Theory]
    [InlineData(SyncErrorKind.Rewritten, ExitCode.Progressing), InlineData(SyncErrorKind.Unreachable, ExitCode.Success)]
    public void Applied_commit_does_not_count_while_the_branch_is_rewritten(SyncErrorKind kind, ExitCode code)
    {
        var status = new OperatorStatusDto
        {
            Repositories =
            [
                new()
                {
                    Name = "platform",
                    Revision = "1234567890",
                    HasRevision = true,
                    Error = $"{new SyncError(kind, "why")}",
                    ErrorKind = $"{kind}",
                },
            ],
            Clusters =
            [
                new()
                {
                    Cluster = "etcd/orders",
                    Phase = "Converged",
                    Summary = "3/3 healthy",
                    Repository = "platform",
                },
            ],
        };

        Assert.Equal(code, ExitCodes.From(WaitProgress.FromStatus(status, Orders, "abcdef0").Verdict));
        Assert.Equal((true, false), (WaitProgress.IsPastRevision(status, "abcdef0"), WaitProgress.IsPastRevision(status, "1234567")));
    }

    [Fact]
    public void Skipped_selected_resource_ends_the_wait_as_blocked()
    {
        var status = new OperatorStatusDto
        {
            Repositories = [new() { Name = "platform", HasRevision = true }],
            Clusters =
            [
                new()
                {
                    Cluster = "etcd/orders",
                    Phase = "Converged",
                    Summary = "2/2 ready",
                    LeftOut = ["rules.yaml:1: PrometheusRule a/b is skipped: bad expression"],
                },
            ],
        };

        var progress = WaitProgress.FromStatus(status, Orders, "abcdef0");

        Assert.Equal(status.Clusters[0].LeftOut, progress.SkippedErrors);
        Assert.Equal(
            new WaitProgress(
                IsFinal: true,
                Verdict.Blocked,
                "etcd/orders: 1 selected resource rejected or skipped, 2/2 ready",
                "Correct each listed resource at the location shown"
            ),
            progress with
            {
                SkippedErrors = [],
            }
        );
    }

    /// <summary>A cluster can match Git even if one of its replicas is not serving.</summary>
    [Fact]
    public void Converged_result_includes_the_Degraded_message()
    {
        var status = new OperatorStatusDto
        {
            Repositories = [new() { Name = "platform", HasRevision = true }],
            Clusters =
            [
                new()
                {
                    Cluster = "etcd/orders",
                    Phase = "Converged",
                    Summary = "2/2 ready",
                    Conditions =
                    [
                        new()
                        {
                            Type = "Degraded",
                            Status = "true",
                            Message = "Not serving: main-1",
                        },
                    ],
                },
            ],
        };

        Assert.Equal("etcd/orders: Converged: 2/2 ready; Not serving: main-1", WaitProgress.FromStatus(status, Orders, "abcdef0").Text);
    }

    [Theory]
    [InlineData("etcd/orders", null, null, true)]
    [InlineData("etcd/other", "2026-12-22T20:00:00Z", null, true)]
    [InlineData("etcd/other", "2026-12-22T20:00:00Z", "cannot be reached", false)]
    [InlineData("etcd/other", null, null, false)]
    public void Cluster_is_known_to_be_absent_only_after_every_repository_was_read(
        string known,
        string? polled,
        string? error,
        bool isCertain
    )
    {
        var status = new OperatorStatusDto
        {
            Repositories =
            [
                new() { Name = "platform", Polled = "2026-12-22T20:00:00Z" },
                new()
                {
                    Name = "shop",
                    Polled = polled,
                    Error = error,
                },
            ],
            Clusters = [new() { Cluster = known }],
        };

        Assert.Equal(isCertain, WaitProgress.IsExistenceKnown(status, Orders));
    }

    [Fact]
    public void Cluster_absence_is_uncertain_if_the_operator_reports_no_repositories() =>
        Assert.False(WaitProgress.IsExistenceKnown(new() { Repositories = [], Clusters = [] }, Orders));

    private static WaitProgress Evaluate(ClusterReportDto report)
    {
        report.Cluster = $"{Orders}";
        return WaitProgress.FromStatus(new() { Clusters = [report] }, Orders, revision: null);
    }
}
