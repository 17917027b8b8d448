using k8s;
using k8s.Models;
using Xunit.Sdk;

namespace GitOpsOperator.EndToEnd.Tests.Verdicts;

/// <summary>Runs the pull requests of one case, and collects every difference from the expected outcomes.</summary>
internal sealed partial class VerdictCheck(VerdictRun run, VerdictCase item)
{
    private readonly KubernetesEvents _events = new(
        async (_, token) => KubernetesJson.Serialize(await run.Client.CoreV1.ListNamespacedEventAsync(item.Name, cancellationToken: token))
    );

    /// <summary>The pods that must keep running, because their change was refused.</summary>
    private List<string> _protectedPods = [];
    private StatusFile _status = new();

    /// <summary>The shape on the main branch, to which a revert returns.</summary>
    private ClusterShape? _mergedShape = item.Initial;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public List<string> Failures { get; } = [];

    private string StatusText =>
        $"{_status.Phase} ({_status.Summary}) {_status.CurrentStep} {_status.Blocked?.Rule} {_status.Blocked?.Reason}";

    public async Task RunAsync()
    {
        try
        {
            if (item.Initial is not null)
            {
                await WaitForConvergenceAsync("the initial cluster");
                await WaitAsync("its Events", _events.ReadAsync, events => events.Any(entry => entry.HasConverged));
            }

            foreach (var pull in item.Pulls)
            {
                await CheckPullAsync(await PrepareAsync(pull));
            }

            if (item.Scenario is "mixed-short" or "volume-short")
            {
                await CheckSuggestedFixAsync();
            }
        }
        catch (Exception error) when (error is TimeoutException or XunitException or DemoFailedException)
        {
            // The watchdog appends the operator's log, which is mostly about other cases.
            Expect(false, $"{error.Message.Split("\n---")[0]} Last status: {StatusText}");
        }

        Log($"{Failures.Count} failures, {StatusText}");
    }

    /// <summary>Call this method as late as possible, because a pod could stop long after the refusal.</summary>
    public async Task CheckProtectedPodsAsync()
    {
        var stopped = _protectedPods.Except(await ListPodsAsync()).ToList();
        Expect(stopped.Count == 0, $"the refused change stopped {string.Join(", ", stopped)}");
    }

    private async Task<ProposedShape> PrepareAsync(ProposedShape pull)
    {
        if (pull.Preparation == Preparation.AddTombstone)
        {
            var status = await WaitForStatusAsync("the cluster's UID", status => status.Uid is not null);
            return pull with { Shape = pull.Shape with { Tombstone = status.Uid } };
        }

        if (pull.Preparation == Preparation.ApproveRejection)
        {
            await run.Sandbox.KubectlAsync(["label", "namespace", item.Name, $"{VerdictCase.RegistryLabel}=true"], Token);
            var (_, review, _) = await run.ReviewAsync(item.Name, ListFiles(pull));
            var approval = OfferedApproval().Match(review.Text);
            Assert.True(review.State != "success" && approval.Success, $"the review offers no approval: {review.Headline}.");
            return pull with { Shape = pull.Shape with { Approval = approval.Groups[1].Value } };
        }

        return pull;
    }

    private async Task CheckPullAsync(ProposedShape pull)
    {
        await CheckProtectedPodsAsync();
        _protectedPods = pull.Passes && pull.Outcome != ExpectedOutcome.Unaffected ? [] : await ListPodsAsync();
        var earlierEvents = await _events.ReadAsync(Token);
        var completes = pull.Outcome is ExpectedOutcome.Converges or ExpectedOutcome.CompletesDespiteBlocker;
        await using var probe = completes && item.Initial is not null ? await ServiceProbe.StartAsync(run, item.Name, item.Initial) : null;
        var merged = await run.ReviewAndMergeAsync(item.Name, ListFiles(pull), PlanCommands.RevisionAndFolder);
        Log(merged.Review.Headline);
        CheckComment(pull, merged.Review);
        CheckCommands(pull, merged);
        if (completes)
        {
            await WaitForCompletionAsync(pull, merged.Head);
            await CheckStepsAsync(merged.Plans[0], earlierEvents);
            await CheckPromisesAsync(pull, merged.Review, probe);
        }
        else if (pull.Outcome == ExpectedOutcome.AtRisk)
        {
            await CheckRiskAsync(pull);
        }
        else if (!pull.Passes)
        {
            await CheckRefusalAsync(pull, merged.Head);
        }

        _mergedShape = pull.Shape;
    }

