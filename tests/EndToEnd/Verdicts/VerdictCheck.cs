using System.Net;
using System.Text.RegularExpressions;
using GitOpsOperator.Demo;
using k8s;
using k8s.Models;
using Xunit.Sdk;

namespace GitOpsOperator.EndToEnd.Tests;

/// <summary>Runs the pull requests of one case, and collects every difference from the expected outcomes.</summary>
internal sealed partial class VerdictCheck(VerdictRun run, VerdictCase item)
{
    private readonly KubernetesEvents _events = new(
        async (_, token) => KubernetesJson.Serialize(await run.Client.CoreV1.ListNamespacedEventAsync(item.Name, cancellationToken: token))
    );

    /// <summary>The pods that must keep running, because their change was refused.</summary>
    private List<string> _protectedPods = [];
    private StatusFile _status = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public List<string> Failures { get; } = [];

    private string StatusText => $"{_status.Phase} ({_status.Summary}) {_status.Blocked?.Rule} {_status.Blocked?.Reason}";

    public async Task RunAsync()
    {
        try
        {
            if (item.Initial is not null)
            {
                await WaitForStatusAsync("the initial cluster", status => status.Phase == "Converged");
                await WaitAsync("its Events", _events.ReadAsync, events => events.Any(entry => entry.HasConverged));
            }

            foreach (var pull in item.Pulls)
            {
                await CheckPullAsync(pull);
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

        TestContext.Current.TestOutputHelper?.WriteLine($"{item.Name}: {Failures.Count} failures, {StatusText}");
    }

    /// <summary>Call this method as late as possible, because a pod could stop long after the refusal.</summary>
    public async Task CheckProtectedPodsAsync()
    {
        var stopped = _protectedPods.Except(await ListPodsAsync()).ToList();
        Expect(stopped.Count == 0, $"the refused change stopped {string.Join(", ", stopped)}");
    }

    private async Task CheckPullAsync(ProposedShape pull)
    {
        await CheckProtectedPodsAsync();
        _protectedPods = pull.Passes ? [] : await ListPodsAsync();
        var earlierEvents = await _events.ReadAsync(Token);
        var review = await run.ReviewAndMergeAsync(item, pull);
        CheckComment(pull, review);
        CheckCommand("plan --revision", review.Revision, review);
        if (pull.Outcome == ExpectedOutcome.CompletesDespiteBlocker)
        {
            Expect(
                $"{review.Folder.Cluster?["notChecked"]}".Contains("target branch", StringComparison.Ordinal),
                "plan PATH does not name its missing baseline"
            );
        }
        else
        {
            CheckCommand("plan PATH", review.Folder, review);
        }

        await (pull.Passes ? CheckCompletionAsync(pull, review, earlierEvents) : CheckRefusalAsync(pull, review));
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

    private void CheckComment(ProposedShape pull, MergedReview review)
    {
        var isGreen = review.State == "success";
        Expect(isGreen == pull.Passes, $"the check is {review.State}, but the expected outcome is {pull.Outcome}");
        var missing = pull.Causes.Where(cause => !Mentions(review, cause)).ToList();
        Expect(missing.Count == 0, $"the comment does not name {string.Join(", ", missing)}");
        if (pull is { Passes: true, Quota: null })
        {
            Expect(!Mentions(review, VerdictCase.QuotaName), "the comment warns of the quota, although the change fits");
        }
    }

    private void CheckCommand(string command, CommandPlan plan, MergedReview review)
    {
        var hasSameVerdict = (review.State, plan.ExitCode) is ("success", 0 or 1) or ("pending", 3) or ("failure", 4);
        var hasSameSteps = plan.Steps.SequenceEqual(review.Revision.Steps) && plan.Steps.All(step => Mentions(review, step));
        if (!RelevantCheck().IsMatch($"{plan.Json["notChecked"]} {plan.Cluster?["notChecked"]}"))
        {
            Expect(hasSameVerdict, $"{command} exits with {plan.ExitCode}, but the check is {review.State}");
            Expect(hasSameSteps, $"{command} has other steps than the comment: [{string.Join("; ", plan.Steps)}]");
        }
    }

    private async Task CheckCompletionAsync(ProposedShape pull, MergedReview review, IReadOnlyList<KubernetesEvent> earlierEvents)
    {
        var converges = pull.Outcome == ExpectedOutcome.Converges;
        var usage = (converges ? pull.Shape : pull.Shape with { Volume = item.Initial!.Volume }).ComputeUsage();
        var planned = review.Revision.Steps.ToList();
        await WaitForStatusAsync("the end of the change", HasEnded);

        // The usage proves that the pods and volumes have changed, and that an exact quota has no room left.
        await WaitAsync(
            $"the quota usage {string.Join(' ', usage)}",
            token => run.Client.CoreV1.ReadNamespacedResourceQuotaAsync(VerdictCase.QuotaName, item.Name, cancellationToken: token),
            quota => usage.All(amount => quota.Status.Used[amount.Key].ToDecimal() == amount.Value)
        );
        var events = await WaitAsync(
            "the Events of the steps",
            async token => (await _events.ReadAsync(token)).Except(earlierEvents).ToList(),
            entries => entries.Count(entry => entry.IsStep) >= planned.Count || entries is [.., { HasConverged: true }]
        );
        var executed = events.Where(entry => entry.IsStep).Select(entry => entry.Message).ToList();
        Expect(planned.SequenceEqual(executed), $"planned [{string.Join("; ", planned)}], but executed [{string.Join("; ", executed)}]");

        bool HasEnded(StatusFile status) =>
            status.Revision == review.Head && (converges ? status.Phase == "Converged" : status.Phase is "Blocked" or "Refused");
    }

    private async Task CheckRefusalAsync(ProposedShape pull, MergedReview review)
    {
        var waits = pull.Outcome == ExpectedOutcome.Waits;
        await WaitForStatusAsync(
            "the refusal",
            status =>
                status.Phase switch
                {
                    "Blocked" or "Refused" => true,
                    "Converged" => status.Revision == review.Head,
                    "Progressing" => waits,
                    _ => false,
                }
        );
        var isReported =
            pull.Outcome == ExpectedOutcome.Rejected
                ? _status.Blocked?.Rule is "write-refused" or "write-forbidden"
                : _status.Phase != "Converged" && _status.Blocked?.Rule != "worse-than-reviewed";
        Expect(isReported, $"the expected outcome is {pull.Outcome}, but the status is {StatusText}");
    }

    /// <summary>Reads the bare repository, because concurrent fetches into the shared clone would conflict.</summary>
    private Task<StatusFile> WaitForStatusAsync(string expected, Func<StatusFile, bool> holds) =>
        WaitAsync(
            expected,
            async token =>
            {
                var file = $"{GitContext.StatusBranch}:status/{item.Name}/{item.Pulls[0].Shape.StatusFileName}";
                var result = await ProgramRun.RunAsync(["git", "show", file], run.Sandbox.Environment.Repository, token);
                return _status = result.ExitCode == 0 ? StatusFile.Parse(result.Output) : new() { Summary = result.Error };
            },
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
            TestContext.Current.TestOutputHelper?.WriteLine(Failures[^1]);
        }
    }

    private static bool Mentions(MergedReview review, string text) =>
        Markup().Replace(WebUtility.HtmlDecode(review.Comment), "").Contains(Markup().Replace(text, ""), StringComparison.Ordinal);

    [GeneratedRegex(@"[\\`\p{Cf}]")]
    private static partial Regex Markup();

    /// <summary>Matches the skipped checks that can explain a different verdict.</summary>
    [GeneratedRegex("admission|dry run|quota|LimitRange|StorageClass", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex RelevantCheck();
}
