using System.CommandLine;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Hosting;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>Defines the flags that a command uses to locate the running operator.</summary>
internal sealed class OperatorOptions
{
    /// <summary>The default namespace of the operator, which matches the manifests in <c>deploy/</c>.</summary>
    public const string Namespace = "gitops-operator-system";

    private const string ServerVariable = "GITOPS_OPERATOR_SERVER";

    private readonly Option<string?> _kubeconfig = ConfigurationOptions.Kubeconfig();

    private readonly Option<string?> _context = ConfigurationOptions.Context();

    private readonly Option<string> _operator = new("--operator")
    {
        Description = "Operator to connect to, as NAMESPACE/ID or as the NAMESPACE/NAME of its Lease (env: GITOPS_OPERATOR)",
        DefaultValueFactory = _ => EnvironmentSetting.Read("GITOPS_OPERATOR") ?? $"{Namespace}/default",
    };

    private readonly Option<Uri?> _server = new("--server")
    {
        Description = "URL of an operator that does not run in a pod, such as http://127.0.0.1:8080 (env: GITOPS_OPERATOR_SERVER)",
        CustomParser = result =>
        {
            if (Uri.TryCreate(result.Tokens[0].Value, UriKind.Absolute, out var server) && server.Scheme is "http" or "https")
            {
                return server;
            }

            result.AddError($"--server: invalid URL '{result.Tokens[0].Value}'. Use a URL such as http://127.0.0.1:8080");
            return null;
        },
    };

    public void AddTo(Command command)
    {
        AddIdentityFlagsTo(command);
        command.Options.Add(_kubeconfig);
        command.Options.Add(_context);
    }

    /// <summary>
    /// Adds only the flags that identify the operator. Use this for commands that already have the kubeconfig and context flags.
    /// </summary>
    public void AddIdentityFlagsTo(Command command)
    {
        command.Options.Add(_operator);
        command.Options.Add(_server);
    }

    /// <summary>Returns whether a flag or an environment variable explicitly identifies the operator.</summary>
    public bool IsNamed(ParseResult parsed) =>
        parsed.GetResult(_operator) is { Implicit: false }
        || parsed.GetResult(_server) is { Implicit: false }
        || EnvironmentSetting.Read("GITOPS_OPERATOR") is not null
        || EnvironmentSetting.Read(ServerVariable) is not null;

    /// <summary>Returns a client for all shards of the operator that the flags identify.</summary>
    /// <param name="timeout">The timeout for each request, or null for the default.</param>
    public OperatorShards FindAll(ParseResult parsed, TimeSpan? timeout = null) => new(Find(parsed, timeout: timeout));

    /// <param name="id">
    /// The ID of an operator in <c>gitops-operator-system</c>. If the ID is null, the value of <c>--operator</c> is used.
    /// </param>
    /// <param name="kubeconfig">
    /// The kubeconfig from a configuration file. It applies only if no flag or environment variable sets a kubeconfig.
    /// </param>
    /// <param name="timeout">The timeout for each request, or null for the default.</param>
    public OperatorClient Find(ParseResult parsed, string? id = null, string? kubeconfig = null, TimeSpan? timeout = null) =>
        new(
            id is null ? parsed.GetRequiredValue(_operator) : $"{Namespace}/{id}",
            parsed.GetValue(_server) ?? (EnvironmentSetting.Read(ServerVariable) is { } server ? new Uri(server) : null),
            // Look up these two flags by name, because either this class or ConfigurationOptions may have added them.
            parsed.GetValue<string?>(_kubeconfig.Name)
                ?? EnvironmentSetting.Read("GITOPS_OPERATOR_KUBECONFIG")
                ?? kubeconfig
                ?? "",
            parsed.GetValue<string?>(_context.Name),
            TimeProvider.System
        )
        {
            AnswerTimeout = timeout ?? KubernetesAccess.Timeout,
        };
}