    private async Task CheckPromisesAsync(ProposedShape pull, PostedReview review, ServiceProbe? probe)
    {
        await CheckServiceAsync("the change", review, probe);
        if (review.Verdict != "Safe")
        {
            return;
        }

        var revert = await MergeRevertAsync(pull);
        await (_mergedShape is null ? WaitForOrphanAsync() : WaitForCompletionAsync(pull with { Shape = _mergedShape }, revert.Head));
        await CheckServiceAsync("the revert", revert.Review, probe);
    }

    private async Task CheckServiceAsync(string change, PostedReview review, ServiceProbe? probe)
    {
        if (probe is null)
        {
            return;
        }

        var service = await probe.FinishPeriodAsync();
        Log($"during {change}: {service}");
        Expect(!service.HasLostKey, $"{change} lost the stored key");
        Expect(review.Verdict != "Safe" || !service.WasInterrupted, $"{change} is \"{review.Headline}\", but clients saw {service}");

        // This also proves that the probe can detect an interruption.
        Expect(review.Verdict != "Outage" || service.WasInterrupted, $"{change} is \"{review.Headline}\", but clients saw {service}");
    }

    /// <summary>Checks that the risk is real, and that a revert is the way out.</summary>
    private async Task CheckRiskAsync(ProposedShape pull)
    {
        run.Sandbox.MayHaveDrift = true;
        if (pull.Restrictions is not null)
        {
            // A restriction has no effect until a pod is lost.
            var pod = (await ListPodsAsync()).Order(StringComparer.Ordinal).Last(name => name.Contains("main-", StringComparison.Ordinal));
            await run.Client.CoreV1.DeleteNamespacedPodAsync(pod.Split(' ')[0], item.Name, cancellationToken: Token);
        }

        await run.Sandbox.Watchdog.UntilAsync("a pod that cannot start", HasStuckPodAsync, Token);
        var isApproved = pull.Preparation == Preparation.ApproveRejection;
        if (isApproved)
        {
            await WaitForStatusAsync("the policy's message", _ =>
                StatusText.Contains(VerdictCase.RegistryMessage, StringComparison.Ordinal)
            );
        }

        var revert = await MergeRevertAsync(pull);
        if (isApproved)
        {
            // The policy also rejects the previous pod.
            await run.Sandbox.KubectlAsync(["label", "namespace", item.Name, $"{VerdictCase.RegistryLabel}-"], Token);
        }

        if (_mergedShape is null)
        {
            await WaitForOrphanAsync();
            return;
        }

        var changesManifest = pull.Shape != _mergedShape;
        var podCount = _mergedShape.Size + (item.Neighbor?.Size ?? 0);
        await WaitForConvergenceAsync("the revert", changesManifest ? revert.Head : null);
        await WaitAsync($"{podCount} pods", _ => ListPodsAsync(), pods => pods.Count == podCount);
    }

    /// <summary>The operator may also notice that a neighbor has taken the quota, and keep the pod from being requested.</summary>
    private async Task<bool> HasStuckPodAsync(CancellationToken cancellationToken)
    {
        var events = await run.Client.CoreV1.ListNamespacedEventAsync(item.Name, cancellationToken: cancellationToken);
        var pods = await run.Client.CoreV1.ListNamespacedPodAsync(item.Name, cancellationToken: cancellationToken);
        var isDenied = events.Items.Any(entry =>
            (entry.Reason == "FailedCreate" || (item.Neighbor is not null && entry.Type == "Warning")) && Denial().IsMatch(entry.Message)
        );
        return isDenied || pods.Items.Any(pod => pod.Status.Conditions?.Any(condition => condition.Reason == "Unschedulable") == true);
    }

    private async Task<ReviewedPull> MergeRevertAsync(ProposedShape pull)
    {
        RepositoryFile[] files = _mergedShape is null
            ? [new(item.GetFileName(pull.Shape), Text: null)]
            : item.ListFiles([_mergedShape, item.Neighbor], pull.Restrictions is null ? null : item.Restrictions);
        var revert = await run.ReviewAndMergeAsync(item.Name, files, PlanCommands.None);
        Log($"revert: {revert.Review.Headline}");
        Expect(revert.Review.State == "success", $"the revert cannot be merged: {revert.Review.Headline}");
        return revert;
    }

