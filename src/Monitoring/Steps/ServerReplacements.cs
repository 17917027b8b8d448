using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Reconcile.Restarts;
using k8s.Models;

namespace GitOpsOperator.Monitoring.Steps;

/// <summary>
/// Identifies the steps that must pass the restart gate. A new template passes it too, because an evicted pod gets the template at once.
/// </summary>
public sealed class ServerReplacements(ServerComparison context, ServerRendering rendering, KubernetesView? view)
{
    public PodReplacement? Find(ServerStep step) =>
        step switch
        {
            ServerStep.Restart restart => FindForRestart(context.Live.FindShard(restart.Shard)!, restart.PodUid),
            ServerStep.ApplySet { IsNew: false, Replicas: > 0 } update => FindForTemplate(update.Shard, step.Purpose),
            ServerStep.OrphanStatefulSet orphan => FindForTemplate(orphan.Shard, step.Purpose),
            ServerStep.TakeOver takeOver => FindForTemplate(takeOver.Shard, step.Purpose),
            _ => null,
        };

    /// <summary>The first shard represents all shards, because their templates differ only in the shard number.</summary>
    public ProposedPod? FindProposedPod()
    {
        var isApplied = context.Pods.IsRolledOut || (context.Live.FindShard(0) is { } shard && context.Pods.IsTemplateAsDesired(shard));
        if (isApplied || context.Desired.Paused || context.FilePlan.Desired is null)
        {
            return null;
        }

        return ProposedPod.Replacing(DescribePod(context.Desired, rendering.RenderStatefulSet(shard: 0, replicas: 1)), view);
    }

    /// <summary>Every object that the spec does not name is generated.</summary>
    private static NewPod DescribePod(ServersDesired desired, V1StatefulSet set)
    {
        var spec = desired.Spec.ToString();
        return new(set, IsGenerated: name => !spec.Contains($"\"{name}\"", StringComparison.Ordinal));
    }

    private PodReplacement? FindForRestart(ShardLive shard, string podUid)
    {
        var working = shard.Replicas.RemoveAll(IsDown);
        if (working.FirstOrDefault(candidate => candidate.PodUid == podUid) is not { } replica)
        {
            return null;
        }

        // The live template can differ from the rendering after an operator upgrade or a manual edit. In a plan, it may be outdated.
        var liveSet = view?.StatefulSets.Find(context.Live.Cluster.Namespace, context.Names.GetShardName(shard.Index));
        var isCurrent = liveSet?.Spec is not null && liveSet.GetAnnotation(ObjectLabels.SpecHashAnnotation) == shard.Set?.Hash;
        return Describe(shard, replica, isCurrent ? liveSet : null, isLastServing: working.Length == 1) with
        {
            Test = working.Length == 1 && HasUntestedFiles(shard, replica) ? CreateTest(shard) : null,
        };
    }

    private PodReplacement? FindForTemplate(int index, StepPurpose purpose)
    {
        var shard = context.Live.FindShard(index)!;
        var working = shard.Replicas.RemoveAll(IsDown);
        var isProven = working.Any(replica => replica.TemplateHash == context.Pods.GetTemplateHash(index));
        var keepsTemplate = !shard.Set!.IsUpstream && context.Pods.IsTemplateAsDesired(shard);
        if (keepsTemplate || isProven)
        {
            return null;
        }

        // A DaemonSet immediately deletes its pods on all nodes that the new template excludes.
        var isLastServing = working.Length <= 1 || context.Desired.Replicas == 1 || context.Desired.OnEachNode;
        return Describe(shard, working.FirstOrDefault() ?? shard.Replicas.FirstOrDefault(), set: null, isLastServing) with
        {
            IsRepair = purpose == StepPurpose.Repair || (working.IsEmpty && !MayRecover(shard)),
            Test = shard.Set.IsUpstream && working.Length == 1 ? CreateTest(shard) : null,
        };
    }

    /// <summary>A pod that is only being recreated, as after an eviction, must not get an untested template.</summary>
    private static bool MayRecover(ShardLive shard) =>
        shard.Set is { Replicas: > 0, PodRefusal: null }
        && !shard.Replicas.Any(replica => replica.IsFailing || replica.IsNodeUnresponsive || replica.StartError is not null);

    private static bool IsDown(ReplicaLive replica) => ProcessComparison.GetAvailability(replica) == Availability.Down;

    private PodReplacement Describe(ShardLive shard, ReplicaLive? replica, V1StatefulSet? set, bool isLastServing) =>
        new(
            context.Live.Cluster,
            replica is null ? context.Names.GetPodName(shard.Index, 0) : context.GetPodName(shard, replica),
            DescribePod(context.Desired, set ?? rendering.RenderStatefulSet(shard.Index, replicas: 1)),
            context.Pods.DesiredHash,
            context.Desired.Source.Approvals
        )
        {
            IsLastServing = isLastServing,
            FirstFileFlag = rendering.FirstFileFlag,
        };

    /// <summary>A replica has proven the files only if it loads them from this operator, and runs the desired minor version.</summary>
    private bool HasUntestedFiles(ShardLive shard, ReplicaLive replica)
    {
        var keepsMinorVersion =
            replica.Server?.Version.Split('.').Take(2).SequenceEqual(context.Pods.DesiredVersion.Split('.').Take(2)) == true;
        return replica.TemplateHash is null || (replica.TemplateHash != shard.Set?.TemplateHash && !keepsMinorVersion);
    }

    /// <summary>An agent of a DaemonSet generates its configuration when it starts, so there is no file to test.</summary>
    private ConfigurationTest? CreateTest(ShardLive shard) =>
        context.Desired.OnEachNode
            ? null
            : new(
                $"{context.Messages.Validator} {context.Pods.DesiredVersion}",
                [.. rendering.ListCheckCommands(context.FilePlan.ToLoad ?? context.FilePlan.Desired!, shard.Index)],
                $"{context.Live.PublishedDigest} {context.FilePlan.Desired?.Digest}",
                ServerBlockers.ConfigurationCheckFailed,
                output => rendering.MaskSecrets(output, shard.Index)
            );
}
