using System.CommandLine;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Operator.Election;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Specs;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>Implements <c>logs</c>, which prints the logs of the operator's pods or of a cluster's members.</summary>
internal static class LogsCommand
{
    public static Command Create()
    {
        var command = new OperatorCommand(
            "logs",
            """
            Print logs from the operator's pods or from a cluster's members. If there are several pods, each line starts
            with the pod name.

            Like kubectl logs, this command reads from the API server, so it works even if the operator is unresponsive.
            """,
            OperatorCommand.Exit(ExitCode.Success, "the logs were printed")
        );
        var cluster = command.AddArgument<string?>(
            ClusterArgument.Name,
            "Cluster (KIND/NAME, such as etcd/orders) or single member (KIND/NAME/MEMBER, such as etcd/orders/orders-0). "
                + "Defaults to the operator's pods",
            isOptional: true
        );
        var @namespace = command.AddOption<string?>("--namespace", "Namespace of the cluster", "-n");
        var follow = command.AddOption<bool>("--follow", "Stream new log lines", "-f");
        var previous = command.AddOption<bool>("--previous", "Print the logs of the previous container instance", "-p");
        var tail = command.AddOption<int?>("--tail", "Number of recent lines to print per pod. Defaults to all lines");
        tail.Require(lines => lines >= 0, _ => "the number of lines must be 0 or greater");
        var container = command.AddOption<string?>("--container", "Container name. Defaults to the main container", "-c");
        var options = new OperatorOptions(command);
        return command.WithAction(
            async (parsed, terminal, cancellationToken) =>
            {
                using var running = options.Find(parsed);
                var pods = parsed.GetValue(cluster) is { } named
                    ? await PodsOfAsync(running.Named.Client, Readings(named, parsed.GetValue(@namespace)), cancellationToken)
                    : await PodsOfOperatorAsync(running, cancellationToken);
                var (follows, isPrevious) = (parsed.GetValue(follow), parsed.GetValue(previous));
                var logs = new PodLogs(
                    running.Named.Client,
                    terminal,
                    follows,
                    isPrevious,
                    parsed.GetValue(tail),
                    parsed.GetValue(container)
                );
                await logs.WriteAsync(pods, cancellationToken);
                return Verdict.Done;
            }
        );
    }

    /// <summary>Returns the pods of all replicas of all shards of an operator.</summary>
    /// <exception cref="CommandException">The operator does not run in a pod, or the user lacks permission to list pods.</exception>
    private static async Task<IReadOnlyList<V1Pod>> PodsOfOperatorAsync(OperatorShards running, CancellationToken cancellationToken)
    {
        var pods = new List<V1Pod>();
        foreach (var shard in await running.FindAllAsync(cancellationToken))
        {
            var (lease, holder) = await shard.Lease.ReadLeaseAndHolderAsync(cancellationToken);
            var @namespace = LeaseCalls.GetPodNamespace(lease);
            var listing = shard.Client.CoreV1.ListNamespacedPodAsync(@namespace, cancellationToken: cancellationToken);
            var all = await listing.ExplainRefusalAsync($"list the pods for operator {shard.Name}");
            var active =
                all.Items.FirstOrDefault(pod => pod.Metadata.Name == OperatorConnection.PodOf(holder))
                ?? throw new CommandException(
                    $"Cannot find a pod for operator {shard.Name} ({holder}) in namespace {@namespace}. "
                        + "If the operator runs outside Kubernetes, check the logs on its host"
                );
            var controller = active.GetController()?.Uid;
            pods.AddRange(all.Items.Where(pod => pod == active || (controller is not null && pod.GetController()?.Uid == controller)));
        }

        return pods;
    }

    /// <summary>
    /// Returns the possible interpretations of a name, most likely first. For example, <c>etcd/shop/orders</c> usually means the cluster
    /// <c>orders</c> in the namespace <c>shop</c>. It can also mean the member <c>orders</c> of the cluster <c>shop</c>.
    /// </summary>
    /// <exception cref="CommandException">The name is not a valid cluster or member name.</exception>
    internal static IReadOnlyList<(ClusterKey Cluster, string? Member)> Readings(string named, string? @namespace) =>
        named.Split('/') switch
        {
            [var kind, var cluster] => [(new(kind, @namespace ?? "default", cluster), null)],
            [var kind, var cluster, var member] when @namespace is not null => [(new(kind, @namespace, cluster), member)],
            [var kind, var first, var second] => [(new(kind, first, second), null), (new(kind, "default", first), second)],
            [var kind, var space, var cluster, var member] when @namespace is null || @namespace == space =>
            [
                (new(kind, space, cluster), member),
            ],
            _ => throw new CommandException(
                $"Invalid cluster or member name '{named}'. Use a name such as etcd/orders or etcd/orders/orders-0"
            ),
        };

    private static async Task<IReadOnlyList<V1Pod>> PodsOfAsync(
        Kubernetes client,
        IReadOnlyList<(ClusterKey Cluster, string? Member)> readings,
        CancellationToken cancellationToken
    )
    {
        var seen = new List<string>();
        foreach (var (cluster, member) in readings)
        {
            var selector = $"{ObjectLabels.Instance}={cluster.Name}";
            var named = await client
                .CoreV1.ListNamespacedPodAsync(cluster.Namespace, labelSelector: selector, cancellationToken: cancellationToken)
                .ExplainRefusalAsync($"list the pods for {cluster}");
            var all = named
                .Items.Where(pod => ObjectOwners.IsOf(pod, cluster.Domain))
                .OrderBy(pod => pod.Name(), StringComparer.Ordinal)
                .ToList();
            var pods = all.Where(pod => member is null || pod.Metadata.Name == member || pod.GetLabel(ObjectLabels.Member) == member);
            if (pods.ToList() is { Count: > 0 } found)
            {
                return found;
            }

            seen.Add(
                all.Count == 0
                    ? $"{cluster} has no pods"
                    : $"{cluster} has no pod for member '{member}'. Found pods: {string.Join(", ", all.Select(pod => pod.Metadata.Name))}"
            );
        }

        throw new CommandException(string.Join(". ", seen));
    }
}
