using GitOpsOperator.Sandbox.Node;
using GitOpsOperator.TestKit;

namespace GitOpsOperator.Operator.Tests.Deploy;

/// <summary>Runs <c>scripts/test.sh</c> in a checkout with two areas. A shell script replaces <c>dotnet</c>.</summary>
[Tier(Tier.Test)]
public sealed class TestScriptTests : IDisposable
{
    private const string Dotnet = """
        #!/bin/sh
        case "$*" in
          *Typo* | *Second*OnlyInFirst*) echo '   GitOpsOperator.Area.Tests  Total: 0' ;;
          *) echo '   GitOpsOperator.Area.Tests  Total: 2, Errors: 0, Failed: 0, Skipped: 0, Not Run: 0, Time: 1.0s' ;;
        esac

        """;

    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("gitops-test-script-");

    public void Dispose() => _root.Delete(recursive: true);

    [Fact]
    public async Task Selection_without_tests_fails_although_another_selection_passes()
    {
        var (code, output, _) = await RunAsync("First/SharedTests.Typo", "Second");

        Assert.Equal(1, code);
        Assert.Contains("No test matches \"First/SharedTests.Typo\"", output, StringComparison.Ordinal);
        Assert.EndsWith("2 passed, 1 failed, 0 skipped", output.TrimEnd(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Method_that_exists_in_one_of_two_classes_with_the_same_name_passes()
    {
        var (code, output, _) = await RunAsync("SharedTests.OnlyInFirst");

        Assert.True(code == 0, output);
        Assert.EndsWith("2 passed, 0 failed, 0 skipped", output.TrimEnd(), StringComparison.Ordinal);
    }

    private Task<(int ExitCode, string Output, string Error)> RunAsync(params string[] selections)
    {
        var scripts = _root.CreateSubdirectory("scripts").FullName;
        foreach (var name in (string[])["test.sh", "test-runner.sh", "test-report.awk"])
        {
            File.Copy(Checkout.File("scripts", name), Path.Combine(scripts, name));
        }

        foreach (var area in (string[])["tests/First", "tests/Domains/Second"])
        {
            var folder = _root.CreateSubdirectory(area);
            File.WriteAllText(Path.Combine(folder.FullName, $"{folder.Name}.Tests.csproj"), "");
            File.WriteAllText(Path.Combine(folder.FullName, "SharedTests.cs"), "class SharedTests;");
        }

        var dotnet = new FileInfo(Path.Combine(scripts, "dotnet"));
        File.WriteAllText(dotnet.FullName, Dotnet);
        dotnet.UnixFileMode |= UnixFileMode.UserExecute;
        var path = $"PATH={scripts}:{Environment.GetEnvironmentVariable("PATH")}";
        return HostProgram.TryAsync(
            "env",
            [path, "TEST_PAUSES=", Path.Combine(scripts, "test.sh"), "--tier", "check", .. selections],
            TestContext.Current.CancellationToken
        );
    }
}
