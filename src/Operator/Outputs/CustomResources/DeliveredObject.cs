using System.Text.Json.Nodes;
using GitOpsOperator.Reconcile.Applied;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Operator.Outputs.CustomResources;

/// <summary>
/// Relates an object that Flux or Argo CD applies to its cluster in Git. These tools read Git at other times than the operator, so the
/// cluster's report can describe another spec than the object's. This class is not thread-safe.
/// </summary>
internal sealed class DeliveredObject(ManifestKind kind, OperatorState state, TimeProvider time)
{
    private readonly AppliedConditions _conditions = new(hasApproveField: false);

    private (string? Uid, long? Number, long SeenAt, bool IsInGit) _generation;

    private (string? Spec, bool IsSame) _comparison;

    /// <summary>Returns whether the operator has read a repository since it first saw the object's generation.</summary>
    public bool IsPolled(CustomObject live, RepositorySnapshot repository)
    {
        if ((_generation.Uid, _generation.Number) != (live.Uid(), live.Generation()))
        {
            _generation = (live.Uid(), live.Generation(), time.GetTimestamp(), IsInGit: false);
            _comparison = default;
        }

        return repository.PollStartedAt >= _generation.SeenAt;
    }

    /// <summary>Returns the report with the conditions of an applied object, which describe the object's own spec.</summary>
    public ClusterReport AddConditions(ClusterReport report, CustomObject live, RepositorySnapshot repository)
    {
        var isReportCurrent = IsPolled(live, repository) && !state.Clusters.IsPending(report.Cluster);

        // The result stays true if the operator moves on to a commit that the tool has not applied yet. An object that waits for a move
        // receives no such commit, and would undo it.
        var wasInGit = !DeliveryTools.RequestsOwnership(live) && (_generation.IsInGit || _conditions.HasEverCompleted(live));
        _generation.IsInGit = wasInGit || HasReportedSpec(live, report);
        var objectReport = _generation.IsInGit ? report : ExplainDifference(report, repository.Name, isReportCurrent);
        var conditions = _conditions.TrackAndCreate(objectReport, live, time.GetUtcNow());
        if (wasInGit && report.Spec is not null && !HasReportedSpec(live, report))
        {
            // A tool's labels and field managers outlive its release, and the object then never receives another commit.
            const string Fix = "If neither Flux nor Argo CD applies it anymore, delete it. The operator then creates a mirror";
            conditions = conditions.Add(new("SpecInGit", false, "Outdated", $"This object has an older spec than {report.Path}. {Fix}"));
        }

        return report with
        {
            Conditions = conditions,
        };
    }

    private static ClusterReport ExplainDifference(ClusterReport report, string repository, bool isReportCurrent)
    {
        if (!isReportCurrent)
        {
            var wait = $"waiting for the operator to read this spec from repository '{repository}'";
            return report.WithBlocker(new(ReconcileBlockers.Waiting, wait, "The operator continues automatically"));
        }

        var reason = $"this object differs from {report.Path} in repository '{repository}', which defines the cluster";
        const string Fix = "Apply the manifest that the operator reads, or run gitops-operator status to see the repository's errors";
        var hasOwnExplanation = report is { IsAtRest: false, Phase: not ClusterPhase.Suspended, Wait.AwaitsUser: false };
        return hasOwnExplanation ? report : report.WithBlocker(new(ReconcileBlockers.ManifestUnread, reason, Fix));
    }

    /// <summary>Each reported spec is compared only once with a generation.</summary>
    private bool HasReportedSpec(CustomObject live, ClusterReport report)
    {
        if (report.Spec is not null && report.Spec != _comparison.Spec)
        {
            var isSame =
                Parse(live.Spec) is { } delivered && Parse(JsonNode.Parse(report.Spec)!.AsObject())?.HasSameSpec(delivered) == true;
            _comparison = (report.Spec, isSame);
        }

        return _comparison.IsSame;

        ClusterManifest? Parse(JsonObject? spec)
        {
            var metadata = new V1ObjectMeta { Name = live.Name(), NamespaceProperty = live.Namespace() };
            return AppliedManifest.Read(kind, new() { Metadata = metadata, Spec = spec }, ManifestPolicy.Everything).Manifest;
        }
    }
}
