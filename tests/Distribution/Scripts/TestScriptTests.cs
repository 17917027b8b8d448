namespace GitOpsOperator.Distribution.Tests.Scripts;

/// <summary>Runs the test scripts in a checkout with two areas. A shell script replaces <c>dotnet</c>.</summary>
[Tier(Tier.Test)]
public sealed class TestScriptTests : IDisposable
{
    private const string Dotnet = """
        echo "seed=$TEST_SEED sample=$TEST_SAMPLE part=$TEST_SHARD $*" >>out/calls
        case "$*" in
          *-list*) printf 'GitOpsOperator.Area.Tests.%s\n' QuickTests SlowTests ;;
          *Typo* | *Second*OnlyInFirst*) echo '   GitOpsOperator.Area.Tests  Total: 0' ;;
          *${CRASHING:-no test}*) exit 134 ;;
          *${CRASHING_ONCE:-no test}*) mkdir out/crashed && exit 134; echo '   GitOpsOperator.Area.Tests  Total: 2' ;;
          *) echo '   GitOpsOperator.Area.Tests  Total: 2, Errors: 0, Failed: 0, Skipped: 0, Not Run: 0, Time: 1.0s' ;;
        esac
        """;

    private const string RunLongTier = "WORKERS=1 scripts/test-queue.sh long";

    private const string RunNightly = "WORKERS=1 scripts/test-queue.sh nightly";

    private readonly ScriptCheckout _checkout = new();

    public TestScriptTests()
    {
        foreach (var area in (string[])["tests/First", "tests/Domains/Second"])
        {
            _checkout.Write($"{area}/{Path.GetFileName(area)}.Tests.csproj", "");
            _checkout.Write($"{area}/SharedTests.cs", "class SharedTests;");
        }

        foreach (var script in (string[])["prerequisites", "binaries", "browser", "kube", "compile-ahead", "lint"])
        {
            _checkout.WriteProgram($"scripts/{script}.sh", "");
        }

        _checkout.WriteProgram("bin/dotnet", Dotnet);
        _checkout.WriteProgram("bin/git", "echo c0ffee");
        _checkout.Write("tests/durations.txt", "First.SlowTests 1000\nSecond.SlowTests 700\nFirst.QuickTests 5\nFirst.DeletedTests 9\n");
    }

    public void Dispose() => _checkout.Dispose();

