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
            Description = "Name of the new cluster, as KIND/NAME or KIND/NAMESPACE/NAME, such as etcd/orders",
        };
        var command = new OperatorCommand(
            "init",
            """
            Print starter manifests, with comments, for a new cluster. The output is ready to commit to Git.
            """,
            OperatorCommand.Exit(ExitCode.Success, "the manifests were printed")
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
        var kind = new Argument<string>("kind") { Description = $"Kind of cluster, such as {templates[0].Domain}" };
        var command = new OperatorCommand(
            "schema",
            """
            Print the JSON Schema for a kind of cluster. Editors use the schema to complete fields and highlight errors.

            To use the schema with the YAML language server, add this comment as the first line of the manifest:
            `# yaml-language-server: $schema=FILE`
            """,
            OperatorCommand.Exit(ExitCode.Success, "the schema was printed")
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
                        $"No schema is available for {named}, because these manifests use another operator's format. Download the schema "
                            + "from that operator's project, or check the manifests with gitops-operator validate"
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
            $"Unknown kind '{domain}'. Supported kinds: {string.Join(", ", templates.Select(one => one.Domain))}"
        );

    [GeneratedRegex("(?<=^  )namespace: .*$", RegexOptions.Multiline)]
    private static partial Regex Namespace();
}
