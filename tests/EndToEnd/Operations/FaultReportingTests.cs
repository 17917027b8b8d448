using GitOpsOperator.Reconcile.Status;

namespace GitOpsOperator.EndToEnd.Tests.Operations;

/// <summary>
/// Tests that all of the operator's outputs describe a failure consistently, because an on-call engineer may check only one of them. Each
/// output must report the problem, its start time, the operator's response and any required manual action.
/// </summary>
public sealed class FaultReportingTests
{
    private const string Options = "  options: {quotaBackendBytes: 16Mi}";

    /// <summary>The outputs that show the full details.</summary>
    private static readonly string[] FullOutputs =
    [
        "status CLUSTER",
        "explain",
        "page",
        "kubectl get",
        "kubectl describe",
        "Events",
        "status branch",
    ];

    /// <summary>The outputs that show one line for each cluster.</summary>
    private static readonly string[] Lines = ["status", "page of all", "status branch, all"];

    private static string Version => Binaries.Etcd(Binaries.Newer);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Member_outage_is_reported_consistently_in_every_output()
    {
        await using var run = await EtcdRun.StartAsync(Version, Token, listen: StatusOutputs.Listen, grace: TimeSpan.FromMinutes(10));
        await run.ResizeAsync(3, Token);

        // The kubelet restarts the paused member after a minute. If that happens while the test reads the outputs, the test starts over.
        StatusOutputs seen;
        string restarts;
        do
        {
            await run.UntilAsync("three members", status => status.HealthyVoters == 3, Token);
            restarts = await RestartsAsync(run);
            await run.FaultAsync("stop", "orders-1", Token);
            await run.UntilAsync("the loss", status => status.HealthyVoters == 2, Token);
            await run.FileUntilAsync(EtcdRun.StatusPath, "the reason", yaml => yaml.Contains("reason: MemberLost"), Token);
            seen = await StatusOutputs.LookAsync(run, Token);
        } while (await RestartsAsync(run) != restarts);

        const string Waits = "orders-1 to respond again";
        const string Lost = "orders-1 is lost: does not respond";
        foreach (var location in (string[])["status CLUSTER", "explain", "page"])
        {
            AssertContains(
                seen,
                location,
                "etcd/orders",
                " Progressing ",
                "2/3 healthy, orders-1 is unhealthy",
                $"waiting for {Waits} ",
                Lost
            );
            AssertContains(seen, location, "orders-1 was lost ", "continues automatically");
        }

        AssertContains(seen, "plan", $"waiting for {Waits}", "Remediation: The operator resumes automatically");
        foreach (var location in Lines)
        {
            AssertContains(seen, location, "2/3 healthy, orders-1 is unhealthy", $"waiting for {Waits}");
        }

        AssertContains(
            seen,
            "kubectl get",
            "phase: Progressing",
            "since: \"",
            $"currentStep: waiting for {Waits}",
            "because: does not respond"
        );
        AssertContains(seen, "kubectl describe", "Events:", $"Warning MemberLost", Lost);
        AssertContains(seen, "Events", "Warning MemberLost", Lost);
        AssertContains(
            seen,
            "status branch",
            "phase: Progressing since: ",
            $"currentStep: waiting for {Waits}",
            "lastIncident: member: orders-1"
        );
        AssertContains(seen, "commits", $"{Lost}; 2/3 healthy, orders-1 is unhealthy");
        AssertContains(
            seen,
            "metrics",
            "healthy=\"false\"} 1",
            "phase=\"progressing\"} 1",
            "gitops_operator_cluster_phase_timestamp_seconds{"
        );
        Assert.DoesNotMatch(@"\| (drift|domain|immutable) \|", seen["drift"]);
        Assert.DoesNotContain("[-]", seen["readyz"], StringComparison.Ordinal);
        await run.KeptItsPlansAsync(Token);
    }

