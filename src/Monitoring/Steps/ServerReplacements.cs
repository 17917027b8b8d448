using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Members.Volumes;
using GitOpsOperator.Reconcile.Preflight.Restarts;

namespace GitOpsOperator.Monitoring.Steps;

/// <summary>
/// Identifies the steps that must pass the restart gate. A new template passes it too, because an evicted pod gets the template at once.
/// </summary>
public sealed class ServerReplacements(ServerComparison context, ServerRendering rendering, KubernetesView? view)
{
    public PodReplacement? FindReplacement(ServerStep step) =>
        step switch
        {
            ServerStep.Restart restart => FindReplacementForRestart(context.Live.FindShard(restart.Shard)!, restart.PodUid),
            ServerStep.ApplySet { IsNew: false, Replicas: > 0 } update => FindReplacementForTemplate(update.Shard, step.Purpose),
            ServerStep.Common(OrphanStatefulSet orphan) => FindReplacementForTemplate(orphan.Index, step.Purpose),
            ServerStep.TakeOver takeOver => FindReplacementForTemplate(takeOver.Shard, step.Purpose),
            _ => null,
        };

    /// <summary>The first shard represents all shards, because their templates differ only in the shard number.</summary>
    public ProposedPod? FindProposedPod()
    {
        // A lost workload is recreated even if only some of its pods can start.
        if (context.Pods.IsRolledOut || context.Live.Shards.Any(context.HasLostWorkload))
        {
            return null;
        }

        var isTemplateApplied = context.Live.FindShard(0) is { } firstShard && context.Pods.IsTemplateAsDesired(firstShard);
        var needsNewPods = !isTemplateApplied || AddsReplicas();
        if (!needsNewPods || context.Desired.Paused || context.FilePlan.DesiredFiles is null)
        {
            return null;
        }

        return ProposedPod.Replacing(CreateNewPod(context.Desired, rendering.RenderStatefulSet(shard: 0, replicas: 1)), view);
    }

    /// <summary>A pending scale-up must not hold back the repair of a failing replica.</summary>
    private bool AddsReplicas() =>
        !context.Desired.OnEachNode
        && !context.Pods.OutdatedReplicas.Any(outdated => outdated.Replica.IsFailing)
        && context.Pods.DesiredShardIndexes.Any(index => (context.Live.FindShard(index)?.Set?.Replicas ?? 0) < context.Desired.Replicas);

    /// <summary>Every object that the spec does not name is generated.</summary>
    private static NewPod CreateNewPod(ServersDesired desired, V1StatefulSet statefulSet)
    {
        var spec = desired.Spec.ToString();
        return new(statefulSet, IsGenerated: name => !spec.Contains($"\"{name}\"", StringComparison.Ordinal));
    }

    private PodReplacement? FindReplacementForRestart(ShardLive shard, string podUid)
    {
        var workingReplicas = shard.Replicas.RemoveAll(IsDown);
        if (workingReplicas.FirstOrDefault(candidate => candidate.PodUid == podUid) is not { } replica)
        {
            return null;
        }

        // The live template can differ from the rendering after an operator upgrade or a manual edit. In a plan, it may be outdated.
        var liveSet = view?.StatefulSets.Find(context.Live.Cluster.Namespace, context.Names.GetShardName(shard.Index));
        var isLiveSetCurrent = liveSet?.Spec is not null && liveSet.GetAnnotation(ObjectLabels.SpecHashAnnotation) == shard.Set?.Hash;
        var currentSet = isLiveSetCurrent ? liveSet : null;
        var isLastServing = !shard.RetainedReplicas.Any(peer => peer != replica && !IsDown(peer));
        var replacement = CreateReplacement(shard, replica, currentSet, isLastServing);
        var needsTest = isLastServing && HasUntestedFiles(shard, replica);
        return replacement with { Test = needsTest ? CreateConfigurationTest(shard) : null };
    }

