using GitOpsOperator.Cli.Status;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Cache.Api;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Status.Text;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Cli.Client;

/// <summary>
/// Prints the status that the operator last wrote to its custom resources. Commands use this status if the operator does not respond.
/// </summary>
internal sealed class LastStatus(OperatorClient client, ClusterSelection selection)
{
    public async Task PrintAsync(Terminal terminal, CancellationToken cancellationToken)
    {
        var time = TimeProvider.System;
        using var deadline = new TimeLimit(client.ResponseTimeout, time, cancellationToken);
        var rows = new List<Row>();
        var kinds = Modules.AllKinds.Select(kind => kind.Projected).OfType<ProjectedKind>();
        var selectedKinds = kinds.Where(kind => selection.Cluster is null || selection.Cluster.Value.Domain == kind.Domain);
        foreach (var kind in selectedKinds)
        {
            try
            {
                var resources = await ListResourcesAsync(kind, deadline.Token);
                rows.AddRange(CreateRows(kind, resources, time).OrderBy(row => row.Cluster));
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

    private IEnumerable<Row> CreateRows(ProjectedKind kind, IList<CustomObject> resources, TimeProvider time)
    {
        foreach (var resource in resources)
        {
            var cluster = new ClusterKey(kind.Domain, resource.Namespace(), resource.Name());
            if (selection.Contains(cluster) && resource.Status is not null)
            {
                yield return CreateRow(cluster, resource, time.GetUtcNow());
            }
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
        foreach (var row in rows.Where(row => row.Phase is nameof(ClusterPhase.Blocked) or nameof(ClusterPhase.Refused)))
        {
            terminal.Print($"{row.Cluster}: {row.Phase}: {row.Activity}", "");
        }

        TextCell[] header = ["CLUSTER", "PHASE", "UPDATED", "CURRENT", "ACTIVITY"];
        var cells = rows.Select(row => (TextCell[])[$"{row.Cluster}", row.Phase, row.Age, row.Summary, row.Activity]);
        terminal.Print(TextTable.Format([header, .. cells], terminal.Colors, TextTable.TerminalWidth).Split('\n'));
    }

    /// <summary>Lists the operator's custom resources of one kind. Returns an empty list if the CRD is not installed.</summary>
    private async Task<IList<CustomObject>> ListResourcesAsync(ProjectedKind kind, CancellationToken cancellationToken)
    {
        var resource = ApiResources.CreateCustom(kind.Name, ProjectedKind.Group, ProjectedKind.Version, kind.Plural);
        var collection = new ApiCollection(resource, selection.Cluster?.Namespace ?? selection.Namespace).WithOwner(new(client.Id));
        List<CustomObject> resources = [];
        try
        {
            // Unlike the generated client, the reader still returns the other objects if one object cannot be parsed.
            string? continueToken = null;
            do
            {
                var page = await client.ApiReader.ListAsync<CustomObject>(collection, continueToken, cancellationToken);
                resources.AddRange(page.Items);
                continueToken = page.Continue;
            } while (continueToken is not null);

            return resources;
        }
        catch (ApiResponseException error) when (error.Code == HttpStatusCode.NotFound)
        {
            return [];
        }
    }

    /// <summary>Describes a failed request to the API server. Returns null for unrelated exceptions.</summary>
    private static string? DescribeFailure(Exception error) =>
        error switch
        {
            ApiResponseException failure => $"the API server returned {(int)failure.Code} {failure.Code}",
            OperationCanceledException => "the request to the API server timed out",
            HttpRequestException or IOException => error.Message,
            _ => null,
        };

    private static Row CreateRow(ClusterKey cluster, CustomObject resource, DateTimeOffset now)
    {
        var status = resource.Status!;
        var updatedAt = resource
            .Metadata.ManagedFields?.Where(managedField => managedField.Manager == ObjectLabels.FieldManager)
            .Max(managedField => managedField.Time);
        var activity = status["blocked"] is JsonObject blocker ? $"{blocker["rule"]}: {blocker["reason"]}" : $"{status["currentStep"]}";
        var age = updatedAt is { } time ? $"{AgeText.Format(now.UtcDateTime - time)} ago" : "unknown";
        return new(cluster, $"{status["phase"]}", age, $"{status["summary"]}", activity);
    }

    private sealed record Row(ClusterKey Cluster, string Phase, string Age, string Summary, string Activity);
}
