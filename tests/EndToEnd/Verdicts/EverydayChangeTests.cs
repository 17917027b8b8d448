using GitOpsOperator.TestKit.Charts;
using GitOpsOperator.TestKit.GitHub;

namespace GitOpsOperator.EndToEnd.Tests.Verdicts;

/// <summary>Guards against false alarms, which teach reviewers to ignore the verdict and stop a bot that merges safe changes.</summary>
public sealed partial class EverydayChangeTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [GitHubFact]
    public async Task Harmless_changes_are_safe_without_a_warning()
    {
        await using var forge = await FakeGitHub.StartAsync();
        await using var registry = await ChartRepositoryServer.StartAsync();
        registry.DefaultStatus = 200;
        registry.DefaultContentType = ChartRepositoryServer.ImageType;
        await using var run = await VerdictRun.StartAsync(forge, new Uri(registry.Origin).Port);
        var changes = EverydayChanges.ListAll();
        Assert.True(changes.Count >= 30, $"The list has only {changes.Count} changes");
        TestContext.Current.TestOutputHelper?.WriteLine($"Comments, plans and logs: {run.Sandbox.Folder}");
        await StartClustersAsync(run);

        List<string> failures = [];
        foreach (var (change, index) in changes.Select((change, index) => (change, index)))
        {
            registry.Requests.Clear();
            var (head, _, plans) = await run.ReviewAsync(EverydayChanges.Namespace, [change.File]);

            // The operator postpones a fault analysis if earlier pull requests have used up its time for this minute.
            var review = await run.WaitForReviewAsync(head, review => !review.Mentions("the fault analysis reached its limit"));
            var title = $"pull-{index + 1}, {change.Name} in {change.File.Name}";
            TestContext.Current.TestOutputHelper?.WriteLine($"{title}: {review.Headline}");
            failures.AddRange(ListAlarms(review, plans[0]).Select(alarm => $"{title}: {alarm}"));
            if (registry.Requests.IsEmpty == (change.Name is "patch upgrade" or "exporter"))
            {
                failures.Add($"{title}: the registry received {registry.Requests.Count} requests");
            }
        }

        failures.AddRange(forge.Faults);
        Assert.True(failures.Count == 0, string.Join('\n', failures));
    }

    private static async Task StartClustersAsync(VerdictRun run)
    {
        await run.PrepareAsync(EverydayChanges.InitialFiles);
        string[] createSecret = ["create", "secret", "generic", "reports", "--from-literal=password=a-password-for-reports"];
        await run.Sandbox.KubectlAsync([.. createSecret, "--namespace", EverydayChanges.Namespace], Token);
        foreach (var file in EverydayChanges.StatusFiles)
        {
            await run.Sandbox.Watchdog.PollAsync(
                $"convergence in {file}",
                token => run.ReadStatusAsync($"{EverydayChanges.Namespace}/{file}", token),
                status => status.Phase == "Converged",
                Token
            );
        }
    }

    private static IEnumerable<string> ListAlarms(PostedReview review, CommandPlan plan)
    {
        string[] verdicts = [review.Headline, $"{plan.Json["verdict"]}"];
        string[] symbols = review.State == "success" && review.Comment.Contains('✅', StringComparison.Ordinal) ? [] : ["no green check"];
        return
        [
            .. verdicts.Where(verdict => !verdict.StartsWith("Safe:", StringComparison.Ordinal)),
            .. symbols,
            .. review.Text.Split('\n').Where(line => Alarm().IsMatch(line) && !ExistingReleaseWarning().IsMatch(line)),
            .. plan.ListEntries("warnings"),
            .. plan.ListEntries("notChecked"),
        ];
    }

    [GeneratedRegex(@"\bwarning|\*\*Findings\*\*|Not checked", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Alarm();

    /// <summary>The sandbox's newest etcd release can have known bugs. A new warning would also appear under "Findings".</summary>
    [GeneratedRegex(@"existing warnings?</summary>|\[(etcd-release|auth)\]")]
    private static partial Regex ExistingReleaseWarning();
}
