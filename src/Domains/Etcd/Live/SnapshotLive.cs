using System.Text.Json;
using System.Text.Json.Serialization;
using GitOpsOperator.Domains.Etcd.Spec;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>A snapshot being taken, as its pod has it.</summary>
/// <param name="File">Name of the file on the claim; null where the pod does not say.</param>
/// <param name="Fault">Why it failed, in the words of the program that did; null while nothing is known to be wrong.</param>
public sealed record SnapshotLive(string Uid, string? File, SnapshotState State, bool Terminating, string? Fault = null)
{
    /// <summary>Annotation of the pod with what the snapshot is for.</summary>
    public const string FileAnnotation = "gitops-operator.dev/snapshot";

    /// <summary>Annotation of the pod with the name of the file on the claim.</summary>
    public const string PlaceAnnotation = "gitops-operator.dev/snapshot-file";

    /// <summary>Annotation of the pod with <see cref="RestoredBy"/>.</summary>
    public const string ImageAnnotation = "gitops-operator.dev/restored-by";

    /// <summary>Annotation of the pod with <see cref="Commit"/>.</summary>
    public const string CommitAnnotation = "gitops-operator.dev/restored-for";

    /// <summary>Name of the container that makes a member's data of the snapshot.</summary>
    internal const string RestoringContainer = "restore";

    /// <summary>Name of the container with an etcd on a copy of the snapshot. It never ends by itself.</summary>
    internal const string ServingContainer = "serve";

    /// <summary>Name of the container that asks that etcd, and whose end is the snapshot's proof.</summary>
    internal const string ProvingContainer = "prove";

    /// <summary>Name of the file on the claim; null where it is <see cref="File"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Place { get; init; }

    /// <summary>Name of the object that it was stored as; null where it was not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Object { get; init; }

    /// <inheritdoc cref="KeptSnapshot.Store"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EtcdObjectStore? Store { get; init; }

    /// <summary>What an etcd has served of it; null where none was started on it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ServedSnapshot? Served { get; init; }

    /// <summary>It could be restored, and the etcd that is to serve the copy does not run.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsNotServed { get; init; }

    /// <summary>
    /// Image whose tool makes a member's data of the snapshot, as the document has it: in the pod a webhook may have put another one. Null
    /// where none does.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? RestoredBy { get; init; }

    /// <summary>The commit of the document that a restore's pod was made from. Null if the pod does not say.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Commit { get; init; }

    /// <summary>When the first of its programs had ended, by the clock of its node; null where it has not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? Taken { get; init; }

    /// <summary>
    /// Why Kubernetes does not run the pod, in its own words; null where it does. Sentence without a full stop.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? WaitingReason { get; init; }

    /// <summary>It has not run for longer than the grace period; where it is to end, it has not ended for so long.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool CannotStart { get; init; }

    /// <summary>The program of the pod that runs, and since when; null where none does, or several together.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RunningTool? Running { get; init; }

    internal static SnapshotLive Read(V1Pod pod)
    {
        V1ContainerStatus[] statuses = [.. pod.Status?.InitContainerStatuses ?? [], .. pod.Status?.ContainerStatuses ?? []];
        var serving = StatusOf(ServingContainer);
        var proving = StatusOf(ProvingContainer);
        var proof = proving?.State?.Terminated is { ExitCode: 0, Message: { } words } ? ReadProof(words) : null;
        var failed = serving?.State?.Terminated is not null
            ? serving
            : statuses.FirstOrDefault(status => status.State?.Terminated is { ExitCode: not 0 });
        return new(
            pod.Metadata.Uid,
            pod.GetAnnotation(FileAnnotation),
            GetState(pod, hasProof: proof is not null, hasFailed: failed is not null),
            Terminating: pod.Metadata.DeletionTimestamp is not null,
            failed?.State.Terminated is { } ended ? $"{failed.Name}: {ended.Message?.Trim() ?? ended.Reason}" : pod.Status?.Message
        )
        {
            Place = pod.GetAnnotation(PlaceAnnotation),
            Object = proof?.Object,
            Store = proof?.Store,
            Served = proof?.Served is { } served
                ? served with
                {
                    Seconds = served.Seconds + SecondsOf(StatusOf(RestoringContainer)),
                }
                : null,
            IsNotServed = serving?.State?.Terminated is not null || EtcdPod.CannotStart(serving),
            RestoredBy = pod.GetAnnotation(ImageAnnotation),
            Commit = pod.GetAnnotation(CommitAnnotation),
            Taken = pod.Status?.InitContainerStatuses?.FirstOrDefault()?.State?.Terminated?.FinishedAt,
            Running =
                pod.Status?.InitContainerStatuses?.FirstOrDefault(status => status.State?.Running is not null) is { } running
                && running.State.Running.StartedAt is { } since
                    ? new(running.Name, since)
                    : null,
            WaitingReason = EtcdPod.Unscheduled(pod) ?? EtcdPod.NotStarted(pod),
        };

        V1ContainerStatus? StatusOf(string container) => statuses.FirstOrDefault(status => status.Name == container);
    }

    private static SnapshotState GetState(V1Pod pod, bool hasProof, bool hasFailed)
    {
        if (hasProof)
        {
            return SnapshotState.Verified;
        }

        if (hasFailed)
        {
            return SnapshotState.Failed;
        }

        return pod.Status?.Phase switch
        {
            "Succeeded" => SnapshotState.Verified,
            "Failed" => SnapshotState.Failed,
            _ => SnapshotState.UnderWay,
        };
    }

    private static SnapshotProof? ReadProof(string words)
    {
        try
        {
            return JsonSerializer.Deserialize<SnapshotProof>(words);
        }
        catch (JsonException)
        {
            // Anybody may put a pod of this name there.
            return null;
        }
    }

    private static int SecondsOf(V1ContainerStatus? ended) =>
        ended?.State?.Terminated is { StartedAt: { } from, FinishedAt: { } to } ? (int)(to - from).TotalSeconds : 0;
}

/// <summary>A program of a pod that runs.</summary>
public sealed record RunningTool(string Container, DateTimeOffset Since);

public enum SnapshotState
{
    UnderWay,

    /// <summary>
    /// Saved, opened and restored into a scratch folder, by etcd's own tool, which compares its checksum; and served by an etcd, where
    /// <see cref="SnapshotLive.Served"/> says so.
    /// </summary>
    Verified,

    Failed,
}
