using System.Collections.Immutable;
using System.CommandLine;
using System.Text;
using System.Text.RegularExpressions;
using GitOpsOperator.Operator.Commands.Running;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands;

/// <summary>Implements <c>init</c> and <c>schema</c>, which print a starter manifest and its JSON Schema.</summary>
internal static partial class InitCommand
{
    public static Command Create(ModuleFactory modules)
    {
        var templates = Templates(modules);
        var cluster = new Argument<string>("cluster")
        {
            Description = "The new cluster: KIND/NAME such as etcd/orders, or KIND/NAMESPACE/NAME",
        };
        var command = new OperatorCommand(
            "init",
            $"""
            Print documents of a new cluster, with comments, ready to be committed:

              gitops-operator init {templates[0].Domain}/{templates[0].Name} > clusters/{templates[0].Name}.yaml
            """,
            OperatorCommand.Exit(ExitCode.Success, "printed")
        )
        {
            cluster,
        };
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var key = ClusterSelection.Parse(parsed.GetRequiredValue(cluster), @namespace: null).Cluster!.Value;
                var template = Find(templates, key.Domain);
                var text = Regex.Replace(
                    template.Text(),
                    $@"\b{Regex.Escape(template.Name)}\b",
                    key.Name.Replace("$", "$$", StringComparison.Ordinal)
                );
                text = Namespace().Replace(text, $"namespace: {key.Namespace}");
                ThrowIfRefused(text, modules());
                await parsed.InvocationConfiguration.Output.WriteAsync(text.AsMemory(), cancellationToken);
                return ExitCode.Success;
            }
        );
        return command;
    }

    public static Command CreateSchema(ModuleFactory modules)
    {
        var templates = Templates(modules);
        var kind = new Argument<string>("kind") { Description = $"Kind of clusters: {templates[0].Domain}" };
        var command = new OperatorCommand(
            "schema",
            """
            Print the JSON Schema of a kind, which lets editors complete fields and mark mistakes. For the YAML language server,
            name the schema file in the document's first line: # yaml-language-server: $schema=FILE
            """,
            OperatorCommand.Exit(ExitCode.Success, "printed")
        )
        {
            kind,
        };
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var named = parsed.GetRequiredValue(kind);
                var schema =
                    Find(templates, named).Schema?.Invoke()
                    ?? throw new CommandException(
                        $"Documents of {named} are another operator's, whose project publishes their schemas; validate reads them, too"
                    );
                await parsed.InvocationConfiguration.Output.WriteAsync(schema.AsMemory(), cancellationToken);
                return ExitCode.Success;
            }
        );
        return command;
    }

    /// <exception cref="CommandException">The cluster's name or namespace is invalid.</exception>
    private static void ThrowIfRefused(string text, ImmutableArray<IDomainModule> modules)
    {
        var file = new SourceFile("document.yaml", "", Encoding.UTF8.GetBytes(text));
        var findings = new DocumentReader([.. modules.SelectMany(module => module.Kinds)]).Read([file]).Findings;
        if (findings.FirstOrDefault(finding => finding.Severity == FindingSeverity.Error) is { } refusal)
        {
            throw new CommandException($"{refusal.Field}: {refusal.Message}");
        }
    }

    private static ImmutableArray<DocumentTemplate> Templates(ModuleFactory modules) =>
        [.. modules().Select(module => module.Template).OfType<DocumentTemplate>()];

    private static DocumentTemplate Find(ImmutableArray<DocumentTemplate> templates, string domain) =>
        templates.FirstOrDefault(template => template.Domain == domain)
        ?? throw new CommandException(
            $"There is no '{domain}' to begin with; there is {string.Join(", ", templates.Select(one => one.Domain))}"
        );

    [GeneratedRegex("(?<=^  )namespace: .*$", RegexOptions.Multiline)]
    private static partial Regex Namespace();
}
