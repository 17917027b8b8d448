using System.CommandLine;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Preview;
using GitOpsOperator.Sync.Rendering.Inputs;

namespace GitOpsOperator.Operator.Commands;

internal static class PreviewCommand
{
    public static Command Create(ModuleFactory modules)
    {
        var command = new OperatorCommand(
            "preview",
            """
            Replay the changed alerting rules of a Git checkout on stored samples. This command does not need a Kubernetes cluster.

            For each new, changed or removed rule, it shows how often the rule would have fired and which receivers it would have
            reached. It sends no alert and does not modify the checkout. See docs/monitoring/alert-preview.md.
            """,
            OperatorCommand.DescribeExit(ExitCode.Success, "no rule has changed"),
            OperatorCommand.DescribeExit(ExitCode.Changes, "rules have changed"),
            OperatorCommand.DescribeExit(ExitCode.Blocked, "a rule is invalid")
        );
        var path = command.AddArgument<string>("path", "Folder or file with rule manifests or plain rule files");
        var baseRef = command.AddOption<string>("--base", "Branch, tag or commit to compare with").WithDefault(() => "main");
        var readLimits = AddLimits(command);
        var output = command.AddOutput("markdown");
        var render = command.AddOption(new RenderOption());
        var identity = new IdentityOptions(command);
        var readers = Modules.CreateCheckoutReaders();
        readers.Rules.Options.Concat(readers.Routes.Options).ToList().ForEach(command.Options.Add);
        return command.WithAction(RunAsync);

        async Task<Verdict> RunAsync(ParseResult parsed, Terminal terminal, CancellationToken cancellationToken)
        {
            using var ruleReader = readers.Rules;
            using var routeReader = readers.Routes;
            var limits = readLimits(parsed);
            var folder = new LocalFolder(parsed.GetRequiredValue(path), modules(), render.Read(parsed))
            {
                Identity = identity.Read(parsed),
            };
            var (before, after) = folder.ReadVersions(parsed.GetRequiredValue(baseRef));
            var checkout = new CheckoutComparison(before, after, limits.QueryTimeout);
            checkout.Findings.AddRange(after.Manifests.Findings.Where(RenderRules.IsOmission));
            var rules = await ruleReader.ReadAsync(checkout, parsed, cancellationToken);
            var routes = await routeReader.ReadAsync(checkout, parsed, cancellationToken);
            var result = new PreviewResult(checkout, rules, routes);
            if (!result.HasInvalidInput)
            {
                result.Preview = await ReplayAsync(checkout, rules, routes, limits, cancellationToken);
            }

            result.Print(terminal, parsed.GetRequiredValue(output));
            return result.Verdict;
        }
    }

    private static Func<ParseResult, PreviewLimits> AddLimits(Command command)
    {
        var history = command.AddOption<string>("--history", "Length of the period to replay, from 1m to 365d").WithDefault(() => "7d");
        var end = command.AddOption<DateTimeOffset?>(
            "--end",
            "End of the period, such as 2026-03-01T12:00:00Z. Defaults to the current time"
        );
        var maxQueries = command.AddOption<int>("--max-queries", "Maximum number of queries").WithDefault(() => 1000);
        var queryTimeout = command.AddTimeout(TimeSpan.FromMinutes(1), "Time limit for one query", "--query-timeout");
        var timeout = command.AddTimeout(TimeSpan.FromMinutes(10), "Time limit for all queries");
        return parsed =>
        {
            var text = parsed.GetRequiredValue(history);
            if (!Duration.TryParse(text, out var period) || !PreviewLimits.IsValidHistory(period))
            {
                throw new CommandException($"{history.Name}: invalid duration '{text}'. Use 1m to 365d, such as 12h or 14d");
            }

            if (parsed.GetValue(end) < DateTimeOffset.UnixEpoch || parsed.GetValue(end) > TimeProvider.System.GetUtcNow())
            {
                throw new CommandException($"{end.Name}: invalid time. Use a time between 1970 and now");
            }

            return new(parsed.GetValue(maxQueries), parsed.GetValue(queryTimeout), parsed.GetValue(timeout))
            {
                History = period,
                End = parsed.GetValue(end),
                Settings = (maxQueries.Name, timeout.Name),
            };
        };
    }

    private static async Task<AlertPreview> ReplayAsync(
        CheckoutComparison checkout,
        RuleChange rules,
        RouteChange routes,
        PreviewLimits limits,
        CancellationToken cancellationToken
    )
    {
        var progress = Console.IsErrorRedirected ? TextWriter.Null : Console.Error;
        var engine = new PreviewEngine(_ => [routes], limits, TimeProvider.System)
        {
            ReportProgress = (number, count) => progress.Write($"\rReplaying rule {number} of {count}"),
        };

        var preview = await engine.RunAsync([rules], [.. checkout.UncheckedChanges, .. checkout.Notes], cancellationToken);
        await progress.WriteAsync("\r\e[K");
        return preview;
    }
}
