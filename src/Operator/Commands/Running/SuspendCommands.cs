using System.CommandLine;
using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Operator.Hosting;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>
/// Implements <c>suspend</c> and <c>resume</c>, which set and remove the annotation that stops the operator from changing any cluster.
/// </summary>
internal static class SuspendCommands
{
    /// <summary>
    /// How long to wait for the operator to acknowledge the request. The operator watches the ConfigMap and normally sees the annotation in
    /// less than a second.
    /// </summary>
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(10);

    public static Command Suspend()
    {
        var reason = new Option<string>("--reason")
        {
            Description = "Reason for the suspension, shown in the operator's status",
            DefaultValueFactory = _ => "",
        };
        return Create(
            "suspend",
            """
            Stop the running operator from making changes until you run the resume command. The operator finishes the
            current step and continues to observe, plan and report. The request applies to all shards, and you can run
            this command even if the operator is unresponsive.

            To suspend a single cluster, edit its manifest instead. See docs/git/drift.md#suspend-one-cluster.
            """,
            reason,
            parsed => parsed.GetRequiredValue(reason)
        );
    }

    public static Command Resume() =>
        Create("resume", "Let the operator make changes again after it was suspended or stopped manually.", null, _ => null);

    /// <param name="value">Returns the value of the annotation, or null to remove the annotation.</param>
    private static OperatorCommand Create(string name, string description, Option? option, Func<ParseResult, string?> value)
    {
        var options = new OperatorOptions();
        var command = new OperatorCommand(
            name,
            description,
            OperatorCommand.Exit(ExitCode.Success, "the operator acknowledged the request"),
            OperatorCommand.Exit(ExitCode.Progressing, "the operator has not acknowledged the request yet")
        );
        if (option is not null)
        {
            command.Options.Add(option);
        }

        options.AddTo(command);
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                using var running = options.FindAll(parsed);
                return await SetAsync(running, value(parsed), cancellationToken);
            }
        );
        return command;
    }

    /// <summary>
    /// Sets or removes the stop annotation for every shard. A failure for one shard does not affect the remaining shards.
    /// </summary>
    private static async Task<ExitCode> SetAsync(OperatorShards running, string? reason, CancellationToken cancellationToken)
    {
        var all = await running.FindAllAsync(cancellationToken);
        await ApiServerProbe.PrintApiAddressAsync(all[0].Client);
        var asking = all.Select(one => QueryAsync(one, cancellationToken)).ToList();

        // The resume command reports whether the operator was suspended, so it must read the status first. The suspend command must not
        // wait for an unresponsive shard.
        if (reason is null)
        {
            await Task.WhenAll(asking);
        }

        var refusals = await SetCommonAsync(running, reason, cancellationToken);
        (ExitCode Code, string Text)[] answers =
        [
            .. refusals,
            .. await Task.WhenAll(all.Zip(asking, (one, asked) => SetAsync(one, asked, reason, cancellationToken))),
        ];
        foreach (var (code, text) in answers.Distinct())
        {
            await (code == ExitCode.Success ? Console.Out : Console.Error).WriteLineAsync(text);
        }

        return ExitRule.Worst(answers.Select(answer => answer.Code));
    }

    /// <summary>
    /// Updates the stop annotation on the ConfigMap that all shards watch. The annotation also applies to shards that are added later.
    /// Returns an empty array on success, or the error on failure.
    /// </summary>
    private static async Task<(ExitCode Code, string Text)[]> SetCommonAsync(
        OperatorShards running,
        string? reason,
        CancellationToken cancellationToken
    )
    {
        try
        {
            if (await running.FindCommonConfigMapAsync(cancellationToken) is { } common)
            {
                await common.AnnotateAsync(StopSwitch.Annotation, reason, cancellationToken);
            }

            return [];
        }
        catch (CommandException refused)
        {
            return [(ExitCode.Error, refused.Message)];
        }
    }

    private static async Task<(ExitCode Code, string Text)> SetAsync(
        OperatorClient running,
        Task<(OperatorStatusDto? Status, string? Unanswered)> asking,
        string? reason,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var (before, unanswered) = await asking;
            var map = running.ConfigMapOf(before);
            await map.AnnotateAsync(StopSwitch.Annotation, reason, cancellationToken);
            var expected = reason is null ? null : StopSwitch.Shown(reason);
            unanswered ??= await WaitAsync(running, expected, cancellationToken);
            if (unanswered is not null)
            {
                var said = reason is null ? "resume" : "suspend";
                return (ExitCode.Progressing, $"The {said} request was saved in ConfigMap {map}. {unanswered}");
            }

            if (expected is not null)
            {
                return (ExitCode.Success, $"All changes are suspended: {MarkdownText.Printable(expected)}");
            }

            return (ExitCode.Success, before?.Operator?.Stopped is null ? "The operator was not suspended" : "The operator has resumed");
        }
        catch (CommandException refused)
        {
            return (ExitCode.Error, refused.Message);
        }
    }

    /// <summary>
    /// Waits for the operator to acknowledge the request. Returns null on success, and otherwise the reason for the failure.
    /// </summary>
    private static async Task<string?> WaitAsync(OperatorClient running, string? expected, CancellationToken cancellationToken)
    {
        try
        {
            return await running.WaitAsync(status => status.Operator?.Stopped == expected, ResponseTimeout, cancellationToken)
                ? null
                : $"The operator did not acknowledge the request within {ResponseTimeout.TotalSeconds:0} s";
        }
        catch (CommandException silent)
        {
            return silent.Message;
        }
    }

    /// <summary>
    /// Returns the operator's status or an error message. The error is not thrown, because users must be able to suspend an unresponsive
    /// operator.
    /// </summary>
    private static async Task<(OperatorStatusDto? Status, string? Unanswered)> QueryAsync(
        OperatorClient running,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return (await running.ReadAsync(cancellationToken), null);
        }
        catch (CommandException e)
        {
            return (null, e.Message);
        }
    }
}
