using System.Globalization;
using System.Text.Json;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Corrections;

/// <summary>A simulated cluster in which every operation succeeds, except for the failures that one mistake causes.</summary>
/// <param name="getEffect">Returns the failure that a spec causes, or null if the spec can be applied.</param>
internal sealed class CorrectionWorld(EtcdLive start, Func<EtcdSpec, Effect?> getEffect)
{
    private const int MaxSteps = 2000;

    /// <summary>The specs, keyed by the hash of the objects that were rendered from them.</summary>
    private readonly Dictionary<string, EtcdSpec> _specsByHash = [];

    public EtcdLive Truth { get; set; } = start;

    /// <summary>The steps that the operator has run.</summary>
    public List<EtcdStep> Steps { get; } = [];

    private EtcdHashes Hashes =>
        new(
            (desired, index) => RecordHash(desired, string.Create(CultureInfo.InvariantCulture, $"{Text(desired)}/{index}")),
            (desired, _) => RecordHash(desired, Text(desired)),
            (desired, least) =>
                new SharedObjectsLive(
                    "peers",
                    JsonSerializer.Serialize(desired.Spec.ClientService),
                    string.Create(CultureInfo.InvariantCulture, $"min {least}")
                )
        );

    /// <summary>Runs the planner and the simulation until the cluster state stops changing.</summary>
    /// <returns>The planner's final decision. If Kubernetes keeps rejecting a step, the decision is to run that step.</returns>
    public Decision<EtcdStep> Rest(EtcdDesired desired)
    {
        var model = new EtcdModel(desired, Hashes);
        for (var turn = 0; turn < MaxSteps; turn++)
        {
            var decision = EtcdPlanner.Decide(desired, ObservableStateValidator.Checked(Seen()), Hashes).Decision;
            var before = Truth;
            if (decision is Decision<EtcdStep>.Act { Step: var step } && !IsRefused(step))
            {
                Steps.Add(step);
                Truth = Marred(model.ApplyTo(Truth, step));
                continue;
            }

            Truth = Advance(model);
            if (Same(before, Truth))
            {
                return decision;
            }
        }

        throw new InvalidOperationException($"It does not come to rest: {string.Join("\n", Steps.TakeLast(30))}");
    }

    /// <summary>Simulates deleting a member's pod. The replacement pod uses the same template.</summary>
    public void DeletePod(int index) =>
        Truth = EtcdModel.ElectLeader(
            Marred(
                EtcdModel.ChangeMember(Truth, index, member =>
                    member with
                    {
                        Pod = member.Pod! with { Ready = false },
                        Endpoint = new EndpointLive.Unreachable(false),
                    }
                )
            )
        );

    private EtcdLive Advance(EtcdModel model)
    {
        // The missing issuer Secret is never created.
        if (
            Effect() == GitOpsOperator.Domains.Etcd.Tests.Planning.Corrections.Effect.AuthorityIsMissing
            && Truth.Certificates is { Authority: null }
        )
        {
            return Truth;
        }

        if (Truth.Snapshot is { State: SnapshotState.InProgress } && FindSnapshotFailure() is { } error)
        {
            return Truth with { Snapshot = error };
        }

        return Marred(model.Advance(Truth));
    }

    private SnapshotLive? FindSnapshotFailure() =>
        Effect() switch
        {
            GitOpsOperator.Domains.Etcd.Tests.Planning.Corrections.Effect.SnapshotsFail => Truth.Snapshot! with
            {
                State = SnapshotState.Failed,
                Error = "store: access denied",
            },
            GitOpsOperator.Domains.Etcd.Tests.Planning.Corrections.Effect.NotPulled => Truth.Snapshot! with
            {
                WaitingReason = "ErrImagePull",
                CannotStart = true,
                HasTestServerFailed = true,
            },
            _ => null,
        };

    /// <summary>Returns the failure that the accepted spec causes, or null if there is no failure.</summary>
    private Effect? Effect() => Truth.Record?.Accepted is { Spec: var spec } ? getEffect(spec) : null;

    private bool IsRefused(EtcdStep step) =>
        Effect() switch
        {
            GitOpsOperator.Domains.Etcd.Tests.Planning.Corrections.Effect.ServicesAreRefused => step is EtcdStep.ApplyShared,
            GitOpsOperator.Domains.Etcd.Tests.Planning.Corrections.Effect.PolicyIsRefused => step is EtcdStep.ApplyNetworkPolicy,
            GitOpsOperator.Domains.Etcd.Tests.Planning.Corrections.Effect.MembersAreRefused => step
                is EtcdStep.UpdateMember
                    or EtcdStep.StartMember
                    or EtcdStep.StartSeed
                    or EtcdStep.RestoreMember,
            _ => false,
        };

