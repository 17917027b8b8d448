using GitOpsOperator.Demo;
using GitOpsOperator.Demo.Environments;
using GitOpsOperator.Sandbox.Launch;

namespace GitOpsOperator.Preview.Tests.Installations;

/// <summary>
/// Runs the body of a test inside a new sandbox, by starting the test program there for the same method. The body can then reach pods,
/// serve them, and run commands in its own process, which saves the seconds that each start of the CLI costs.
/// </summary>
internal static class SandboxedTest
{
    private const string FolderVariable = "TEST_SANDBOXED_FOLDER";

    /// <param name="body">Receives a temporary folder, which is kept if the test fails.</param>
    public static Task RunAsync(Func<string, Task> body) =>
        Environment.GetEnvironmentVariable(FolderVariable) is { Length: > 0 } folder ? body(folder) : RepeatInSandboxAsync();

    private static async Task RepeatInSandboxAsync()
    {
        var context = TestContext.Current;
        var problem = await NamespaceSupport.ProblemAsync(context.CancellationToken);
        Assert.False(problem is not null && Environment.GetEnvironmentVariable("TEST_REQUIRE_TOOLS") is { Length: > 0 }, problem);
        Assert.SkipUnless(problem is null, problem ?? "");

        var folder = Directory.CreateTempSubdirectory("alerts-").FullName;
        var options = new EnvironmentOptions(DemoPrograms.Beside, Path.Combine(folder, "environment"), Binaries.Folder, KubeAssets: null);
        await using (var sandbox = await SandboxEnvironment.StartAsync(options, _ => { }, context.CancellationToken))
        {
            var result = await sandbox.RunAsync(CreateCommand(folder), context.CancellationToken);
            var hasPassed = result.ExitCode == 0 && result.Output.Contains("Total: 1,", StringComparison.Ordinal);
            Assert.True(hasPassed, $"{result.Output}{result.Error}\nThe logs are in {folder}");
            context.TestOutputHelper?.WriteLine(result.Output);

            // The runner shows the output of a test only if the test fails.
            Console.WriteLine(result.Output);
        }

        Directory.Delete(folder, recursive: true);
    }

    private static string[] CreateCommand(string folder) =>
        [
            "env",
            "--unset=TEST_SHARD",
            $"{FolderVariable}={folder}",
            // The process runs the same code many times, so optimizing that code saves CPU time.
            "DOTNET_TC_CallCountThreshold=400",
            "dotnet",
            typeof(SandboxedTest).Assembly.Location,
            "-method",
            $"{TestContext.Current.TestClass!.TestClassName}.{TestContext.Current.TestMethod!.MethodName}",
            "-noLogo",
            "-noColor",
            "-noAutoReporters",
        ];
}