    [Fact]
    public async Task Lost_quorum_and_emergency_stop_are_reported_consistently_in_every_output()
    {
        await using var run = await EtcdRun.StartAsync(Version, Token, listen: StatusOutputs.Listen);
        await run.CommitAsync(3, Version, Token, Options);
        await WellAsync(run);

        await run.FaultAsync("stop", "orders-1", Token);
        await run.FaultAsync("stop", "orders-2", Token);
        var seen = await BlockedAsync(
            run,
            "quorum-lost",
            "no quorum, blocked",
            "orders-1, orders-2 have not responded within the grace period",
            "Recover enough members to form a quorum"
        );
        Assert.DoesNotContain("orders-0 is lost", seen["Events"], StringComparison.Ordinal);
        await run.FaultAsync("continue", "orders-1", Token);
        await run.FaultAsync("continue", "orders-2", Token);
        await WellAsync(run);

        string[] shared = ["-n", "gitops-operator-system"];
        await run.KubectlAsync([.. shared, "create", "configmap", "gitops-operator-default"], Token);
        await run.KubectlAsync(
            [.. shared, "annotate", "configmap", "gitops-operator-default", "gitops-operator.dev/stop=storage is being moved"],
            Token
        );
        await run.CommitAsync(5, Version, Token, Options);
        seen = await BlockedAsync(
            run,
            "operator-stopped",
            "3/3 healthy, blocked",
            "the operator is stopped by hand: storage is being moved",
            "kubectl -n gitops-operator-system annotate configmap gitops-operator-default gitops-operator.dev/stop-",
            blocksPlan: false
        );
        AssertContains(seen, "plan", "size 3 -> 5", "add member orders-3 as a learner", "Plan: 2 ");
        AssertContains(seen, "readyz", "active, but not making changes: the operator is stopped by hand: storage is being moved");
        var reverted = await run.CommitAsync(3, Version, Token, Options);
        await run.UntilAsync("the reverted size", status => status.Revision == reverted, Token);
        await run.KubectlAsync([.. shared, "annotate", "configmap", "gitops-operator-default", "gitops-operator.dev/stop-"], Token);
        await WellAsync(run);
        await run.KeptItsPlansAsync(Token);
    }

    [Fact]
    public async Task Lost_node_failed_update_and_full_quota_are_reported_consistently_in_every_output()
    {
        await using var run = await EtcdRun.StartAsync(Version, Token, listen: StatusOutputs.Listen);
        await run.CommitAsync(3, Version, Token, Options);
        await WellAsync(run);

        var node = await run.NodeAsync("orders-1", Token);
        await run.LoseNodeAsync(node, Token);
        await BlockedAsync(
            run,
            "member-without-node",
            "2/3 healthy, blocked",
            $"orders-1 is not running: node {node} has not been ready since ",
            "Recover the node, or allow the pod"
        );
        await run.ReturnNodeAsync(node, Token);
        await WellAsync(run);

        // Keep the version unchanged. Otherwise, the operator would test the new version on a copy of the data, and no member would fail.
        await run.CommitAsync(3, Version, Token, $"{Options[..^1]}, extraFlags: {{cipher-suites: NONE}}}}");
        var seen = await BlockedAsync(
            run,
            "update-failed",
            "2/3 healthy, blocked",
            $"failed to restart with etcd {Version}: etcd exited with code 1 (etcd logged: discovery failed: unexpected TLS cipher suite",
            "Revert or correct the change"
        );

        // The container keeps crashing, but further crashes must not produce new commits or warnings.
        await CrashesAgainAsync(run);
        var later = await StatusOutputs.LookAsync(run, Token);
        Assert.Equal(seen["commits"], later["commits"]);
        Assert.Equal(Warnings(seen), Warnings(later));
        await run.CommitAsync(3, Version, Token, Options);
        await WellAsync(run);

        for (var isFull = false; !isFull; )
        {
            var heard = run.UntilHeardAsync(["blocked by no-space", "disarm the NOSPACE alarm"], Token);
            await run.FillQuotaAsync(Token);
            isFull = (await heard).Contains("blocked by no-space", StringComparison.Ordinal);
        }

        await BlockedAsync(
            run,
            "no-space",
            "3/3 healthy, rejecting writes, blocked",
            "reached the 16Mi quota",
            "increase options.quotaBackendBytes"
        );
        await run.KeptItsPlansAsync(Token);
    }

