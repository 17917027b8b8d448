using GitOpsOperator.Demo.Environments;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>Creates the initial repository of a run, which contains an empty folder for manifests.</summary>
internal static class EmptyRepository
{
    /// <param name="folder">The folder of the run. The clone is created in a subfolder.</param>
    public static Task<DesiredStateClone> CloneAsync(SandboxEnvironment environment, string folder, CancellationToken cancellationToken)
    {
        var example = Path.Combine(folder, "example");
        Directory.CreateDirectory(Path.Combine(example, "clusters"));
        return DesiredStateClone.CreateAsync(
            Path.Combine(folder, "clone"),
            environment.Git,
            environment.Repository,
            example,
            "gitops-status/default",
            cancellationToken
        );
    }
}
