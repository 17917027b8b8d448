namespace GitOpsOperator.EndToEnd.Tests.Installation;

/// <summary>
/// Runs a shell script in a temporary folder that contains <c>deploy</c>, <c>examples</c> and the built programs in <c>out</c>. Background
/// jobs are terminated when the script exits.
/// </summary>
internal static class SandboxShell
{
    /// <summary>Runs a script, and fails the test if the exit code is not 0.</summary>
    /// <returns>The script's standard output.</returns>
    public static async Task<string> RunAsync(string script, CancellationToken cancellationToken)
    {
        await SandboxSupport.SkipUnlessAvailableAsync();
        var folder = Directory.CreateTempSubdirectory("shell-");
        try
        {
            var programs = Path.GetDirectoryName(DemoPrograms.Beside.Operator);
            var fullScript = $"""
                set -eu
                cp -r '{Checkout.Deploy}' deploy
                ln -s '{Checkout.File("examples")}' examples
                ln -s '{programs}' out
                export PATH="$PWD/out:{Path.Combine(Binaries.Folder, "tools")}:$PATH" GITOPS_SANDBOX_BINARIES='{Binaries.Folder}'
                export GIT_AUTHOR_NAME=Ana GIT_AUTHOR_EMAIL=ana@example.com GIT_COMMITTER_NAME=Ana GIT_COMMITTER_EMAIL=ana@example.com
                trap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT
                {script}
                """;
            var run = await ProgramRun.RunAsync(["bash", "-c", fullScript], folder.FullName, cancellationToken);
            TestContext.Current.TestOutputHelper?.WriteLine($"{run.Output}\n{run.Error}");
            Assert.True(run.ExitCode == 0, $"It ended with {run.ExitCode}: {run.Error}");
            return run.Output;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