    private PodReplacement? FindReplacementForTemplate(int shardIndex, StepPurpose purpose)
    {
        var shard = context.Live.FindShard(shardIndex)!;
        var workingReplicas = shard.Replicas.RemoveAll(IsDown);
        var isTemplateProven = workingReplicas.Any(replica => replica.TemplateHash == context.Pods.GetTemplateHash(shardIndex));
        var keepsTemplate = !shard.Set!.IsUpstream && context.Pods.IsTemplateAsDesired(shard);
        if (keepsTemplate || isTemplateProven)
        {
            return null;
        }

        // A DaemonSet immediately deletes its pods on all nodes that the new template excludes.
        var isLastServing = workingReplicas.Length <= 1 || context.Desired.Replicas == 1 || context.Desired.OnEachNode;
        var representativeReplica = workingReplicas.FirstOrDefault() ?? shard.Replicas.FirstOrDefault();
        var isPermanentlyDown = workingReplicas.IsEmpty && !MayRecover(shard);
        var needsTest = shard.Set.IsUpstream && workingReplicas.Length == 1;
        return CreateReplacement(shard, representativeReplica, statefulSet: null, isLastServing) with
        {
            IsRepair = purpose == StepPurpose.Repair || isPermanentlyDown,
            Test = needsTest ? CreateConfigurationTest(shard) : null,
        };
    }

    /// <summary>A pod that is only being recreated, as after an eviction, must not get an untested template.</summary>
    private static bool MayRecover(ShardLive shard) =>
        shard.Set is { Replicas: > 0, PodRefusal: null }
        && !shard.Replicas.Any(replica => replica.IsFailing || replica.IsNodeUnresponsive || replica.StartError is not null);

    private static bool IsDown(ReplicaLive replica) => ProcessComparison.GetAvailability(replica) == Availability.Down;

    private PodReplacement CreateReplacement(ShardLive shard, ReplicaLive? replica, V1StatefulSet? statefulSet, bool isLastServing)
    {
        var podName = replica is null ? context.Names.GetPodName(shard.Index, ordinal: 0) : context.GetPodName(shard, replica);
        var newPod = CreateNewPod(context.Desired, statefulSet ?? rendering.RenderStatefulSet(shard.Index, replicas: 1));
        return new(context.Live.Cluster, podName, newPod, context.Pods.DesiredHash, context.Desired.Source.Approvals)
        {
            IsLastServing = isLastServing,
            FirstFileFlag = rendering.FirstFileFlag,
        };
    }

    /// <summary>A replica has proven the files only if it loads them from this operator, and runs the desired minor version.</summary>
    private bool HasUntestedFiles(ShardLive shard, ReplicaLive replica)
    {
        var isPodOfOtherOperator = replica.TemplateHash is null;
        if (isPodOfOtherOperator)
        {
            return true;
        }

        var keepsMinorVersion = replica.Server is { } server && HaveSameMinorVersion(server.Version, context.Pods.DesiredVersion);
        return replica.TemplateHash != shard.Set?.TemplateHash && !keepsMinorVersion;
    }

    private static bool HaveSameMinorVersion(string runningVersion, string desiredVersion) =>
        runningVersion.Split('.').Take(2).SequenceEqual(desiredVersion.Split('.').Take(2));

    /// <summary>An agent of a DaemonSet generates its configuration when it starts, so there is no file to test.</summary>
    private ConfigurationTest? CreateConfigurationTest(ShardLive shard)
    {
        if (context.Desired.OnEachNode)
        {
            return null;
        }

        var toolAndVersion = $"{context.Messages.Validator} {context.Pods.DesiredVersion}";
        var filesToTest = context.FilePlan.FilesToLoad ?? context.FilePlan.DesiredFiles!;
        var publishedAndDesiredDigests = $"{context.Live.PublishedDigest} {context.FilePlan.DesiredFiles?.Digest}";
        return new(
            toolAndVersion,
            [.. rendering.ListCheckCommands(filesToTest, shard.Index)],
            publishedAndDesiredDigests,
            ServerBlockers.ConfigurationCheckFailed,
            output => rendering.MaskSecrets(output, shard.Index)
        );
    }
}