    /// <summary>The refusal promises that the change continues once the quota is large enough.</summary>
    private async Task CheckSuggestedFixAsync()
    {
        await CheckProtectedPodsAsync();
        _protectedPods = [];
        var patch = new V1Patch(new { spec = new { hard = item.Pulls[^1].Shape.ComputeUsage() } }, V1Patch.PatchType.MergePatch);
        await run.Client.CoreV1.PatchNamespacedResourceQuotaAsync(patch, VerdictCase.QuotaName, item.Name, cancellationToken: Token);
        await WaitForStatusAsync("the change under the larger quota", status => status.Phase == "Converged");
    }

    private void CheckComment(ProposedShape pull, PostedReview review)
    {
        Expect((review.State == "success") == pull.Passes, $"the check is {review.State}, but the expected outcome is {pull.Outcome}");
        var hasExpectedVerdict = pull.Outcome switch
        {
            ExpectedOutcome.AtRisk => review.Verdict == "At risk",
            ExpectedOutcome.Unaffected => review.Verdict != "At risk"
                && !review.Headline.Contains("Partly checked", StringComparison.Ordinal),
            ExpectedOutcome.CutsOffNeighbor => review.Verdict is "Outage" or "Cannot be undone",
            _ => pull.Verdicts is [] ? review.Verdict != "At risk" : pull.Verdicts.Contains(review.Verdict),
        };
        Expect(
            hasExpectedVerdict,
            $"the verdict is \"{review.Headline}\", but expected {pull.Outcome} {string.Join(" or ", pull.Verdicts)}"
        );

        string[] clusters = pull.Outcome switch
        {
            ExpectedOutcome.AtRisk => [.. ListShapes().Select(shape => shape.GetKey(item.Name))],
            ExpectedOutcome.CutsOffNeighbor => [item.Neighbor!.GetKey(item.Name)],
            _ => [],
        };
        var missing = pull.Causes.Concat(clusters).Where(text => !review.Mentions(text)).ToList();
        Expect(missing.Count == 0, $"the comment does not name {string.Join(", ", missing)}");
        if (pull is { Outcome: ExpectedOutcome.Converges or ExpectedOutcome.CompletesDespiteBlocker, Restrictions: null })
        {
            Expect(!review.Mentions(VerdictCase.QuotaName), "the comment warns of the quota, although the change fits");
        }
    }

    private void CheckCommands(ProposedShape pull, ReviewedPull merged)
    {
        var (revision, folder) = (merged.Plans[0], merged.Plans[1]);
        CheckCommand("plan --revision", revision, merged);
        if (pull.Outcome == ExpectedOutcome.CompletesDespiteBlocker)
        {
            var namesBaseline = folder.ListEntries("notChecked").Exists(check => check.Contains("target branch", StringComparison.Ordinal));
            Expect(namesBaseline, "plan PATH does not name its missing baseline");
        }
        else
        {
            CheckCommand("plan PATH", folder, merged);
        }
    }

    private void CheckCommand(string command, CommandPlan plan, ReviewedPull merged)
    {
        var review = merged.Review;
        var hasSameVerdict = (review.State, plan.ExitCode) is ("success", 0 or 1) or ("pending", 3) or ("failure", 4);

        // If two clusters have the same plan, the comment lists the steps of only the first.
        var listedSteps = plan.Steps.Where(step => item.Neighbor is null || !step.Contains(item.Neighbor.Name, StringComparison.Ordinal));
        var hasSameSteps = plan.Steps.SequenceEqual(merged.Plans[0].Steps) && listedSteps.All(review.Mentions);
        if (!plan.ListEntries("notChecked").Exists(RelevantCheck().IsMatch))
        {
            Expect(hasSameVerdict, $"{command} exits with {plan.ExitCode}, but the check is {review.State}");
            Expect(hasSameSteps, $"{command} has other steps than the comment: [{string.Join("; ", plan.Steps)}]");
        }
    }

    private async Task WaitForCompletionAsync(ProposedShape pull, string head)
    {
        var converges = pull.Outcome == ExpectedOutcome.Converges;
        await WaitForStatusAsync("the end of the change", status =>
            status.Revision == head && (converges ? status.Phase == "Converged" : status.Phase is "Blocked" or "Refused")
        );

        // The usage proves that the pods and volumes have changed, and that an exact quota has no room left.
        var usage = (converges ? pull.Shape : pull.Shape with { Volume = item.Initial!.Volume }).ComputeUsage();
        var mayKeepVolumes = pull.Shape.Size < Math.Max(item.Initial?.Size ?? 0, item.Pulls[^1].Shape.Size);
        await WaitAsync(
            $"the quota usage {string.Join(' ', usage)}",
            token => run.Client.CoreV1.ReadNamespacedResourceQuotaAsync(VerdictCase.QuotaName, item.Name, cancellationToken: token),
            quota =>
                quota.Status.Used.All(used =>
                    used.Value.ToDecimal() == usage.GetValueOrDefault(used.Key) || (mayKeepVolumes && CountsVolumes(used.Key))
                )
        );

        static bool CountsVolumes(string resource) =>
            resource == "requests.storage" || resource.EndsWith("persistentvolumeclaims", StringComparison.Ordinal);
    }

