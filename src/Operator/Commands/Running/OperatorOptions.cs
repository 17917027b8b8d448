using System.CommandLine;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Hosting;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>The flags by which a command finds the operator that runs.</summary>
internal sealed class OperatorOptions
{
    /// <summary>As deploy/ has it.</summary>
    public const string Namespace = "gitops-operator-system";

    private const string ServerVariable = "GITOPS_OPERATOR_SERVER";

    private readonly Option<string?> _kubeconfig = ConfigurationOptions.Kubeconfig();

    private readonly Option<string?> _context = ConfigurationOptions.Context();

    private readonly Option<string> _operator = new("--operator")
    {
        Description = "NAMESPACE/ID of the operator, or NAMESPACE/NAME of its Lease. Also: GITOPS_OPERATOR",
        DefaultValueFactory = _ => EnvironmentSetting.Read("GITOPS_OPERATOR") ?? $"{Namespace}/default",
    };

    private readonly Option<Uri?> _server = new("--server")
    {
        Description = "URL of an operator that does not run in a pod, such as http://127.0.0.1:8080. Also: GITOPS_OPERATOR_SERVER",
        CustomParser = result =>
        {
            if (Uri.TryCreate(result.Tokens[0].Value, UriKind.Absolute, out var server) && server.Scheme is "http" or "https")
            {
                return server;
            }

            result.AddError($"--server: '{result.Tokens[0].Value}' is no address such as http://127.0.0.1:8080");
            return null;
        },
    };

    public void AddTo(Command command)
    {
        AddPlaceTo(command);
        command.Options.Add(_kubeconfig);
        command.Options.Add(_context);
    }

    /// <summary>Adds what says which operator it is, for commands that have the other flags by themselves.</summary>
    public void AddPlaceTo(Command command)
    {
        command.Options.Add(_operator);
        command.Options.Add(_server);
    }

    /// <summary>Whether anybody says which operator is meant.</summary>
    public bool IsNamed(ParseResult parsed) =>
        parsed.GetResult(_operator) is { Implicit: false }
        || parsed.GetResult(_server) is { Implicit: false }
        || EnvironmentSetting.Read("GITOPS_OPERATOR") is not null
        || EnvironmentSetting.Read(ServerVariable) is not null;

    /// <summary>The operator that the flags name, with all of its shards.</summary>
    /// <param name="timeout">How long each answer is waited for. Null for the usual time.</param>
    public OperatorShards FindAll(ParseResult parsed, TimeSpan? timeout = null) => new(Find(parsed, timeout: timeout));

    /// <param name="id">The id in the usual namespace, for where nobody names an operator; null for <c>default</c>.</param>
    /// <param name="kubeconfig">Of a configuration, for where the flags name none.</param>
    /// <param name="timeout">How long each answer is waited for. Null for the usual time.</param>
    public RunningOperator Find(ParseResult parsed, string? id = null, string? kubeconfig = null, TimeSpan? timeout = null) =>
        new(
            id is null ? parsed.GetRequiredValue(_operator) : $"{Namespace}/{id}",
            parsed.GetValue(_server) ?? (EnvironmentSetting.Read(ServerVariable) is { } server ? new Uri(server) : null),
            // By name: commands have these two flags from here or from the options of the configuration.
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