    [Fact]
    public async Task Selection_without_tests_fails_although_another_selection_passes()
    {
        var output = await _checkout.RunAsync("scripts/test.sh --tier check First/SharedTests.Typo Second", 1);

        Assert.Contains("No test matches \"First/SharedTests.Typo\"", output, StringComparison.Ordinal);
        Assert.EndsWith("2 passed, 1 failed, 0 skipped", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Method_that_exists_in_one_of_two_classes_with_the_same_name_passes()
    {
        var output = await _checkout.RunAsync("scripts/test.sh --tier check SharedTests.OnlyInFirst");

        Assert.EndsWith("2 passed, 0 failed, 0 skipped", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1/1", "Second.QuickTests Second.SlowTests First.SlowTests-1of2 First.SlowTests-2of2 First.QuickTests")]
    [InlineData("1/2", "Second.QuickTests First.SlowTests-2of2")]
    [InlineData("2/2", "Second.SlowTests First.SlowTests-1of2 First.QuickTests")]
    public async Task Queue_starts_unrecorded_and_long_jobs_first_and_balances_the_shards(string shard, string jobs)
    {
        var output = await _checkout.RunAsync($"SHARD={shard} {RunNightly}");

        Assert.Equal(jobs.Split(' '), output.Split('\n').Select(line => line.Split(' ')[0]).Where(word => word.Contains('.')));
    }

    [Fact]
    public async Task Three_consecutive_seeds_run_every_part_of_the_end_to_end_classes_and_always_the_crash_walk()
    {
        _checkout.Write("classes", "EndToEnd.BackupTests\nEndToEnd.SampledCrashTests\nFirst.QuickTests\n");

        var jobs = await _checkout.RunAsync("for seed in 7 8 9; do scripts/test-schedule.sh tests/durations.txt classes 1/1 $seed; done");

        Assert.Equal(
            [
                "1 EndToEnd.BackupTests-1of3",
                "1 EndToEnd.BackupTests-2of3",
                "1 EndToEnd.BackupTests-3of3",
                "3 EndToEnd.SampledCrashTests",
                "3 First.QuickTests",
            ],
            jobs.Split('\n').Order(StringComparer.Ordinal).CountBy(job => job).Select(job => $"{job.Value} {job.Key}")
        );
    }

    [Fact]
    public async Task Nightly_run_includes_the_long_tier_without_sampling()
    {
        await _checkout.RunAsync($"TEST_SEED=5 AREA=Second {RunNightly}");

        Assert.Matches("^seed=5 sample= .* -trait tier=long -trait tier=nightly ", await _checkout.RunAsync("tail -n 1 out/calls"));
    }

    [Theory]
    [InlineData("scripts/test.sh --tier check", true)]
    [InlineData("scripts/test.sh", false)]
    public async Task Only_make_check_runs_the_linters_and_analyzers(string command, bool isChecked)
    {
        _checkout.WriteProgram("scripts/lint.sh", "exit 1");
        foreach (var area in (string[])["EndToEnd", "Operator", "Etcd", "Prometheus", "Forge"])
        {
            _checkout.Write($"tests/{area}/{area}.Tests.csproj", "");
        }

        await _checkout.RunAsync(command, isChecked ? 1 : 0);

        Assert.Contains($"RunAnalyzers={isChecked}", await _checkout.RunAsync("cat out/calls"), StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task Job_that_passes_only_on_its_second_attempt_is_flaky_and_fails_the_run()
    {
        var output = await _checkout.RunAsync($"AREA=Second TEST_SEED=5 CRASHING_ONCE=Slow {RunLongTier}", 1);

        Assert.Contains("FLAKY Second.SlowTests passed only on its second attempt", output, StringComparison.Ordinal);
        Assert.EndsWith("2 passed, 1 failed, 0 skipped", output, StringComparison.Ordinal);
        Assert.Equal("2", await _checkout.RunAsync("grep -c '^seed=5 sample=5 .*SlowTests' out/calls"));
    }

    [Fact]
    public async Task Job_that_fails_twice_is_not_flaky_and_shows_how_to_repeat_it()
    {
        var output = await _checkout.RunAsync($"AREA=Second TEST_SEED=5 CRASHING=Slow {RunLongTier}", 1);

        Assert.DoesNotContain("FLAKY", output, StringComparison.Ordinal);
        Assert.Contains("TEST_SAMPLE=5 TEST_SEED=5 scripts/test.sh --tier long Second/SlowTests\n", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Seed_advances_only_after_the_same_areas_have_passed()
    {
        await _checkout.RunAsync($"AREA=Second TEST_SEED=5 {RunLongTier}");
        var failed = await _checkout.RunAsync($"AREA=Second CRASHING=Slow {RunLongTier}", 1);
        await _checkout.RunAsync($"AREA=First {RunLongTier}");

        var repeated = await _checkout.RunAsync($"AREA=Second {RunLongTier}");

        Assert.All([failed, repeated], output => Assert.Contains("set TEST_SEED=10012.", output, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Resumed_run_keeps_its_seed_and_its_failures()
    {
        await RunAndInterruptAsync();
        var seed = await _checkout.RunAsync("rm out/calls; cat out/test-results/long/seed");

        var output = await _checkout.RunAsync($"AREA=Second {RunLongTier}", 1);

        Assert.Contains("Running 1 of 2", output, StringComparison.Ordinal);
        Assert.EndsWith("2 passed, 1 failed, 0 skipped", output, StringComparison.Ordinal);
        Assert.Equal("1", await _checkout.RunAsync($"grep -c '^seed={seed} sample={seed} .*SlowTests' out/calls"));
    }

    [Theory]
    [InlineData("RESUME=none")]
    [InlineData("mkdir -p .cache/binaries/etcd/3.6.14; echo 0123 >.cache/binaries/etcd/3.6.14/.etcd.sha256;")]
    public async Task Interrupted_run_starts_again_on_request_or_with_other_downloads(string change)
    {
        await RunAndInterruptAsync();

        var output = await _checkout.RunAsync($"{change} AREA=Second {RunLongTier}");

        Assert.Contains("Running 2 of 2", output, StringComparison.Ordinal);
    }

    /// <summary>The first job fails, and the second job is terminated before its result is recorded.</summary>
    private async Task RunAndInterruptAsync()
    {
        _checkout.WriteProgram("bin/timeout", """case "$*" in *Slow*) kill -TERM $PPID ;; *) exit 134 ;; esac""");
        var output = await _checkout.RunAsync($"AREA=Second {RunLongTier}", 1);
        Assert.Contains("The job Second.SlowTests was interrupted", output, StringComparison.Ordinal);
        _checkout.WriteProgram("bin/timeout", """shift 2; exec "$@" """);
    }
}
