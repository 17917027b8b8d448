using GitOpsOperator.Operator.Configuration.Reading;

namespace GitOpsOperator.Cli.Client;

internal sealed class OperatorConnectionOptions(Command command)
{
    /// <summary>The default namespace of the operator, which matches the manifests in <c>deploy/</c>.</summary>
    public const string Namespace = "gitops-operator-system";

    private const string ServerVariable = "GITOPS_OPERATOR_SERVER";

    private readonly Option<string> _operator = command
        .AddOption<string>(
            "--operator",
            "Operator to connect to, as NAMESPACE/ID or as the NAMESPACE/NAME of its Lease (env: GITOPS_OPERATOR)"
        )
        .WithDefault(() => EnvironmentSetting.Read("GITOPS_OPERATOR") ?? $"{Namespace}/default");

    private readonly Option<string?> _server = command
        .AddOption<string?>(
            "--server",
            $"URL of an operator that does not run in a pod, such as http://127.0.0.1:8080 (env: {ServerVariable})"
        )
        .RequireValidValue(
            url => Uri.TryCreate(url, UriKind.Absolute, out var server) && server.Scheme is "http" or "https",
            url => $"invalid URL '{url}'. Use a URL such as http://127.0.0.1:8080"
        );

    private readonly Option<string?> _kubeconfig = command.AddKubeconfig();
    private readonly Option<string?> _context = command.AddContext();

    public bool IsOperatorSpecified(ParseResult parsed) =>
        parsed.GetResult(_operator) is { Implicit: false }
        || parsed.GetResult(_server) is { Implicit: false }
        || EnvironmentSetting.Read("GITOPS_OPERATOR") is not null
        || EnvironmentSetting.Read(ServerVariable) is not null;

    /// <param name="id">
    /// The ID of an operator in <c>gitops-operator-system</c>. If the ID is null, the value of <c>--operator</c> is used.
    /// </param>
    /// <param name="fallbackKubeconfig">
    /// The kubeconfig from a configuration file. It applies only if no flag or environment variable sets a kubeconfig.
    /// </param>
    /// <param name="timeout">The timeout for each request, or null for the default.</param>
    public OperatorShards CreateOperatorShards(
        ParseResult parsed,
        string? id = null,
        string? fallbackKubeconfig = null,
        TimeSpan? timeout = null
    )
    {
        var operatorName = id is null ? parsed.GetRequiredValue(_operator) : $"{Namespace}/{id}";
        var serverUrl = parsed.GetValue(_server) ?? EnvironmentSetting.Read(ServerVariable);
        var server = serverUrl is null ? null : new Uri(serverUrl);
        var kubeconfigPath = parsed.GetValue(_kubeconfig)
            ?? EnvironmentSetting.Read("GITOPS_OPERATOR_KUBECONFIG")
            ?? fallbackKubeconfig
            ?? "";
        var context = parsed.GetValue(_context);
        var sharedClient = new OperatorClient(operatorName, server, kubeconfigPath, context, TimeProvider.System)
        {
            ResponseTimeout = timeout ?? KubernetesAccess.Timeout,
        };
        return new(sharedClient);
    }
}