    private async Task CheckStepsAsync(CommandPlan plan, IReadOnlyList<KubernetesEvent> earlierEvents)
    {
        var planned = plan.Steps.ToList();
        var events = await WaitAsync(
            "the Events of the steps",
            async token => (await _events.ReadAsync(token)).Except(earlierEvents).ToList(),
            entries => entries.Count(entry => entry.IsStep) >= planned.Count || entries is [.., { HasConverged: true }]
        );
        var executed = events.Where(entry => entry.IsStep).Select(entry => entry.Message).ToList();
        Expect(planned.SequenceEqual(executed), $"planned [{string.Join("; ", planned)}], but executed [{string.Join("; ", executed)}]");
    }

    private async Task CheckRefusalAsync(ProposedShape pull, string head)
    {
        var waits = pull.Outcome == ExpectedOutcome.Waits;
        await WaitForStatusAsync("the refusal", status => status.Phase switch
            {
                "Blocked" or "Refused" => true,
                "Converged" => status.Revision == head,
                "Progressing" => waits,
                _ => false,
            });
        var isReported =
            pull.Outcome == ExpectedOutcome.Rejected
                ? _status.Blocked?.Rule is "write-refused" or "write-forbidden"
                : _status.Phase != "Converged" && _status.Blocked?.Rule != "worse-than-reviewed";
        Expect(isReported, $"the expected outcome is {pull.Outcome}, but the status is {StatusText}");
    }

    private RepositoryFile[] ListFiles(ProposedShape pull) => item.ListFiles([pull.Shape, pull.Neighbor], pull.Restrictions);

    private ClusterShape[] ListShapes() => item.Neighbor is null ? [item.Pulls[0].Shape] : [item.Neighbor, item.Pulls[0].Shape];

    /// <param name="head">The commit that the status must report, or null for any commit.</param>
    private async Task WaitForConvergenceAsync(string expected, string? head = null)
    {
        foreach (var shape in ListShapes())
        {
            await WaitForStatusAsync(expected, status => status.Phase == "Converged" && (head is null || status.Revision == head), shape);
        }
    }

    private Task<StatusFile> WaitForOrphanAsync() => WaitForStatusAsync("the removal", status => status.Phase == "Orphaned");

    private Task<StatusFile> WaitForStatusAsync(string expected, Func<StatusFile, bool> holds, ClusterShape? shape = null) =>
        WaitAsync(
            expected,
            async token => _status = await run.ReadStatusAsync($"{item.Name}/{(shape ?? item.Pulls[0].Shape).StatusFileName}", token),
            holds
        );

    private Task<T> WaitAsync<T>(string expected, Func<CancellationToken, Task<T>> read, Func<T, bool> holds) =>
        run.Sandbox.Watchdog.PollAsync(expected, read, holds, Token);

    /// <summary>Identifies each server pod by its name and UID. The selector excludes temporary pods.</summary>
    private async Task<List<string>> ListPodsAsync()
    {
        var pods = await run.Client.CoreV1.ListNamespacedPodAsync(
            item.Name,
            labelSelector: "controller-revision-hash",
            cancellationToken: Token
        );
        return [.. pods.Items.Where(pod => pod.DeletionTimestamp() is null).Select(pod => $"{pod.Name()} ({pod.Uid()})")];
    }

    private void Expect(bool holds, string failure)
    {
        if (!holds)
        {
            Failures.Add($"{item.Name}: {failure}");
            Log($"FAILED: {failure}");
        }
    }

    private void Log(string text) => TestContext.Current.TestOutputHelper?.WriteLine($"{item.Name}: {text}");

    [GeneratedRegex("gitops-operator.dev/approve: \"([0-9a-f]+)\"")]
    private static partial Regex OfferedApproval();

    /// <summary>Matches the API server's rejections, except the transient ones of a new namespace.</summary>
    [GeneratedRegex("exceeded quota|maximum cpu|violates PodSecurity|denied request")]
    private static partial Regex Denial();

    /// <summary>Matches the skipped checks that can explain a different verdict.</summary>
    [GeneratedRegex("admission|dry run|quota|LimitRange|StorageClass", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex RelevantCheck();
}
