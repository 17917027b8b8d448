using System.Collections.Immutable;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Operator.Outputs.CustomResources;

/// <summary>
/// The object that shows one cluster: what was asked of it, and what somebody has changed of it by hand. For one caller at a time.
/// </summary>
/// <param name="notify">Told of each edit by hand that was reverted.</param>
internal sealed class MirroredObject(
    ProjectedKind kind,
    OwnerId owner,
    CustomResourceCalls calls,
    Action<ClusterEvent> notify,
    TimeProvider time
)
{
    private readonly DriftLedger _ledger = new(new(), time);
    private Asked? _spec;
    private Asked? _status;

    /// <summary>What the object was last brought in line with, and how it was before.</summary>
    private (ClusterReport Report, CustomObject? Live)? _shown;

    /// <summary>What somebody has changed of it by hand. May be read from any thread.</summary>
    public ImmutableArray<DriftEntry> HandEdits => _ledger.Entries;

    /// <summary>Brings the object in line with the report; makes no call where it is.</summary>
    /// <param name="live">As the watch has it; null where it does not exist.</param>
    public async Task ShowAsync(ClusterReport report, string repository, CustomObject? live, CancellationToken cancellationToken)
    {
        if (_shown is var (shown, before) && ReferenceEquals(live, before) && report.EqualsIgnoringFigures(shown) && HandEdits.IsEmpty)
        {
            // One cluster's news is no reason to compare a thousand others.
            return;
        }

        var seen = live;
        if (CustomResourceRenderer.Render(report, kind, owner, repository) is { } desired)
        {
            live =
                live is not null && DeliveryTools.Manage(live)
                    ? await ReleaseSpecAsync(desired, live, cancellationToken)
                    : await ShowSpecAsync(report.Cluster, desired, live, cancellationToken);
        }

        if (live is not null)
        {
            await ShowStatusAsync(report, live, cancellationToken);
        }

        _shown = (report, seen);
    }

    /// <summary>
    /// Leaves the spec to Flux or Argo CD, and keeps only the operator's own label and annotations. Those tools reach a commit at another
    /// time and write values in another form, so two writers would keep reverting each other.
    /// </summary>
    private async Task<CustomObject> ReleaseSpecAsync(CustomObject desired, CustomObject live, CancellationToken cancellationToken)
    {
        _spec = null;
        _ledger.Take([]);
        if (SameMetadata(desired, live) && !HasAppliedSpec(live))
        {
            return live;
        }

        // The API server removes the fields that only the operator has applied. The UID keeps a pruned object from being created again.
        desired.Spec = null;
        desired.Metadata.Uid = live.Metadata.Uid;
        try
        {
            return await calls.ApplyAsync(desired, cancellationToken);
        }
        catch (HttpOperationException error) when (error.Response.StatusCode == HttpStatusCode.UnprocessableEntity)
        {
            // Only the operator owns a required field. The other tool's next apply takes it over, and triggers another attempt.
            return live;
        }
    }

    private async Task<CustomObject?> ShowSpecAsync(
        ClusterKey cluster,
        CustomObject desired,
        CustomObject? live,
        CancellationToken cancellationToken
    )
    {
        var text = desired.Spec!.ToJsonString();

        // One that somebody made before there was a document becomes the cluster's, which is no edit of what git says.
        var isHandMade = live is not null && HandMadeObjects.IsHandMade(live, owner);
        var ours = isHandMade ? null : live;
        var facts = ours is null ? [] : _ledger.Take(CustomResourceRenderer.HandEdits(desired, ours, _spec?.AsKept));
        if (ours is not null && _spec is null && SameMetadata(desired, ours) && JsonNode.DeepEquals(desired.Spec, ours.Spec))
        {
            _spec = new(text, ours.Spec);
        }

        var asked = _spec is not null && _spec.Desired == text && ours is not null && SameMetadata(desired, ours);

        // Asked for already, and either it is so, or somebody else insists on something else.
        if (asked && !facts.Any(fact => fact.Reverts))
        {
            return live;
        }

        if (isHandMade)
        {
            await calls.ReplaceSpecAsync(desired, cancellationToken);
        }

        var applied = await calls.ApplyAsync(desired, cancellationToken);
        _spec = new(text, applied.Spec);
        if (facts.FirstOrDefault(fact => fact.Reverts) is { } edit)
        {
            _ledger.NoteRevert(edit.Target);
            notify(
                new(
                    cluster,
                    ClusterEventKind.Step,
                    "HandEditReverted",
                    $"{edit.Target} {edit.Path}: {edit.Live ?? "removed"} reverted to {edit.Git ?? "nothing"}, "
                        + $"changed by {edit.ChangedBy}: it shows what git says, and changing it changes no cluster"
                )
            );
        }

        return applied;
    }

    private async Task ShowStatusAsync(ClusterReport report, CustomObject live, CancellationToken cancellationToken)
    {
        var status = JsonNode.Parse(CustomResourceRenderer.Status(report, live, time.GetUtcNow()).ToJsonString())!.AsObject();
        var text = status.ToJsonString();
        if (
            JsonNode.DeepEquals(status, live.Status)
            || (_status is { } last && last.Desired == text && JsonNode.DeepEquals(last.AsKept, live.Status))
        )
        {
            return;
        }

        var applied = await calls.ApplyStatusAsync(report.Cluster, status, cancellationToken);
        _status = new(text, applied.Status);
    }

    private static bool HasAppliedSpec(CustomObject live) =>
        live.Metadata.ManagedFields.Any(entry =>
            entry is { Manager: ObjectLabels.FieldManager, Operation: "Apply", FieldsV1: JsonElement fields }
            && fields.TryGetProperty("f:spec", out _)
        );

    private static bool SameMetadata(CustomObject desired, CustomObject live) =>
        desired.Metadata.Labels.All(label => live.GetLabel(label.Key) == label.Value)
        && desired.Metadata.Annotations.All(annotation => live.GetAnnotation(annotation.Key) == annotation.Value);

    /// <summary>What was asked for, and what the API server made of it: an older definition may not know all of it.</summary>
    private sealed record Asked(string Desired, JsonObject? AsKept);
}
