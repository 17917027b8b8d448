using System.CommandLine;
using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Operator.Commands.Coloring;
using GitOpsOperator.Operator.Commands.Running;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Hosting;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Reviews;
using k8s;

namespace GitOpsOperator.Operator.Commands.Checking;

/// <summary>Implements <c>check</c>, which verifies the operator's prerequisites.</summary>
internal static class CheckCommand
{
    public static Command Create(ModuleFactory modules)
    {
        var options = new ConfigurationOptions(modules);
        var output = new OutputOption();
        var account = new Option<string?>("--service-account")
        {
            Description =
                "Service account whose permissions to check, as NAMESPACE/NAME, such as gitops-operator-system/gitops-operator. "
                + "Defaults to the current user",
        };
        account.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<string?>() is { } named && named.Split('/') is not [{ Length: > 0 }, { Length: > 0 }])
            {
                result.AddError($"--service-account: invalid value '{named}'. Use NAMESPACE/NAME");
            }
        });
        var command = new OperatorCommand(
            "check",
            """
            Check the operator's prerequisites, before or after installation. This command makes no changes.

            The checks cover the API server, the permissions of the operator and of team service accounts, namespaces,
            CRDs, connectivity to members, promtool, amtool, repositories, Git providers and the running operator. Each
            check prints one line, with a suggested fix if it fails. Repository checks require a configuration file.
            """,
            OperatorCommand.Exit(ExitCode.Success, "no errors were found"),
            OperatorCommand.Exit(ExitCode.Blocked, "a prerequisite is missing")
        )
        {
            output,
            account,
        };
        ColorOption.AddTo(command);
        options.AddTo(command);
        command.SetAction(
            async (parsed, terminal, cancellationToken) =>
            {
                var results = new List<CheckResult>();
                await RunAsync(options, parsed, parsed.GetValue(account), Add, cancellationToken);
                if (output.IsJson(parsed))
                {
                    terminal.PrintJson(ResultJson.Write([], ("checks", new JsonArray([.. results.Select(result => result.ToJson())]))));
                }

                return ExitCodes.From(results.Select(result => result.Severity == CheckSeverity.Error ? Verdict.Blocked : Verdict.Done));

                // Print each result immediately, because some checks are slow.
                void Add(CheckResult result)
                {
                    results.Add(result);
                    terminal.Print(output.IsJson(parsed) ? null : result.ToText(terminal.Colors));
                }
            }
        );
        return command;
    }

    private static async Task RunAsync(
        ConfigurationOptions options,
        ParseResult parsed,
        string? account,
        Action<CheckResult> report,
        CancellationToken cancellationToken
    )
    {
        var (configuration, read) = Read(options, parsed);
        report(read);
        if (configuration is null)
        {
            return;
        }

        using var connection = ApiConnection.Open(
            KubernetesAccess.Configuration(configuration.Kubeconfig, configuration.Context),
            KubernetesAccess.Timeout,
            TimeProvider.System
        );
        var cluster = new ClusterChecks(connection.Client, configuration, account);
        var server = await cluster.CheckServerAsync(cancellationToken);
        report(server);
        if (server.Severity != CheckSeverity.Error)
        {
            await cluster.RunAsync(report, cancellationToken);
        }

        ToolCheck.Run(configuration).ToList().ForEach(report);
        await RepositoryChecks.RunAsync(configuration, report, cancellationToken);
        if (server.Severity != CheckSeverity.Error)
        {
            report(await CheckOperatorAsync(configuration, cancellationToken));
        }
    }

    private static (OperatorConfiguration?, CheckResult) Read(ConfigurationOptions options, ParseResult parsed)
    {
        const string Check = "configuration";
        try
        {
            var configuration = options.ReadIfThere(parsed, isOutside: !KubernetesClientConfiguration.IsInCluster());
            return (
                configuration,
                configuration.File is { } file
                    ? CheckResult.Ok(Check, $"{file} is valid")
                    : CheckResult.Warning(
                        Check,
                        $"{options.PathIn(parsed)} does not exist",
                        "To check repositories, specify a configuration file with --config"
                    )
            );
        }
        catch (ConfigurationException e)
        {
            return (null, CheckResult.Error(Check, string.Join("; ", e.Errors), "Correct the configuration. Other checks were skipped"));
        }
    }

    private static async Task<CheckResult> CheckOperatorAsync(OperatorConfiguration configuration, CancellationToken cancellationToken)
    {
        const string Check = "operator";
        using var running = new OperatorShards(OperatorClient.FromConfiguration(configuration));
        try
        {
            var status = await running.ReadAsync(cancellationToken);
            var clusters = ReviewMessages.Count((status.Clusters ?? []).Count, "cluster");
            return status.Operator?.Stopped is { } stopped
                ? CheckResult.Warning(Check, stopped, "To resume the operator, run gitops-operator resume")
                : CheckResult.Ok(Check, $"version {status.Operator?.Version} is running and reports {clusters}");
        }
        catch (NoOperatorException)
        {
            return CheckResult.Warning(Check, $"{running.Named.Name} has never run in this Kubernetes cluster", ClusterChecks.InstallHint);
        }
        catch (CommandException e)
        {
            return CheckResult.Error(Check, e.Message, "To view the operator's logs, run gitops-operator logs");
        }
    }
}
