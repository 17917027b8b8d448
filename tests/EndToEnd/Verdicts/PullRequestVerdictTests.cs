using GitOpsOperator.TestKit.GitHub;
using Xunit.Sdk;

namespace GitOpsOperator.EndToEnd.Tests.Verdicts;

/// <summary>
/// Compares the verdict on a pull request with the result of its merge, under the quotas and the admission of a real kube-apiserver. A
/// passing change must converge with the planned steps, and a refused change must not stop a pod. A safe change must also serve clients
/// throughout, keep their data, and be reverted without an approval.
/// </summary>
public sealed class PullRequestVerdictTests
{
    /// <summary>The servers of a finished case keep running, so a new sandbox limits the load.</summary>
    private const int CasesPerSandbox = 7;

    /// <summary>The seeded cases need about an hour of CPU time. Each part has its own time limit, and can run in another job.</summary>
    private const int PartCount = 12;

    private static readonly string[] QuickCases =
    [
        "etcd-memory-short",
        "valkey-memory-exact",
        "prometheus-scale-short",
        "agent-new-with-namespace",
        "alertmanager-label-denied",
    ];

    public static TheoryData<int> Parts => [.. Enumerable.Range(0, PartCount)];

    /// <summary>CI runs this test for each pull request. It would add a fifth to the time of <c>make test</c>.</summary>
    [GitHubFact]
    public Task One_change_of_each_kind_ends_as_its_verdict_predicts() =>
        CheckAsync(new VerdictCases(TestSeed.Choose()).ListAll().FindAll(item => QuickCases.Contains(item.Name)));

    [GitHubTheory]
    [MemberData(nameof(Parts))]
    public Task Seeded_changes_end_as_their_verdicts_predict(int part)
    {
        var cases = SelectCases();
        Assert.NotEmpty(cases);
        List<VerdictCase> share = [.. cases.Where((_, index) => index / CasesPerSandbox % PartCount == part)];
        Assert.SkipWhen(share.Count == 0, "the earlier parts contain all selected cases");
        return CheckAsync(share);
    }

    /// <summary><c>TEST_CASES</c> replaces the sample with all cases whose names match that regular expression.</summary>
    private static List<VerdictCase> SelectCases()
    {
        var cases = new VerdictCases(TestSeed.Choose());
        if (Environment.GetEnvironmentVariable("TEST_CASES") is { Length: > 0 } pattern)
        {
            return cases.ListAll().FindAll(item => Regex.IsMatch(item.Name, pattern));
        }

        var sample = cases.Sample(cases.ListAll().ExceptBy(QuickCases, item => item.Name));
        Assert.True(sample.Count >= 40, $"The sample has only {sample.Count} cases");
        return sample;
    }

    private static async Task CheckAsync(List<VerdictCase> cases)
    {
        Assert.NotEmpty(cases);
        List<string> failures = [];
        foreach (var batch in cases.Chunk(CasesPerSandbox))
        {
            TestContext.Current.CancellationToken.ThrowIfCancellationRequested();
            try
            {
                await CheckBatchAsync(batch, failures);
            }
            catch (Exception error) when (error is not SkipException)
            {
                failures.Add($"{error}");
            }
        }

        Assert.True(failures.Count == 0, string.Join('\n', failures));
    }

    private static async Task CheckBatchAsync(VerdictCase[] cases, List<string> failures)
    {
        await using var forge = await FakeGitHub.StartAsync();
        await using var run = await VerdictRun.StartAsync(forge);
        TestContext.Current.TestOutputHelper?.WriteLine($"Comments, plans and logs: {run.Sandbox.Folder}");
        await run.PrepareAsync(cases);
        var checks = cases.Select(item => new VerdictCheck(run, item)).ToList();
        await Task.WhenAll(checks.Select(check => check.RunAsync()));
        await Task.WhenAll(checks.Select(check => check.CheckProtectedPodsAsync()));
        failures.AddRange([.. checks.SelectMany(check => check.Failures), .. forge.Faults]);
    }
}