    [Fact]
    public async Task Forbidden_Kubernetes_write_is_reported_as_a_blocker_without_a_stack_trace()
    {
        await using var run = await EtcdRun.StartAsync(Version, Token, listen: StatusOutputs.Listen);
        var role = JsonNode.Parse(await run.KubectlAsync(["get", "clusterrole", "gitops-operator", "-o", "json"], Token))!.AsObject();
        role["metadata"]!.AsObject().Remove("resourceVersion");
        var less = role.DeepClone();
        less["rules"]!.AsArray().RemoveAll(rule => rule!["resources"]!.AsArray() is [var only] && (string?)only == "services");
        await run.ApplyAsync(less.ToJsonString(), Token);
        await run.CommitAsync(3, Version, Token, Options);

        await BlockedAsync(run, "write-forbidden", "no members yet, blocked", "is forbidden: User ", "grant the permission");

        Assert.DoesNotContain(run.Lines, line => line.Contains("   at ", StringComparison.Ordinal) || line.Contains(" fail: "));

        // The plan predicts the refusal, but not that the permission returns.
        run.Audit.MarkDisturbed();
        await run.ApplyAsync(role.ToJsonString(), Token);
        await WellAsync(run);
        await run.KeptItsPlansAsync(Token);
    }

    /// <summary>Waits until a rule blocks the cluster, and verifies that every output reports the rule.</summary>
    /// <param name="summary">The expected summary of the cluster's health.</param>
    /// <param name="reason">The expected description of the problem and the operator's response.</param>
    /// <param name="remedy">The expected instructions for the user.</param>
    /// <param name="blocksPlan">False if the rule only postpones the steps. <c>plan</c> then lists the steps instead of the rule.</param>
    private static async Task<StatusOutputs> BlockedAsync(
        EtcdRun run,
        string rule,
        string summary,
        string reason,
        string remedy,
        bool blocksPlan = true
    )
    {
        await run.UntilAsync(rule, status => status.Blocked?.Rule == rule, Token);
        var seen = await StatusOutputs.LookAsync(run, Token);
        foreach (var location in FullOutputs)
        {
            AssertContains(seen, location, rule, reason, remedy);
        }

        var phase = rule is "no-space" or "quorum-lost" ? "Unavailable" : "Blocked";
        foreach (var location in Lines)
        {
            AssertContains(seen, location, $" {phase} ", summary, rule, reason);
        }

        if (blocksPlan)
        {
            AssertContains(seen, "plan", $"Waiting [{rule}]: ", reason, remedy, "(since 20", "Plan: waiting.");
        }

        AssertContains(seen, "status CLUSTER", $"{phase} for ", summary, $"{rule} for ");
        AssertContains(seen, "explain", $"{phase} for ", summary, $"{rule} for ");
        Assert.Matches($@"{phase} \d+[ms].* {rule} \d+[ms]", seen["page"]);
        AssertContains(seen, "kubectl get", "phase: Blocked", $"rule: {rule} since: \"20", $"summary: {summary}");
        AssertContains(seen, "kubectl describe", "Events: ", $" Warning {ConditionReason.FromRule(rule)} ");
        AssertContains(seen, "Events", $" Warning {ConditionReason.FromRule(rule)} ");
        AssertContains(seen, "status branch", "phase: Blocked since: 20", $"summary: {summary}");

        // If an outage begins with the blocker, the commit's subject names the outage.
        Assert.Matches($@"status\(etcd/orders\): ({rule}|{phase}): ", seen["commits"]);
        AssertContains(seen, "metrics", $"rule=\"{rule}\"}} 1", "phase=\"blocked\"} 1", "gitops_operator_cluster_phase_timestamp_seconds{");
        Assert.DoesNotMatch(@"\| (drift|domain|immutable) \|", seen["drift"]);
        Assert.DoesNotContain("[-]", seen["readyz"], StringComparison.Ordinal);
        return seen;
    }

    private static Task<StatusFile> WellAsync(EtcdRun run) =>
        run.UntilAsync("three members", status => status is { Phase: "Converged", HealthyVoters: 3, Members.Count: 3 }, Token);

    private static async Task CrashesAgainAsync(EtcdRun run)
    {
        for (var before = await RestartsAsync(run); await RestartsAsync(run) == before; )
        {
            await Task.Delay(TimeSpan.FromMilliseconds(500), Token);
        }
    }

    private static Task<string> RestartsAsync(EtcdRun run) =>
        run.KubectlAsync(
            [
                "get",
                "pods",
                "-l",
                "gitops-operator.dev/cluster=orders",
                "-o",
                "jsonpath={.items[*].status.containerStatuses[0].restartCount}",
            ],
            Token
        );

    private static int Warnings(StatusOutputs seen) => seen["Events"].Split(" Warning ").Length;

    private static void AssertContains(StatusOutputs seen, string location, params string[] words)
    {
        foreach (var some in words)
        {
            Assert.True(seen[location].Contains(some, StringComparison.Ordinal), $"{location} does not say '{some}':\n{seen[location]}");
        }
    }
}
