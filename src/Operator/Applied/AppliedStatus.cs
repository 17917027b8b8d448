using System.Text.Json.Nodes;
using GitOpsOperator.Operator.Outputs.CustomResources;
using GitOpsOperator.Reconcile.Applied;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Operator.Applied;

/// <summary>Writes the status of one applied object. This class is not thread-safe.</summary>
internal sealed class AppliedStatus(AppliedKind kind, ClusterKey key, TimeProvider time)
{
    private readonly AppliedConditions _conditions = new(hasApproveField: kind.Kind.ApiGroup == ManifestKind.Group);

    private (BlockerRule Rule, DateTimeOffset At)? _holdStart;

    private (string Version, ClusterReport Report)? _lastWrite;

    /// <param name="resource">The version of the object that <paramref name="cluster"/> has evaluated.</param>
    /// <param name="report">The cluster's report, or null if it has none for this version.</param>
    public async Task WriteAsync(CustomObject resource, AppliedCluster cluster, ClusterReport? report, CancellationToken cancellationToken)
    {
        if (CreateReport(resource, cluster, report) is not { } statusReport)
        {
            return;
        }

        if (
            _lastWrite is { } lastWrite
            && lastWrite.Version == resource.ResourceVersion()
            && lastWrite.Report.EqualsIgnoringFigures(statusReport)
        )
        {
            return;
        }

        // Reading a JsonObject expands it into nodes that take several times the memory, so read a copy of the cached status.
        var live = new CustomObject { Metadata = resource.Metadata, Status = resource.Status?.DeepClone().AsObject() };
        var status = cluster.Claim is Claim.Ignored ignored
            ? CustomResourceRenderer.RenderUnmanagedStatus(live, ignored.Reason, ignored.Message, isStalled: true, time.GetUtcNow())
            : CustomResourceRenderer.RenderStatus(statusReport, live, time.GetUtcNow());
        status = FormatForKind(kind.Kind, status, statusReport);
        if (!JsonNode.DeepEquals(JsonNode.Parse(status.ToJsonString()), live.Status))
        {
            await kind.WriteStatusAsync(resource, status, cancellationToken);
        }

        _lastWrite = (resource.ResourceVersion(), statusReport);
    }

    private ClusterReport? CreateReport(CustomObject resource, AppliedCluster cluster, ClusterReport? report)
    {
        var now = time.GetUtcNow();
        _holdStart = cluster.Hold is { Kind: var rule } ? (rule, _holdStart?.Rule == rule ? _holdStart.Value.At : now) : null;
        var unobserved = ClusterReport.CreateUnobserved(key, revision: null) with
        {
            Summary = cluster.IsManaged ? "not observed yet" : "not created",
        };
        if (cluster.Claim is Claim.Ignored ignored)
        {
            return unobserved with { Summary = ignored.Message };
        }

        report = cluster.Hold is { } hold ? (report ?? unobserved).WithBlocker(hold) with { BlockedSince = _holdStart?.At } : report;
        if (report is null)
        {
            return null;
        }

        var conditions = _conditions.TrackAndCreate(report, resource, now);
        return report with { Conditions = [.. conditions, .. CreateWarningConditions(cluster)] };
    }

    /// <summary>An applied object has no pull request that would show its warnings.</summary>
    private static Condition[] CreateWarningConditions(AppliedCluster cluster)
    {
        var warnings = (cluster.Manifest?.Findings ?? []).Where(finding => finding.Severity == FindingSeverity.Warning);
        var message = string.Join("; ", warnings.Select(AppliedManifest.Describe));
        return message.Length == 0 ? [] : [new("Warnings", Status: true, "ManifestWarnings", message)];
    }

    /// <summary>The schema of another project's kind has different fields, and requires its replica counts.</summary>
    public static JsonObject FormatForKind(ManifestKind kind, JsonObject status, ClusterReport report)
    {
        if (kind.ApiGroup == ManifestKind.Group)
        {
            return status;
        }

        var conditions = status["conditions"]!.DeepClone().AsArray();
        var reconciled = conditions[0]!.DeepClone();
        reconciled["type"] = "Reconciled";
        conditions.Add(reconciled);
        var healthyCount = report.Members.Count(member => member.Healthy);
        return new()
        {
            ["paused"] = report.Phase == ClusterPhase.Suspended,
            ["replicas"] = report.Members.Length,
            ["availableReplicas"] = healthyCount,
            ["unavailableReplicas"] = report.Members.Length - healthyCount,
            ["updatedReplicas"] = report.IsAtRest ? report.Members.Length : 0,
            ["conditions"] = conditions,
        };
    }
}
