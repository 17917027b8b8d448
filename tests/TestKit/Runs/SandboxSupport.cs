using GitOpsOperator.Sandbox.Launch;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>Skips tests if the host cannot run the sandbox. The sandbox's own check runs once, and the result is cached.</summary>
internal static class SandboxSupport
{
    private static readonly Lazy<Task<string?>> Problem = new(() => NamespaceSupport.ProblemAsync(CancellationToken.None));

    public static async Task SkipUnlessAvailableAsync()
    {
        var problem = await Problem.Value;
        Assert.SkipUnless(problem is null, problem ?? "");
    }
}
