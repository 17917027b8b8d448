using System.Net;
using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Operator;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Reporting;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Cli.Running;

/// <summary>
/// Prints the status that the operator last wrote to its custom resources. Commands use this status if the operator does not respond.
/// </summary>
internal sealed class LastStatus(OperatorClient client, ClusterSelection selection)
{
    public async Task PrintAsync(Terminal terminal, CancellationToken cancellationToken)
    {
        var time = TimeProvider.System;
        using var deadline = new CancellationTokenSource(client.ResponseTimeout, time);
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        var rows = new List<Row>();
        var kinds = Modules.AllKinds.Select(kind => kind.Projected).OfType<ProjectedKind>();
        foreach (var kind in kinds.Where(kind => selection.Cluster is not { } key || key.Domain == kind.Domain))
        {
            try
            {
                rows.AddRange(
                    from resource in await ListResourcesAsync(kind, cancellation.Token)
                    let cluster = new ClusterKey(kind.Domain, resource.Namespace(), resource.Name())
                    where selection.Contains(cluster) && resource.Status is not null
                    orderby cluster
                    select ReadRow(cluster, resource, time.GetUtcNow())
                );
            }
            catch (Exception exception) when (!cancellationToken.IsCancellationRequested && DescribeFailure(exception) is { } failure)
            {
                terminal.Warn($"Cannot read the last known status from {kind.Plural}: {failure}");
            }
        }

        if (rows.Count > 0)
        {
            PrintRows(terminal, rows);
        }
    }

    private static void PrintRows(Terminal terminal, List<Row> rows)
    {
        terminal.Print(
            "The operator is not responding. Showing the last status that it wrote to Kubernetes. This status may be out of date.",
            "Clusters without a custom resource are not shown.",
            ""
        );

        // Print the blockers in full, because the table may truncate them.
        var blocked = rows.Where(row => row.Phase is nameof(ClusterPhase.Blocked) or nameof(ClusterPhase.Refused));
        terminal.Print(blocked.SelectMany(row => (string[])[$"{row.Cluster}: {row.Phase}: {row.Activity}", ""]));

        TextCell[] header = ["CLUSTER", "PHASE", "UPDATED", "CURRENT", "ACTIVITY"];
        var cells = rows.Select(row => (TextCell[])[$"{row.Cluster}", row.Phase, row.Age, row.Summary, row.Activity]);
        terminal.Print(TextTable.Format([header, .. cells], terminal.Colors, TextTable.TerminalWidth).Split('\n'));
    }

    /// <summary>Lists the operator's custom resources of one kind. Returns an empty list if the CRD is not installed.</summary>
    private async Task<IList<CustomObject>> ListResourcesAsync(ProjectedKind kind, CancellationToken cancellationToken)
    {
        var objects = client.Client.CustomObjects;
        var selector = $"{ObjectLabels.Owner}={new OwnerId(client.Id).Label}";

        var listing = (selection.Cluster?.Namespace ?? selection.Namespace) is { } namespaceName
            ? objects.ListNamespacedCustomObjectAsync<CustomObjectList>(
                ProjectedKind.Group,
                ProjectedKind.Version,
                namespaceName,
                kind.Plural,
                labelSelector: selector,
                cancellationToken: cancellationToken
            )
            : objects.ListClusterCustomObjectAsync<CustomObjectList>(
                ProjectedKind.Group,
                ProjectedKind.Version,
                kind.Plural,
                labelSelector: selector,
                cancellationToken: cancellationToken
            );
        return (await listing.IgnoreStatusAsync(HttpStatusCode.NotFound))?.Items ?? [];
    }

    /// <summary>Describes a failed request to the API server. Returns null for unrelated exceptions.</summary>
    private static string? DescribeFailure(Exception error) =>
        error switch
        {
            HttpOperationException failure => $"the API server returned {(int)failure.Response.StatusCode} {failure.Response.ReasonPhrase}",
            OperationCanceledException => "the request to the API server timed out",
            HttpRequestException or IOException => error.Message,
            _ => null,
        };

    private static Row ReadRow(ClusterKey cluster, CustomObject resource, DateTimeOffset now)
    {
        var status = resource.Status!;
        var updatedAt = resource
            .Metadata.ManagedFields?.Where(entry => entry.Manager == ObjectLabels.FieldManager)
            .Max(entry => entry.Time);
        var activity = status["blocked"] is JsonObject blocked ? $"{blocked["rule"]}: {blocked["reason"]}" : $"{status["currentStep"]}";
        var age = updatedAt is { } time ? $"{AgeText.Format(now.UtcDateTime - time)} ago" : "unknown";
        return new(cluster, $"{status["phase"]}", age, $"{status["summary"]}", activity);
    }

    private sealed record Row(ClusterKey Cluster, string Phase, string Age, string Summary, string Activity);
}
