using System.Text.Json;
using System.Text.RegularExpressions;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Demo.Environments;

/// <summary>The rights that deploy/ grants to the operator, for one that runs beside the cluster instead of in a pod: its service account's
/// token.</summary>
internal static partial class OperatorAccess
{
    public const string Namespace = "gitops-operator-system";
    public const string Account = "gitops-operator";

    private static readonly string[] Manifests =
    [
        "namespace.yaml",
        "definitions.yaml",
        "service-account.yaml",
        "rbac.yaml",
        "etcd-tls/rbac.yaml",
        "prometheus/definitions.yaml",
        "prometheus/rbac.yaml",
        "alertmanager/rbac.yaml",
    ];

    /// <summary>Applies what grants the rights, and makes of the administrator's kubeconfig one of the account.</summary>
    /// <param name="kubectl">Runs kubectl as the administrator.</param>
    /// <param name="deploy">The folder of the manifests.</param>
    public static async Task GrantAsync(
        Func<IReadOnlyList<string>, CancellationToken, Task<string>> kubectl,
        string deploy,
        string administrator,
        string target,
        CancellationToken cancellationToken
    )
    {
        await kubectl(
            ["-n", Namespace, "apply", .. Manifests.SelectMany(manifest => new[] { "-f", Path.Combine(deploy, manifest) })],
            cancellationToken
        );

        await WriteKubeconfigAsync(kubectl, Account, administrator, target, cancellationToken);
    }

    /// <summary>Makes of the administrator's kubeconfig one of a service account in <see cref="Namespace"/>.</summary>
    /// <param name="kubectl">Runs kubectl as the administrator.</param>
    public static async Task WriteKubeconfigAsync(
        Func<IReadOnlyList<string>, CancellationToken, Task<string>> kubectl,
        string account,
        string administrator,
        string target,
        CancellationToken cancellationToken
    )
    {
        var token = await kubectl(["-n", Namespace, "create", "token", account, "--duration=24h"], cancellationToken);
        await Kubeconfig.WriteAsync(
            target,
            Token().Replace(await File.ReadAllTextAsync(administrator, cancellationToken), $"token: {token.Trim()}"),
            cancellationToken
        );
    }

    /// <summary>The rules that the operator has not needed so far, one a line.</summary>
    public static async Task<IReadOnlyList<string>> UnusedAsync(SandboxEnvironment environment, CancellationToken cancellationToken) =>
        JsonSerializer.Deserialize<string[]>(
            await environment.KubectlAsync(["get", "--raw", $"/sandbox/unused-rules/{Namespace}/{Account}"], cancellationToken)
        ) ?? [];

    [GeneratedRegex("token: .*")]
    private static partial Regex Token();
}
