using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Operator.Applied;

namespace GitOpsOperator.Cli.Control;

/// <summary>
/// The hidden command of the chart's post-delete hook. The operator cannot do this as it exits, because Helm has deleted its role by then.
/// </summary>
internal static class MarkUninstalledCommand
{
    public static OperatorCommand Create(ProgramAccess program)
    {
        var command = new OperatorCommand(
            "mark-uninstalled",
            "Report on the applied objects of an uninstalled operator that their clusters are no longer managed.",
            OperatorCommand.DescribeExit(ExitCode.Success, "the objects are marked, or the operator is still installed")
        );
        command.Hidden = true;
        var deployment = command.AddOption<string>("--deployment", "The operator's Deployment");
        var ownNamespace = command.AddOption<string>("--deployment-namespace", "The namespace of that Deployment");
        var operatorId = command.AddOption<string>("--operator-id", "The operator's ID");
        var namespaces = command.AddOption<string[]>("--namespace", "A managed namespace. The default is all namespaces");
        var shardIndex = command.AddOption<int>("--shard", "The index of the operator's shard");
        var shardCount = command.AddOption<int>("--shards", "The number of shards");
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                using var connection = program.Connect(null, null);

                // The output of helm template contains the hook, so it can also run in an installation.
                var deployments = await connection.Client.AppsV1.ListNamespacedDeploymentAsync(
                    parsed.GetRequiredValue(ownNamespace),
                    fieldSelector: $"metadata.name={parsed.GetRequiredValue(deployment)}",
                    cancellationToken: cancellationToken
                );
                if (deployments.Items.All(item => item.DeletionTimestamp() is not null))
                {
                    var owner = new OwnerId(parsed.GetRequiredValue(operatorId));
                    var shard = new Shard(parsed.GetValue(shardIndex), Math.Max(1, parsed.GetValue(shardCount)));
                    await MarkAllAsync(connection.Client, owner, parsed.GetValue(namespaces) ?? [], shard, cancellationToken);
                }

                return ExitCode.Success;
            }
        );
        return command;
    }

    private static async Task MarkAllAsync(
        Kubernetes client,
        OwnerId owner,
        string[] namespaces,
        Shard shard,
        CancellationToken cancellationToken
    )
    {
        var selector = $"{ObjectLabels.Owner}={owner.Label},{ObjectLabels.Application}={ObjectLabels.FieldManager}";
        var lists = await Task.WhenAll(
            namespaces is []
                ? [client.CoreV1.ListConfigMapForAllNamespacesAsync(labelSelector: selector, cancellationToken: cancellationToken)]
                : namespaces.Select(name =>
                    client.CoreV1.ListNamespacedConfigMapAsync(name, labelSelector: selector, cancellationToken: cancellationToken)
                )
        );
        var records = lists
            .SelectMany(list => list.Items)
            .Select(configMap => AppliedRecords.Parse(configMap, owner))
            .OfType<AppliedRecord>();

        // One tenant's object must not keep the others ready, so an error ends the command only after all attempts.
        await Task.WhenAll(
            from record in records
            where shard.Contains(record.Cluster)
            select UnservedObjects.MarkAsync(client, record, isUninstalled: true, TimeProvider.System.GetUtcNow(), cancellationToken)
        );
    }
}
