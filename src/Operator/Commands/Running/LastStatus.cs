using System.Net;
using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>
/// Prints the status that the operator last wrote to its custom resources. Commands use this status if the operator does not respond.
/// </summary>
internal sealed class LastStatus(OperatorClient running, ClusterSelection selection)
{
    /// <summary>Prints a line for each selected cluster that has a custom resource, with the age of its status.</summary>
    public async Task PrintAsync(Terminal terminal, CancellationToken cancellationToken)
    {
        var time = TimeProvider.System;
        using var limit = new CancellationTokenSource(running.AnswerTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        var rows = new List<Row>();
        var kinds = Modules.AllKinds.Select(kind => kind.Projected).OfType<ProjectedKind>();
        foreach (var kind in kinds.Where(kind => selection.Cluster is not { } one || one.Domain == kind.Domain))
        {
            try
            {
                rows.AddRange(
                    from item in await ListAsync(kind, either.Token)
                    let cluster = new ClusterKey(kind.Domain, item.Namespace(), item.Name())
                    where selection.Has(cluster) && item.Status is not null
                    orderby cluster
                    select Read(cluster, item, time.GetUtcNow())
                );
            }
            catch (Exception e) when (!cancellationToken.IsCancellationRequested && DescribeFailure(e) is { } failure)
            {
                terminal.Warn($"Cannot read the last known status from {kind.Plural}: {failure}");
            }
        }

        if (rows.Count == 0)
        {
            return;
        }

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
    private async Task<IList<CustomObject>> ListAsync(ProjectedKind kind, CancellationToken cancellationToken)
    {
        var objects = running.Client.CustomObjects;
        var owned = $"{ObjectLabels.Owner}={new OwnerId(running.Id).Label}";
        var (group, version, plural) = (ProjectedKind.Group, ProjectedKind.Version, kind.Plural);
        var listing = (selection.Cluster?.Namespace ?? selection.Namespace) is { } space
            ? objects.ListNamespacedCustomObjectAsync<CustomObjectList>(
                group,
                version,
                space,
                plural,
                labelSelector: owned,
                cancellationToken: cancellationToken
            )
            : objects.ListClusterCustomObjectAsync<CustomObjectList>(
                group,
                version,
                plural,
                labelSelector: owned,
                cancellationToken: cancellationToken
            );
        return (await listing.NullIfAsync(HttpStatusCode.NotFound))?.Items ?? [];
    }

    /// <summary>Describes a failed request to the API server. Returns null for unrelated exceptions.</summary>
    private static string? DescribeFailure(Exception error) =>
        error switch
        {
            HttpOperationException refused => $"the API server returned {(int)refused.Response.StatusCode} {refused.Response.ReasonPhrase}",
            OperationCanceledException => "the request to the API server timed out",
            HttpRequestException or IOException => error.Message,
            _ => null,
        };

    private static Row Read(ClusterKey cluster, CustomObject item, DateTimeOffset now)
    {
        var status = item.Status!;
        var written = item.Metadata.ManagedFields?.Where(entry => entry.Manager == ObjectLabels.FieldManager).Max(entry => entry.Time);
        var doing = status["blocked"] is JsonObject blocked ? $"{blocked["rule"]}: {blocked["reason"]}" : $"{status["currentStep"]}";
        var age = written is { } then ? $"{AgeText.Format(now.UtcDateTime - then)} ago" : "unknown";
        return new(cluster, $"{status["phase"]}", age, $"{status["summary"]}", doing);
    }

    private sealed record Row(ClusterKey Cluster, string Phase, string Age, string Summary, string Activity);
}
