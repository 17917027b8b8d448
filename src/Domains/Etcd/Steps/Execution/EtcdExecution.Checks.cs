using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Domains.Etcd.Live.Observing;
using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Domains.Etcd.Steps.Execution;

/// <summary>Checks the current state right before a write, because the observation may be several seconds old.</summary>
internal sealed partial class EtcdExecution
{
    /// <summary>
    /// A leader must transfer leadership before it restarts. An election may have happened after the last observation, and even a member
    /// that was down may be the leader now.
    /// </summary>
    private async Task ConfirmRestartAsync(MemberLive member, EtcdVersion version, CancellationToken cancellationToken)
    {
        var status = MemberHealth.IsHealthyVoter(member)
            ? await GetEndpoint(member.Index).GetStatusAsync(cancellationToken)
            : await QueryStatusAsync(member.Index, cancellationToken);
        var obstacle = status switch
        {
            null => null,
            _ when status.LeaderId == status.MemberId && EtcdStep.UpdateMember.CountVoters(Live) != 1 => "is now the leader",
            _ when MemberHealth.HasNoProcess(member) => "is running again",
            _ when IsDataTooNew(member, status, version) =>
                $"runs etcd {status.Version}, and its data may not be compatible with {version.MinorRelease}",
            _ => null,
        };
        if (obstacle is not null)
        {
            throw new StepStoppedException($"{Names.GetMemberName(member.Index)} {obstacle}");
        }
    }

    /// <summary>
    /// The planner has already checked the data, but the storage version may have changed in the meantime. The member may also have been
    /// unresponsive during the planner's check.
    /// </summary>
    private static bool IsDataTooNew(MemberLive member, EndpointStatus status, EtcdVersion target)
    {
        if (status.StorageVersion is { } storageVersion && storageVersion.HasNewerMinorThan(target))
        {
            return true;
        }

        return MemberHealth.IsUnresponsive(member)
            && EtcdVersion.TryParse(status.Version, out var version)
            && version.HasNewerMinorThan(target);
    }

    /// <summary>Reads the PVC from the API server, because a lagging watch would miss a recent deletion.</summary>
    private async Task ConfirmClaimAsync(MemberLive member, CancellationToken cancellationToken)
    {
        if (member.Claim is not { } observedClaim)
        {
            return;
        }

        var claimName = Names.GetClaimName(member.Index);
        var claim = await OwnedObjects.FindAsync(Kinds.Claims, GetKey(claimName), cancellationToken);
        var isClaimIntact = claim is { Metadata.DeletionTimestamp: null };
        var remainingClaim = claim is null ? null : observedClaim with { Terminating = true };
        if (!isClaimIntact && VolumeHealth.HoldsData(member with { Claim = remainingClaim }))
        {
            throw new StepStoppedException($"PVC {claimName} has been deleted");
        }
    }

    /// <summary>Writing the record can take long enough for a voter to fail. Pausing another voter could then cost the quorum.</summary>
    private async Task ConfirmVotersAsync(EtcdRecord original, CancellationToken cancellationToken)
    {
        async Task<string?> FindChangeAsync(MemberLive voter) =>
            await QueryStatusAsync(voter.Index, cancellationToken) switch
            {
                null => $"{Names.GetMemberName(voter.Index)} is not responding",
                var status => status.LeaderId == MemberHealth.GetStatus(voter)?.LeaderId ? null : "the etcd leader has changed",
            };

        var changes = await Task.WhenAll(Live.Voters.Where(MemberHealth.IsHealthyVoter).Select(FindChangeAsync));
        if (changes.FirstOrDefault(change => change is not null) is { } voterChange)
        {
            // Restore the record, so that the maintenance run does not skip this member.
            await SendAsync([new Write.Store(original)], cancellationToken);
            throw new StepStoppedException(voterChange);
        }
    }

    private async Task AwaitDnsAsync(MemberLive member, CancellationToken cancellationToken)
    {
        const string WaitingForDns = "waiting for the pod's DNS record, which peers need to verify the new member";
        var startError = member.Pod?.NodeNotReadyReason ?? member.StatefulSet?.PodRefusal;
        if (startError is not null || member.Pod is null)
        {
            throw new StepStoppedException(startError ?? WaitingForDns);
        }

        var pod = await OwnedObjects.FindAsync(Kinds.Pods, GetKey(Names.GetPodName(member.Index)), cancellationToken);
        if (pod is not { Status.PodIP.Length: > 0, Metadata.DeletionTimestamp: null })
        {
            throw new StepStoppedException(
                member.Pod.WaitingReason is { } reason ? $"the pod has no IP address yet: {reason}" : WaitingForDns
            );
        }

        dnsDelay.StartUnlessRunning(Live.Cluster, pod.Metadata.Uid);
        if (!dnsDelay.HasElapsed(Live.Cluster))
        {
            throw new StepStoppedException(WaitingForDns);
        }
    }

    /// <summary>Queries a member's current status, ignoring the last observation. Returns null if the member does not respond.</summary>
    private async Task<EndpointStatus?> QueryStatusAsync(int memberIndex, CancellationToken cancellationToken)
    {
        try
        {
            return await GetEndpoint(memberIndex).GetStatusAsync(cancellationToken);
        }
        catch (EtcdCallException)
        {
            // An unresponsive member is a valid result of this query.
            return null;
        }
    }

    /// <summary>
    /// A member is alive if it responds or if its pod is ready. A ready pod that does not respond indicates a network problem between the
    /// operator and the member.
    /// </summary>
    private async Task<bool> IsAliveAsync(int memberIndex, CancellationToken cancellationToken)
    {
        if (await QueryStatusAsync(memberIndex, cancellationToken) is not null)
        {
            return true;
        }

        var pod = await OwnedObjects.FindAsync(Kinds.Pods, GetKey(Names.GetPodName(memberIndex)), cancellationToken);
        return pod is not null && EtcdPod.Read(pod, sealedAt: null) is { Ready: true, Terminating: false };
    }
}
