using GitOpsOperator.Demo;
using GitOpsOperator.Demo.Environments;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>
/// Runs commands of the operator's program as a person or a CI job does: with a kubeconfig, where neither names nor addresses of the
/// cluster's network are known, and without the operator's configuration.
/// </summary>
/// <param name="folder">For its files.</param>
internal sealed class OutsideCommands(SandboxEnvironment environment, string folder)
{
    /// <summary>Makes the account that deploy/plan grants rights to, and gives a kubeconfig of it.</summary>
    /// <param name="manifests">Of deploy/plan.</param>
    public async Task<string> PlanAccountAsync(CancellationToken cancellationToken, params string[] manifests)
    {
        foreach (var manifest in manifests)
        {
            await environment.KubectlAsync(["apply", "-f", Checkout.File("deploy", "plan", manifest)], cancellationToken);
        }

        return await KubeconfigAsync("gitops-operator-plan", cancellationToken);
    }

    /// <summary>A kubeconfig of somebody who may do anything.</summary>
    public string Administrator => environment.Kubeconfig;

    /// <summary>A kubeconfig of the operator's own account, which may not forward ports.</summary>
    public Task<string> OperatorAccountAsync(CancellationToken cancellationToken) =>
        KubeconfigAsync(OperatorAccess.Account, cancellationToken);

    public Task<ProgramRun.Result> RunAsync(string kubeconfig, IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        RealApiServer.SkipPortForwarding(environment);
        return ProgramRun.RunAsync(
            [Path.Combine(AppContext.BaseDirectory, "gitops-operator"), .. arguments, "--kubeconfig", kubeconfig],
            null,
            cancellationToken
        );
    }

    /// <summary>As <see cref="RunAsync"/>, with a configuration as CI jobs write it: where the repository is, from there.</summary>
    /// <param name="settings">Further lines of it, as YAML.</param>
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
