using System.Text;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Cli.Offline;

internal static partial class InitCommand
{
    public static Command Create(ModuleFactory modules)
    {
        var command = new OperatorCommand(
            "init",
            """
            Print starter manifests, with comments, for a new cluster. You can commit or apply the output.
            """,
            OperatorCommand.DescribeExit(ExitCode.Success, "the manifests were printed")
        );
        var cluster = command.AddArgument<string>(
            "cluster",
            "Name of the new cluster, as KIND/NAME or KIND/NAMESPACE/NAME, such as etcd/orders"
        );
        var @namespace = command.AddNamespaceOption();
        return command.WithPrintAction(parsed =>
        {
            var key = ClusterSelection.Parse(parsed.GetRequiredValue(cluster), parsed.GetValue(@namespace)).Cluster!.Value;
            var template = GetTemplate(ListTemplates(modules), key.Domain);
            var exampleNamePattern = $@"\b{Regex.Escape(template.Name)}\b";
            var yaml = Regex.Replace(template.Text(), exampleNamePattern, _ => key.Name);
            yaml = NamespaceLineRegex().Replace(yaml, $"namespace: {key.Namespace}");
            ThrowIfManifestsInvalid(yaml, modules());
            return yaml;
        });
    }

    public static Command CreateSchemaCommand(ModuleFactory modules)
    {
        var command = new OperatorCommand(
            "schema",
            """
            Print the JSON Schema for a kind of cluster. Editors use the schema to complete fields and highlight errors.

            To use the schema with the YAML language server, add this comment as the first line of the manifest:
            `# yaml-language-server: $schema=FILE`
            """,
            OperatorCommand.DescribeExit(ExitCode.Success, "the schema was printed")
        );
        var templates = ListTemplates(modules);
        var kind = command.AddArgument<string>("kind", $"Kind of cluster, such as {templates[0].Domain}");
        return command.WithPrintAction(parsed =>
        {
            var kindName = parsed.GetRequiredValue(kind);
            return GetTemplate(templates, kindName).Schema?.Invoke()
                ?? throw new CommandException(
                    $"No schema is available for {kindName}, because these manifests use another operator's format. Download the schema "
                        + "from that operator's project, or check the manifests with gitops-operator validate"
                );
        });
    }

    /// <exception cref="CommandException">The cluster's name or namespace is invalid.</exception>
    private static void ThrowIfManifestsInvalid(string yaml, ImmutableArray<IDomainModule> modules)
    {
        var file = new SourceFile("document.yaml", "", Encoding.UTF8.GetBytes(yaml));
        var findings = new ManifestReader([.. modules.SelectMany(module => module.Kinds)]).Read([file]).Findings;
        if (findings.FirstOrDefault(finding => finding.Severity == FindingSeverity.Error) is { } error)
        {
            throw new CommandException($"{error.Field}: {error.Message}");
        }
    }

    private static ImmutableArray<ManifestTemplate> ListTemplates(ModuleFactory modules) =>
        [.. modules().Select(module => module.Template).OfType<ManifestTemplate>()];

    private static ManifestTemplate GetTemplate(ImmutableArray<ManifestTemplate> templates, string domain) =>
        templates.FirstOrDefault(template => template.Domain == domain)
        ?? throw new CommandException(
            $"Unknown kind '{domain}'. Supported kinds: {string.Join(", ", templates.Select(template => template.Domain))}"
        );

    [GeneratedRegex("(?<=^  )namespace: .*$", RegexOptions.Multiline)]
    private static partial Regex NamespaceLineRegex();
}
