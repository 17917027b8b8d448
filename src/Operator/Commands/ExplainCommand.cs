using System.Collections.Immutable;
using System.CommandLine;
using GitOpsOperator.Operator.Commands.Coloring;
using GitOpsOperator.Operator.Commands.Running;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands;

/// <summary>Implements <c>explain</c>, which shows why a cluster is in its current state.</summary>
internal static class ExplainCommand
{
    public static Command Create(ModuleFactory modules)
    {
        var options = new PlanningOptions(modules);
        var cluster = new Argument<string>("cluster") { Description = ClusterArgument.Syntax };
        var path = new Argument<string?>("path")
        {
            Description = "Folder or file with the manifests to explain offline",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var output = new OutputOption();
        var render = new RenderOption();
        var explained = modules();
        var command = new OperatorCommand(
            "explain",
            """
            Show a cluster's observed state, the result of each safety check, and the next step. If the cluster is
            waiting, the output shows why and how to unblock the cluster. This command makes no changes.

            The command queries the running operator. If the operator does not respond and a configuration file
            specifies the repository, the command prints a notice and inspects the cluster directly. A direct
            inspection has no history, so the command assumes that the cluster has been stable.

            If you specify PATH, the command explains the manifests in that path instead. This requires neither a
            Kubernetes cluster nor a configuration file, but it works only for some kinds of cluster.
            """,
            OperatorCommand.Exit(ExitCode.Success, "the explanation was printed"),
            OperatorCommand.Exit(ExitCode.Blocked, "the manifests do not produce a valid configuration")
        )
        {
            cluster,
            path,
            output,
            render,
        };
        ColorOption.AddTo(command);
        options.AddTo(command);
        foreach (var option in explained.SelectMany(module => module.Explainer?.Options ?? []))
        {
            command.Options.Add(option);
        }

        command.SetAction(
            async (parsed, terminal, cancellationToken) =>
            {
                var named = parsed.GetRequiredValue(cluster);
                var colors = output.IsJson(parsed) ? TerminalColors.Disabled : terminal.Colors;
                var findings = new List<Finding>();
                string text;
                var isUsable = true;
                try
                {
                    if (parsed.GetValue(path) is { } folder)
                    {
                        var local = new LocalFolder(folder, explained, render.Read(parsed));
                        (text, isUsable) = await ExplainManifestAsync(explained, named, local, findings, parsed, cancellationToken);
                    }
                    else
                    {
                        text = await ExplainClusterAsync(options, named, findings, colors, parsed, cancellationToken);
                    }
                }
                finally
                {
                    // An invalid manifest may be the reason why the cluster was not found.
                    terminal.Warn(findings.Select(finding => finding.ToString()));
                }

                if (output.IsJson(parsed))
                {
                    terminal.PrintJson(ResultJson.Write(findings, ("cluster", named), ("explanation", text.TrimEnd('\n'))));
                }
                else
                {
                    terminal.PrintText(text);
                }

                return ExitCodes.From(isUsable ? Verdict.Done : Verdict.Blocked);
            }
        );
        return command;
    }

    private static async Task<(string Text, bool IsUsable)> ExplainManifestAsync(
        ImmutableArray<IDomainModule> modules,
        string named,
        LocalFolder folder,
        List<Finding> findings,
        ParseResult parsed,
        CancellationToken cancellationToken
    )
    {
        var state = folder.Read().Interpret(new(modules.SelectMany(module => module.Kinds)));
        findings.AddRange(state.Findings);
        if (state.Documents.FirstOrDefault(document => IsNamed(document.Key, named)) is not { } found)
        {
            var there = string.Join(", ", state.Documents.Select(document => document.Key));
            var hint = there.Length == 0 ? "The path contains no cluster manifests" : $"Available clusters: {there}";
            throw new CommandException($"Cannot find {named} in {folder.Path}. {hint}");
        }

        var explainer =
            modules.First(module => module.Kinds.Any(kind => kind.Domain == found.Key.Domain)).Explainer
            ?? throw new CommandException(
                $"Cannot explain {named} offline, because this kind of cluster must be inspected live. Omit the path, or run "
                    + $"gitops-operator validate {folder.Path} to check the manifest"
            );
        var explanation = await explainer.ExplainAsync(found, parsed, cancellationToken);
        return (explanation.Text, explanation.IsUsable);
    }

    /// <summary>
    /// Queries the running operator for an explanation of the cluster's state. If the operator has no explanation and a configuration file
    /// specifies where to find the manifests, observes the cluster directly.
    /// </summary>
    private static async Task<string> ExplainClusterAsync(
        PlanningOptions options,
        string named,
        List<Finding> findings,
        TerminalColors colors,
        ParseResult parsed,
        CancellationToken cancellationToken
    )
    {
        var selection = ClusterSelection.Parse(named, @namespace: null);
        var cluster = selection.Cluster!.Value;
        var terminal = new Terminal(parsed.InvocationConfiguration);
        using var running = (await options.FindAsync(parsed, [cluster], cancellationToken))[0].Operator;
        try
        {
            var shard = await running.FindAsync(cluster, cancellationToken);
            var status = await shard.ReadAsync(cancellationToken);
            var report = selection.Select(status).Single();
            var explanation = WithoutFindings($"{await shard.ExplainAsync(cluster, cancellationToken)}", report.Findings ?? []);
            return $"{StatusText.Format(status, report, colors, showWarnings: true)}\n{explanation}";
        }
        catch (CommandException unanswered) when (options.HasFile(parsed))
        {
            terminal.Warn($"{unanswered.Message}. Inspecting the cluster directly instead");
        }

        var configuration = await options.ReadAsync(parsed, running, cancellationToken);
        await using var session = await LiveClusterSession.BeginAsync(configuration, terminal, cancellationToken);
        var read = await session.ReadRepositoriesAsync(cancellationToken);
        findings.AddRange(read.Findings);
        return read.Documents.FirstOrDefault(found => found.Cluster == cluster) is var (document, source)
            ? await session.Domains[cluster.Domain].ExplainAsync(document, source, cancellationToken)
            : throw new CommandException(
                $"Cannot find a manifest for {named} in the configured repositories. Use a name such as etcd/orders"
            );
    }

    /// <summary>
    /// Removes duplicate warnings from an explanation. A warning is a duplicate if it appears in the cluster status, which is printed above
    /// the explanation.
    /// </summary>
    internal static string WithoutFindings(string explanation, IEnumerable<string> findings)
    {
        var shown = findings.Select(finding => $"! {finding}".TrimEnd('.')).ToHashSet();
        return string.Join('\n', explanation.Split('\n').Where(line => !shown.Contains(line.TrimStart().TrimEnd('.'))));
    }

    private static bool IsNamed(ClusterKey key, string named) =>
        named == $"{key.Domain}/{key.Name}" || named == $"{key.Domain}/{key.Namespace}/{key.Name}";
}
