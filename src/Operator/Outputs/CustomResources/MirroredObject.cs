using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Decisions.Approvals;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Reconcile.Status.History;
using k8s.Autorest;

namespace GitOpsOperator.Operator.Outputs.CustomResources;

/// <summary>
/// Writes the custom resource of one cluster, and tracks the last applied values and any manual edits. This class is not thread-safe.
/// </summary>
/// <param name="notify">Receives an event for each manual edit that was reverted.</param>
internal sealed class MirroredObject(
    ProjectedKind kind,
    OwnerId owner,
    CustomResourceCalls calls,
    Action<ClusterEvent> notify,
    TimeProvider time
)
{
    private readonly DriftLedger _driftLedger = new(new(), time);
    private AppliedValue? _appliedSpec;

    /// <summary>Identifies the last applied status if the API server stored a different value. Otherwise, it is null.</summary>
    private (string Applied, string Stored)? _statusDigests;

    /// <summary>
    /// The cluster report that was last written to the custom resource, and the resource's version from before that write.
    /// </summary>
    private (ClusterReport Report, string? Version)? _lastWrite;

    /// <summary>The manual edits to the resource. Any thread may read this property.</summary>
    public ImmutableArray<DriftEntry> ManualEdits => _driftLedger.Entries;

    /// <summary>Updates the resource to match the report. Makes no API call if the resource is up to date.</summary>
    /// <param name="live">The cached resource, or null if the resource does not exist.</param>
    public async Task PublishReportAsync(
        ClusterReport report,
        string repositoryUrl,
        CustomObject? live,
        CancellationToken cancellationToken
    )
    {
        var versionBeforeWrite = live?.Metadata.ResourceVersion;
        var isUnchanged =
            _lastWrite is { } lastWrite && versionBeforeWrite == lastWrite.Version && report.EqualsIgnoringFigures(lastWrite.Report);
        if (isUnchanged && ManualEdits.IsEmpty)
        {
            // Skip unchanged clusters, so that a change to one cluster does not trigger a thousand comparisons.
            return;
        }

        var updatedResource = await SyncSpecAndMetadataAsync(report, repositoryUrl, live, cancellationToken);

        // The conditions of a delivered object describe the generation that was read. The watch reports a newer one.
        var isOutdated = live is not null && DeliveryTools.HasOwnSpec(live) && updatedResource?.Generation() != live.Generation();
        if (updatedResource is not null && !isOutdated)
        {
            await WriteStatusAsync(report, updatedResource, cancellationToken);
        }

        _lastWrite = (report, versionBeforeWrite);
    }

    /// <returns>The resource after any write, or null if the resource does not exist or has changed in the meantime.</returns>
    private async Task<CustomObject?> SyncSpecAndMetadataAsync(
        ClusterReport report,
        string repositoryUrl,
        CustomObject? live,
        CancellationToken cancellationToken
    )
    {
        if (CustomResourceRenderer.Render(report, kind, owner, repositoryUrl) is not { } desired)
        {
            return live;
        }

        try
        {
            return live is not null && DeliveryTools.HasOwnSpec(live)
                ? await ApplyMetadataAndReleaseSpecAsync(desired, live, cancellationToken)
                : await WriteSpecAndRevertEditsAsync(report.Cluster, desired, live, cancellationToken);
        }
        catch (HttpOperationException error) when (live is not null && error.Response.StatusCode == HttpStatusCode.Conflict)
        {
            // The watch reports the newer version, which may have its own spec.
            return null;
        }
    }

    /// <summary>
    /// Leaves the spec to Flux or Argo CD and applies only the operator's own label and annotations. Those tools apply commits at different
    /// times than the operator and format values differently. If the operator also wrote the spec, the two writers would keep reverting
    /// each other's changes.
    /// </summary>
    private async Task<CustomObject> ApplyMetadataAndReleaseSpecAsync(
        CustomObject desired,
        CustomObject live,
        CancellationToken cancellationToken
    )
    {
        _appliedSpec = null;
        _driftLedger.RecordObservation([]);
        var released = await calls.ReleaseSpecAsync(live, cancellationToken);

        // The UID keeps the request from recreating a pruned resource.
        (desired.Spec, desired.Metadata.Uid) = (null, live.Uid());
        return HasSameMetadata(desired, released) ? released : await calls.ApplyAsync(desired, cancellationToken);
    }

    private async Task<CustomObject> WriteSpecAndRevertEditsAsync(
        ClusterKey cluster,
        CustomObject desired,
        CustomObject? live,
        CancellationToken cancellationToken
    )
    {
        var desiredSpecJson = desired.Spec!.ToJsonString();
        if (live is null)
        {
            return await ApplyAndRecordSpecAsync(desired, desiredSpecJson, cancellationToken);
        }

        // If a user created the resource before the manifest existed in Git, the operator adopts the resource. The resource's differences
        // from Git are not reported as manual edits.
        if (UserCreatedObjects.IsUserCreated(live, owner))
        {
            desired.Metadata.ResourceVersion = (await calls.ReplaceSpecAsync(desired, live, cancellationToken)).ResourceVersion();
            return await ApplyAndRecordSpecAsync(desired, desiredSpecJson, cancellationToken);
        }

        var manualEdits = _driftLedger.RecordObservation(CustomResourceRenderer.FindManualEdits(desired, live, _appliedSpec?.Stored));
        var hasDesiredMetadata = HasSameMetadata(desired, live);
        if (_appliedSpec is null && hasDesiredMetadata && JsonNode.DeepEquals(desired.Spec, live.Spec))
        {
            _appliedSpec = new(desiredSpecJson, live.Spec);
        }

        var isApplied = hasDesiredMetadata && _appliedSpec?.Desired == desiredSpecJson;
        var editToRevert = manualEdits.FirstOrDefault(edit => edit.Reverts);

        // The operator has already applied this spec. Either the resource still matches the spec, or another writer keeps overriding it.
        if (isApplied && editToRevert is null)
        {
            return live;
        }

        desired.Metadata.ResourceVersion = live.ResourceVersion();
        var updatedResource = await ApplyAndRecordSpecAsync(desired, desiredSpecJson, cancellationToken);
        if (editToRevert is not null)
        {
            _driftLedger.RecordRevert(editToRevert.Target);
            notify(CreateRevertEvent(cluster, editToRevert));
        }

        return updatedResource;
    }

    private async Task<CustomObject> ApplyAndRecordSpecAsync(
        CustomObject desired,
        string desiredSpecJson,
        CancellationToken cancellationToken
    )
    {
        var updatedResource = await calls.ApplyAsync(desired, cancellationToken);
        _appliedSpec = new(desiredSpecJson, updatedResource.Spec);
        return updatedResource;
    }

    private static ClusterEvent CreateRevertEvent(ClusterKey cluster, DriftFact edit) =>
        new(
            cluster,
            ClusterEventKind.Step,
            "HandEditReverted",
            $"{edit.Target} {edit.Path}: reverted from {edit.Live ?? "(unset)"} to {edit.Git ?? "(unset)"} "
                + $"(changed by {edit.ChangedBy}). This object is a read-only view of the manifest in Git. "
                + "Editing the object does not change the cluster"
        );

    private async Task WriteStatusAsync(ClusterReport report, CustomObject live, CancellationToken cancellationToken)
    {
        // Reading a JsonObject expands it into nodes that take several times the memory, so read a copy of the cached status.
        var liveCopy = new CustomObject { Metadata = live.Metadata, Status = live.Status?.DeepClone().AsObject() };
        var desiredStatusJson = CustomResourceRenderer.RenderStatus(report, liveCopy, time.GetUtcNow()).ToJsonString();
        var desiredStatus = JsonNode.Parse(desiredStatusJson)!.AsObject();
        if (JsonNode.DeepEquals(desiredStatus, liveCopy.Status))
        {
            return;
        }

        var desiredDigest = ComputeDigest(desiredStatus);
        var liveDigest = ComputeDigest(liveCopy.Status);
        var isAlreadyApplied =
            _statusDigests is { } lastDigests && lastDigests.Applied == desiredDigest && lastDigests.Stored == liveDigest;
        if (isAlreadyApplied)
        {
            return;
        }

        var response = await calls.ApplyStatusAsync(live, desiredStatus, cancellationToken);
        var wasStoredUnchanged = JsonNode.DeepEquals(desiredStatus, response.Status);
        _statusDigests = wasStoredUnchanged ? null : (Applied: ComputeDigest(desiredStatus), Stored: ComputeDigest(response.Status));
    }

    private static string ComputeDigest(JsonObject? status) =>
        ContentDigest.Compute([CanonicalJson.Serialize(JsonElement.Parse(status?.ToJsonString() ?? "null"))]);

    private static bool HasSameMetadata(CustomObject desired, CustomObject live) =>
        desired.Metadata.Labels.All(label => live.GetLabel(label.Key) == label.Value)
        && desired.Metadata.Annotations.All(annotation => live.GetAnnotation(annotation.Key) == annotation.Value);

    /// <summary>
    /// The value that the operator applied and the value that the API server stored. The values differ if an outdated CRD causes the API
    /// server to drop fields.
    /// </summary>
    private sealed record AppliedValue(string Desired, JsonObject? Stored);
}
