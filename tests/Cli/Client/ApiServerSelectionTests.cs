using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Cli.Tests.Client;

/// <summary>Commands select the API server in the same way as kubectl, and print its address.</summary>
[Tier(Tier.Test)]
public sealed class ApiServerSelectionTests
{
    private static string Program => Path.Combine(AppContext.BaseDirectory, "gitops-operator");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>A CI runner can be a pod in one cluster and use a kubeconfig for another cluster.</summary>
    [Fact]
    [Tier(Tier.Long)]
    public async Task KUBECONFIG_takes_precedence_over_the_service_account_in_a_pod()
    {
        await using var production = await OperatorWorld.StartAsync();
        await using var runner = await ApiServer.StartAsync(new(), Token);
        var own = new Uri(runner.ClientConfiguration().Host);
        var account = Directory.CreateDirectory(Path.Combine(production.Folder, "account")).FullName;
        production.Write("account/token", GetKubeconfigValue(runner, "token"));
        production.Write("account/namespace", "default");
        await File.WriteAllBytesAsync(
            $"{account}/ca.crt",
            Convert.FromBase64String(GetKubeconfigValue(runner, "certificate-authority-data")),
            Token
        );
        var bwrap = Binaries.RequireBubblewrap();
        string[] pod =
        [
            .. (string[])["--unshare-user", "--dev-bind", "/", "/", "--tmpfs", "/run"],
            .. (string[])["--ro-bind", account, "/run/secrets/kubernetes.io/serviceaccount", "env", $"HOME={production.Folder}"],
            .. (string[])[$"KUBERNETES_SERVICE_HOST={own.Host}", $"KUBERNETES_SERVICE_PORT={own.Port}"],
        ];
        var (failed, reason) = await Programs.RunAsync(bwrap, [.. pod, "true"], "", Token);
        Assert.SkipWhen(failed != 0, $"this machine starts no program in a namespace of its own: {reason}");

        var (_, without) = await Programs.RunAsync(bwrap, [.. pod, "KUBECONFIG=", Program, "check"], "", Token);
        var (_, with) = await Programs.RunAsync(bwrap, [.. pod, $"KUBECONFIG={production.Kubeconfig}", Program, "check"], "", Token);

        Assert.Contains($"api-server: {own} runs Kubernetes", without, StringComparison.Ordinal);
        Assert.Contains($"api-server: {GetAddress(production)} runs Kubernetes", with, StringComparison.Ordinal);
    }

    /// <summary>CI pipelines set a variable to an empty string if it has no value.</summary>
    [Fact]
    [Tier(Tier.Long)]
    public async Task KUBECONFIG_files_are_merged_and_empty_variables_are_ignored()
    {
        await using var world = await OperatorWorld.StartAsync();
        var access = world.Api.KubeconfigYaml;
        var contexts = world.Write(
            "contexts",
            $"contexts: [{{name: chosen, context: {{cluster: {GetKubeconfigValue(world.Api, "cluster")}, "
                + $"user: {GetKubeconfigValue(world.Api, "user")}}}}}]\n"
        );
        string[] variables =
        [
            $"KUBECONFIG={contexts}:{world.Folder}/missing:{world.Write("access", access)}",
            "GITOPS_OPERATOR_CONFIG=",
            "GITOPS_OPERATOR_KUBECONFIG=",
        ];

        var (code, text) = await Programs.RunAsync(
            "env",
            [.. variables, Program, "plan", world.Repository, "--context", "chosen"],
            "",
            Token
        );

        Assert.True(code == 1, text);
        Assert.Contains($"Kubernetes API: {GetAddress(world)}\n", text, StringComparison.Ordinal);
    }

    private static Uri GetAddress(OperatorWorld world) => new(world.Api.ClientConfiguration().Host);

    private static string GetKubeconfigValue(ApiServer server, string key) =>
        Regex.Match(server.KubeconfigYaml, $@"\b{key}: ([\w+/=.-]+)").Groups[1].Value;
}
