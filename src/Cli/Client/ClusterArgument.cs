using GitOpsOperator.Operator.Configuration.Reading;

namespace GitOpsOperator.Cli.Client;

/// <summary>
/// The argument that selects a cluster, such as <c>etcd/orders</c>, <c>etcd/shop/orders</c> or <c>etcd/orders -n shop</c>.
/// </summary>
/// <param name="defaultHelp">The help text that describes the default. Null makes the argument required.</param>
internal sealed class ClusterArgument(Command command, string? defaultHelp = null)
{
    /// <summary>The name of the argument. Shell completion suggests cluster names for any argument with this name.</summary>
    public const string Name = "cluster";

    public const string Syntax = "Cluster name as KIND/NAME or KIND/NAMESPACE/NAME, such as etcd/orders";

    private readonly Argument<string?> _cluster = command.AddArgument<string?>(
        Name,
        defaultHelp is null ? Syntax : $"{Syntax}. {defaultHelp}",
        isOptional: defaultHelp is not null
    );

    private readonly Option<string?> _namespace = command.AddNamespaceOption();

    /// <exception cref="CommandException">The argument is not a valid cluster name.</exception>
    public ClusterSelection Read(ParseResult parsed) => Parse(parsed, parsed.GetValue(_cluster), _namespace);

    public static ClusterSelection Parse(ParseResult parsed, string? name, Option<string?> @namespace) =>
        ClusterSelection.Parse(name, FindNamespace(parsed, name, @namespace));

    /// <summary>Returns the value of <c>--namespace</c>. For <c>KIND/NAME</c>, the default is the kubeconfig context's namespace.</summary>
    public static string? FindNamespace(ParseResult parsed, string? name, Option<string?> @namespace) =>
        parsed.GetValue(@namespace) ?? (name?.Split('/') is [_, _] ? FindContextNamespace(parsed) : null);

    public static string? FindContextNamespace(ParseResult parsed) =>
        KubernetesAccess.FindContextNamespace(
            parsed.GetValue<string?>("--kubeconfig") ?? EnvironmentSetting.Read("GITOPS_OPERATOR_KUBECONFIG") ?? "",
            parsed.GetValue<string?>("--context")
        );
}