    /// <summary>Marks the pods that were created from the bad manifest as having been down for a long time.</summary>
    private EtcdLive Marred(EtcdLive live)
    {
        var marred = live with { Members = [.. live.Members.Select(Marred)] };
        return marred.Members.SequenceEqual(live.Members) ? live : EtcdModel.ElectLeader(marred);
    }

    private MemberLive Marred(MemberLive member)
    {
        if (
            !MemberHealth.IsUnresponsive(member)
            || (member.Pod?.SpecHash ?? member.StatefulSet?.SpecHash) is not { } hash
            || member.Pod is { Terminating: true }
            || member.StatefulSet is { Terminating: true }
            || !_specsByHash.TryGetValue(hash, out var spec)
        )
        {
            return member;
        }

        var pod = member.Pod;
        var heldUp = new EndpointLive.Unreachable(false) { CannotStart = true };
        return getEffect(spec) switch
        {
            GitOpsOperator.Domains.Etcd.Tests.Planning.Corrections.Effect.OnNoNode when pod is not null => member with
            {
                Pod = pod with { Phase = PodPhase.Pending, Node = null, NodeNotReadyReason = "no node takes its pod" },
                Endpoint = heldUp,
            },
            GitOpsOperator.Domains.Etcd.Tests.Planning.Corrections.Effect.NotPulled when pod is not null => member with
            {
                Pod = pod with { Phase = PodPhase.Pending, Problem = "ErrImagePull", WaitingReason = "ErrImagePull" },
                Endpoint = heldUp,
            },
            GitOpsOperator.Domains.Etcd.Tests.Planning.Corrections.Effect.NotStarted when pod is not null => member with
            {
                Pod = pod with { Phase = PodPhase.Pending, Node = "node-1", WaitingReason = "its container is not started" },
                Endpoint = heldUp,
            },
            GitOpsOperator.Domains.Etcd.Tests.Planning.Corrections.Effect.Crashes when pod is not null => member with
            {
                Pod = pod with { Problem = "etcd exited with 1" },
                Endpoint = new EndpointLive.Unreachable(true),
            },
            GitOpsOperator.Domains.Etcd.Tests.Planning.Corrections.Effect.NoPodIsCreated => member with
            {
                Pod = null,
                StatefulSet = member.StatefulSet! with { PodRefusal = "exceeded quota" },
                Endpoint = heldUp,
            },
            _ => member,
        };
    }

    /// <summary>
    /// Returns the state that the operator observes. A member is unreachable if its labels block the operator's connections.
    /// </summary>
    private EtcdLive Seen()
    {
        var seen = Truth with
        {
            Members =
            [
                .. Truth.Members.Select(member =>
                    member.Pod is { Ready: true, SpecHash: { } hash }
                    && _specsByHash.TryGetValue(hash, out var spec)
                    && getEffect(spec) == GitOpsOperator.Domains.Etcd.Tests.Planning.Corrections.Effect.OutOfReach
                        ? member with
                        {
                            Endpoint = new EndpointLive.Unreachable(false) { CannotStart = true },
                        }
                        : member
                ),
            ],
        };
        if (seen.Members.Any(member => MemberHealth.GetStatus(member) is { ServesLinearizableReads: true }) || seen.Membership is null)
        {
            return EtcdModel.HasQuorum(Truth) ? seen : EtcdModel.WithoutMembership(seen);
        }

        return EtcdModel.WithoutMembership(seen);
    }

    private static bool Same(EtcdLive before, EtcdLive after) =>
        ReferenceEquals(before, after)
        || (
            before.Members.SequenceEqual(after.Members)
            && before.IsSettled == after.IsSettled
            && before.Snapshot == after.Snapshot
            && before.SnapshotClaim == after.SnapshotClaim
            && ReferenceEquals(before.Certificates, after.Certificates)
        );

    private string RecordHash(EtcdTarget desired, string hash)
    {
        _specsByHash[hash] = desired.Spec;
        return hash;
    }

    /// <summary>Serializes all settings that determine a member's pod.</summary>
    private static string Text(EtcdTarget desired) =>
        JsonSerializer.Serialize(
            new
            {
                desired.Spec.Image,
                desired.Spec.Pods,
                desired.Spec.Options,
                desired.Spec.Resources,
                desired.Transport.HasPeerCertificates,
                desired.Transport.Clients,
                desired.Transport.TrustedKeys,
            }
        );
}
