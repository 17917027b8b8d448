using GitOpsOperator.Demo.Environments;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>
/// Runs the operator's CLI from outside the cluster, as a user or a CI job does. The commands have a kubeconfig, but no access to the
/// cluster's DNS, its pod network or the operator's configuration.
/// </summary>
/// <param name="folder">The folder for generated kubeconfig and configuration files.</param>
internal sealed class OutsideCommands(SandboxEnvironment environment, string folder)
{
    /// <summary>Creates the service account that deploy/plan defines, and returns the path of its kubeconfig.</summary>
    /// <param name="manifests">The names of the files in deploy/plan to apply.</param>
    public async Task<string> PlanAccountAsync(CancellationToken cancellationToken, params string[] manifests)
    {
        foreach (var manifest in manifests)
        {
            await environment.KubectlAsync(["apply", "-f", Checkout.File("deploy", "plan", manifest)], cancellationToken);
        }

        return await KubeconfigAsync("gitops-operator-plan", cancellationToken);
    }

    /// <summary>The path of the cluster administrator's kubeconfig.</summary>
    public string Administrator => environment.Kubeconfig;

    /// <summary>Returns the path of a kubeconfig for the operator's service account, which has no permission to forward ports.</summary>
    public Task<string> OperatorAccountAsync(CancellationToken cancellationToken) =>
        KubeconfigAsync(OperatorAccess.Account, cancellationToken);

    public Task<ProgramRun.Result> RunAsync(string kubeconfig, IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        RealApiServer.SkipPortForwarding(environment);
        return ProgramRun.RunAsync([SandboxRun.OperatorProgram, .. arguments, "--kubeconfig", kubeconfig], null, cancellationToken);
    }

    /// <summary>
    /// Calls <see cref="RunAsync"/> with a configuration file like that of a CI job. The file contains the repository's external URL.
    /// </summary>
    /// <param name="settings">Additional lines for the configuration file, as YAML.</param>
    public async Task<ProgramRun.Result> RunOnRepositoryAsync(
        string kubeconfig,
        IReadOnlyList<string> arguments,
        CancellationToken cancellationToken,
        string settings = ""
    )
    {
        var configuration = Path.Combine(folder, "job.yaml");
        await File.WriteAllTextAsync(
            configuration,
            $"""
            repositories:
              - name: clusters
                url: {environment.Git}
                formerUrls: [{environment.GitInside}]
                path: clusters
            {settings}
            """,
            cancellationToken
        );
        return await RunAsync(kubeconfig, [.. arguments, "--config", configuration], cancellationToken);
    }

    private async Task<string> KubeconfigAsync(string account, CancellationToken cancellationToken)
    {
        var file = Path.Combine(folder, $"kubeconfig-{account}");
        await OperatorAccess.WriteKubeconfigAsync(environment.KubectlAsync, account, environment.Kubeconfig, file, cancellationToken);
        return file;
    }
}
