using System.Collections.Immutable;
using System.CommandLine;
using GitOpsOperator.Operator.Commands.Coloring;
using GitOpsOperator.Operator.Commands.Running;
using GitOpsOperator.Operator.Configuration;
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
        var output = new Option<string>("--output", "-o") { Description = "Output format: text, json", DefaultValueFactory = _ => "text" };
        output.AcceptOnlyFromAmong("text", "json");
        var render = new RenderOption();
        var color = new ColorOption();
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
            color,
        };
        options.AddTo(command);
        foreach (var option in explained.SelectMany(module => module.Explainer?.Options ?? []))
        {
            command.Options.Add(option);
        }

        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var named = parsed.GetRequiredValue(cluster);
                var isJson = parsed.GetRequiredValue(output) == "json";
                if (parsed.GetValue(path) is { } documents)
                {
                    return await ExplainDocumentsAsync(
                        explained,
                        named,
                        new(documents, explained, render.Read(parsed)),
                        isJson,
                        parsed,
                        cancellationToken
                    );
                }

                if (ClusterSelection.Parse(named, @namespace: null).Cluster is not { } key)
                {
                    throw new CommandException($"Invalid cluster name '{named}'. Use KIND/NAME, such as etcd/orders");
                }

                var findings = new List<Finding>();
                var operators = await options.FindAsync(parsed, [key], cancellationToken);
                using var running = operators[0].Operator;
                var text =
                    await QueryAsync(
                        running,
                        key,
                        options.HasFile(parsed),
                        isJson ? TerminalColors.Disabled : color.Read(parsed),
                        cancellationToken
                    ) ?? await ExplainAsync(await options.ReadAsync(parsed, running, cancellationToken), key, findings, cancellationToken);
                if (text is not null)
                {
                    Console.WriteLine(Written(named, text, findings, isJson));
                    return ExitCode.Success;
                }

                await Console.Error.WriteLineAsync(
                    $"Cannot find a manifest for {named} in the configured repositories. Use a name such as etcd/orders"
                );
                return ExitCode.Error;
            }
        );
        return command;
    }

    private static string Written(string cluster, string explanation, IEnumerable<Finding> findings, bool isJson) =>
        isJson ? ResultJson.Write(findings, ("cluster", cluster), ("explanation", explanation.TrimEnd('\n'))) : explanation.TrimEnd('\n');

    private static async Task<ExitCode> ExplainDocumentsAsync(
        ImmutableArray<IDomainModule> modules,
        string named,
        LocalFolder folder,
        bool isJson,
        ParseResult parsed,
        CancellationToken cancellationToken
    )
    {
        var path = folder.Path;
        var state = folder.Read().Interpret(new(modules.SelectMany(module => module.Kinds)));
        foreach (var finding in state.Findings)
        {
            await Console.Error.WriteLineAsync(finding.ToString());
        }

        if (state.Documents.FirstOrDefault(document => IsNamed(document.Key, named)) is not { } found)
        {
            var there = string.Join(", ", state.Documents.Select(document => document.Key));
            var hint = there.Length == 0 ? "The path contains no cluster manifests" : $"Available clusters: {there}";
            await Console.Error.WriteLineAsync($"Cannot find {named} in {path}. {hint}");
            return ExitCode.Error;
        }

        if (modules.First(module => module.Kinds.Any(kind => kind.Domain == found.Key.Domain)).Explainer is not { } explainer)
        {
            await Console.Error.WriteLineAsync(
                $"Cannot explain {named} offline, because this kind of cluster must be inspected live. Omit the path, or run "
                    + $"gitops-operator validate {path} to check the manifest"
            );
            return ExitCode.Error;
        }

        var explanation = await explainer.ExplainAsync(found, parsed, cancellationToken);
        Console.WriteLine(Written(named, explanation.Text, state.Findings, isJson));
        return explanation.IsUsable ? ExitCode.Success : ExitCode.Blocked;
    }

    /// <summary>
    /// Queries the running operator for an explanation of the cluster's state. If the operator has no explanation and <c>canLook</c> is
    /// true, returns null. The command then observes the cluster directly.
    /// </summary>
    /// <param name="canLook">True if a configuration file specifies where to find the manifests.</param>
    private static async Task<string?> QueryAsync(
        OperatorShards running,
        ClusterKey cluster,
        bool canLook,
        TerminalColors colors,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var one = await running.FindAsync(cluster, cancellationToken);
            var status = await one.ReadAsync(cancellationToken);
            if (status.Clusters?.Find(written => written.Read()?.Cluster == cluster) is { } report)
            {
                var explanation = await one.ExplainAsync(cluster, cancellationToken);
                var details = StatusText.Format(status, report, colors, showWarnings: true);
                return $"{details}\n{WithoutFindings($"{explanation}", report.Findings ?? [])}";
            }

            // The operator does not know the cluster, so Select throws an error that lists the known clusters.
            return canLook ? null : new ClusterSelection(cluster, null).Select(status).Single().Cluster;
        }
        catch (CommandException unanswered) when (canLook)
        {
            await Console.Error.WriteLineAsync($"{unanswered.Message}. Inspecting the cluster directly instead");
            return null;
        }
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

    private static async Task<string?> ExplainAsync(
        OperatorConfiguration configuration,
        ClusterKey cluster,
        List<Finding> all,
        CancellationToken cancellationToken
    )
    {
        using var loggers = OperatorLogging.ForReading();
        await using var look = await LiveClusterSession.BeginAsync(configuration, loggers, cancellationToken);
        var (documents, findings) = await look.ReadRepositoriesAsync(cancellationToken);
        all.AddRange(findings);
        foreach (var finding in findings)
        {
            await Console.Error.WriteLineAsync(finding.ToString());
        }

        return documents.FirstOrDefault(found => found.Cluster == cluster) is var (document, source)
            ? await look.Domains[cluster.Domain].ExplainAsync(document, source, cancellationToken)
            : null;
    }

    private static bool IsNamed(ClusterKey key, string named) =>
        named == $"{key.Domain}/{key.Name}" || named == $"{key.Domain}/{key.Namespace}/{key.Name}";
}
