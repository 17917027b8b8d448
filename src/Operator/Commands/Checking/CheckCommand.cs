using System.CommandLine;
using System.Runtime.CompilerServices;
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
        var output = new Option<string>("--output", "-o") { Description = "Output format: text, json", DefaultValueFactory = _ => "text" };
        output.AcceptOnlyFromAmong("text", "json");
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
        var color = new ColorOption();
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
            color,
        };
        options.AddTo(command);
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var isJson = parsed.GetRequiredValue(output) == "json";
                var colors = color.Read(parsed);
                var results = new List<CheckResult>();
                await foreach (var result in RunAsync(options, parsed, parsed.GetValue(account), cancellationToken))
                {
                    results.Add(result);
                    if (!isJson)
                    {
                        Console.WriteLine(Text(result, colors));
                    }
                }

                if (isJson)
                {
                    Console.WriteLine(Json(results));
                }

                return results.Exists(result => result.Severity == CheckSeverity.Error) ? ExitCode.Blocked : ExitCode.Success;
            }
        );
        return command;
    }

    /// <summary>Formats a check result as one line. The line starts with the severity, in color.</summary>
    private static string Text(CheckResult result, TerminalColors colors) =>
        colors.Write(
            result.Word,
            result.Severity switch
            {
                CheckSeverity.Ok => TextColor.Green,
                CheckSeverity.Warning => TextColor.Yellow,
                _ => TextColor.Red,
            }
        ) + result.ToString()[result.Word.Length..];

    private static string Json(IEnumerable<CheckResult> results) =>
        ResultJson.Write(
            [],
            (
                "checks",
                new JsonArray([
                    .. results.Select(result => new JsonObject
                    {
                        ["check"] = result.Check,
                        ["severity"] = result.Word,
                        ["message"] = result.Message,
                        ["remediation"] = result.Remediation,
                    }),
                ])
            )
        );

    private static async IAsyncEnumerable<CheckResult> RunAsync(
        ConfigurationOptions options,
        ParseResult parsed,
        string? account,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var (configuration, read) = Read(options, parsed);
        yield return read;
        if (configuration is null)
        {
            yield break;
        }

        using var connection = ApiConnection.Open(
            KubernetesAccess.Configuration(configuration.Kubeconfig, configuration.Context),
            KubernetesAccess.Timeout,
            TimeProvider.System
        );
        var cluster = new ClusterChecks(connection.Client, configuration, account);
        var server = await cluster.CheckServerAsync(cancellationToken);
        yield return server;
        if (server.Severity != CheckSeverity.Error)
        {
            await foreach (var result in cluster.RunAsync(cancellationToken))
            {
                yield return result;
            }
        }

        foreach (var result in ToolCheck.Run(configuration))
        {
            yield return result;
        }

        await foreach (var result in RepositoryChecks.RunAsync(configuration, cancellationToken))
        {
            yield return result;
        }

        if (server.Severity != CheckSeverity.Error)
        {
            yield return await CheckOperatorAsync(configuration, cancellationToken);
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
        using var running = OperatorClient.FromConfiguration(configuration);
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
            return CheckResult.Warning(Check, $"{running.Name} has never run in this Kubernetes cluster", ClusterChecks.InstallHint);
        }
        catch (CommandException e)
        {
            return CheckResult.Error(Check, e.Message, "To view the operator's logs, run gitops-operator logs");
        }
    }
}
