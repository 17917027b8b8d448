using GitOpsOperator.Operator.ChangeControl;

namespace GitOpsOperator.Cli.Control;

/// <summary>
/// Implements <c>suspend</c> and <c>resume</c>, which set and remove the annotation that stops the operator from changing any cluster.
/// </summary>
/// <param name="reason">The value of the annotation, or null to remove the annotation.</param>
internal sealed class SuspendCommands(string? reason, Terminal terminal)
{
    /// <summary>
    /// How long to wait for the operator to acknowledge the request. The operator watches the ConfigMap and normally sees the annotation in
    /// less than a second.
    /// </summary>
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(10);

    private bool IsResume => reason is null;

    public static Command CreateSuspend() =>
        Create(
            "suspend",
            """
            Stop the running operator from making changes until you run the resume command. The operator finishes the
            current step and continues to observe, plan and report. The request applies to all shards, and you can run
            this command even if the operator is unresponsive.

            To suspend a single cluster, edit its manifest instead. See docs/git/drift.md#suspend-one-cluster.
            """,
            hasReason: true
        );

    public static Command CreateResume() =>
        Create("resume", "Let the operator make changes again after it was suspended or stopped manually.", hasReason: false);

    private static Command Create(string name, string description, bool hasReason)
    {
        var command = new OperatorCommand(
            name,
            description,
            OperatorCommand.DescribeExit(ExitCode.Success, "the operator acknowledged the request"),
            OperatorCommand.DescribeExit(ExitCode.Progressing, "the operator has not acknowledged the request yet")
        );
        const string Help = "Reason for the suspension, shown in the operator's status";
        var reasonOption = hasReason ? command.AddOption<string>("--reason", Help).WithDefault(() => "") : null;
        var options = new OperatorConnectionOptions(command);
        return command.WithAction(
            async (parsed, terminal, cancellationToken) =>
            {
                using var shards = options.CreateOperatorShards(parsed);
                var suspendReason = reasonOption is null ? null : parsed.GetRequiredValue(reasonOption);
                return await new SuspendCommands(suspendReason, terminal).SetSuspensionAsync(shards, cancellationToken);
            }
        );
    }

    private async Task<Verdict> SetSuspensionAsync(OperatorShards operatorShards, CancellationToken cancellationToken)
    {
        var shardClients = await operatorShards.ListShardsAsync(cancellationToken);
        ApiServerProbe.PrintAddress(operatorShards.SharedClient.KubernetesClient, terminal);

        // The suspend command must not wait for an unresponsive operator. It queries the operator first only if the user specified a URL,
        // because the ConfigMap's name is then unknown. The resume command reports whether the operator was suspended.
        var shouldQueryFirst = IsResume || !operatorShards.SharedClient.IsFoundByLease;
        var previousStatuses = shouldQueryFirst
            ? await Task.WhenAll(shardClients.Select(shard => shard.ReadStatusAsync(cancellationToken).ReturnNullOnFailureAsync()))
            : new OperatorStatusDto?[shardClients.Count];

        // All shards watch the shared ConfigMap, so the stop also applies to shards that are added later.
        var isSharded = shardClients.Count > 1;
        var sharedConfigMapRefusal = isSharded
            ? await AnnotateOrGetRefusalAsync(operatorShards.SharedClient.GetConfigMap(status: null), cancellationToken)
            : null;
        var shardUpdates = shardClients.Zip(previousStatuses, (shard, status) => UpdateShardAsync(shard, status, cancellationToken));
        var shardOutcomes = await Task.WhenAll(shardUpdates);
        return PrintOutcomesAndGetVerdict([.. shardOutcomes.Prepend(sharedConfigMapRefusal).OfType<Problem>()]);
    }

    private Verdict PrintOutcomesAndGetVerdict(List<Problem> outcomes)
    {
        var successes = outcomes.FindAll(outcome => outcome.Verdict == Verdict.Done);
        var problems = outcomes.FindAll(outcome => outcome.Verdict != Verdict.Done);
        terminal.Print(successes.Select(success => success.Text).Distinct());
        return Problem.PrintAndCombineVerdicts(terminal, problems);
    }

    private async Task<Problem> UpdateShardAsync(
        OperatorClient shard,
        OperatorStatusDto? previousStatus,
        CancellationToken cancellationToken
    )
    {
        var configMap = shard.GetConfigMap(previousStatus);
        var refusal = await AnnotateOrGetRefusalAsync(configMap, cancellationToken);
        if (refusal is not null)
        {
            return refusal;
        }

        var waitError = await WaitForAcknowledgementOrErrorAsync(shard, cancellationToken);
        if (waitError is not null)
        {
            var requestName = IsResume ? "resume" : "suspend";
            return new(Verdict.Waiting, $"The {requestName} request was saved in ConfigMap {configMap}. {waitError}");
        }

        if (reason is { } suspendReason)
        {
            return new(Verdict.Done, $"All changes are suspended: {StopSwitch.FormatMessage(suspendReason)}");
        }

        var wasRunning = previousStatus is { Operator.Stopped: null };
        return new(Verdict.Done, wasRunning ? "The operator was not suspended" : "The operator has resumed");
    }

    private async Task<Problem?> AnnotateOrGetRefusalAsync(OperatorConfigMap configMap, CancellationToken cancellationToken)
    {
        try
        {
            await configMap.AnnotateAsync(StopSwitch.Annotation, reason, cancellationToken);
            return null;
        }
        catch (CommandException exception)
        {
            return new(Verdict.Unknown, exception.Message);
        }
    }

    /// <summary>
    /// Waits for the operator to acknowledge the request. Returns null on success, and otherwise the reason for the failure.
    /// </summary>
    private async Task<string?> WaitForAcknowledgementOrErrorAsync(OperatorClient shard, CancellationToken cancellationToken)
    {
        try
        {
            var (isMet, _) = await shard.WaitForStatusAsync(IsAcknowledged, ResponseTimeout, cancellationToken);
            return isMet ? null : $"The operator did not acknowledge the request within {ResponseTimeout.TotalSeconds:0} s";
        }
        catch (CommandException exception)
        {
            return exception.Message;
        }
    }

    private bool IsAcknowledged(OperatorStatusDto status)
    {
        var isRunning = status.Operator?.Stopped is null;
        var shouldBeRunning = IsResume;
        return isRunning == shouldBeRunning;
    }
}
