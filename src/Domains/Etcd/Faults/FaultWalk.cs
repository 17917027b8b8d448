using System.Security.Cryptography;
using System.Text.Json;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Recording;

namespace GitOpsOperator.Domains.Etcd.Faults;

/// <summary>
/// Simulates faults at every point of a plan, one fault at a time. A fault kills a member, wipes a member's data, removes a member's node,
/// or kills the operator in the middle of a step. The real planner then handles the fault in the same simulation that produced the plan.
/// </summary>
internal sealed class FaultWalk(
    EtcdDesired desired,
    EtcdHashes hashes,
    Func<EtcdDesired, EtcdLive, Decision<EtcdStep>> decide,
    TimeProvider time,
    int maxStates,
    TimeSpan maxTime
)
{
    private readonly EtcdModel _model = new(desired, hashes);

    private readonly Dictionary<string, Outcome> _outcomes = new(StringComparer.Ordinal);

    /// <summary>The cached digests of the objects that several states share.</summary>
    private readonly Dictionary<object, string> _digests = new(ReferenceEqualityComparer.Instance);
    private readonly long _startedAt = time.GetTimestamp();
    private int _states;
    private int _statesWithQuorum;
    private bool _isComplete = true;

    public FaultFindings SimulateFaults(EtcdLive initialState)
    {
        // The result must not depend on the moment at which each member was queried.
        var (moments, steps) = SimulatePlan(EtcdModel.ReplicateLog(initialState));
        var scenarios = moments.SelectMany(moment => InjectFaults(moment).Select(state => (moment.Number, Live: state))).ToArray();
        var outcomeCounts = new SortedDictionary<string, int>(StringComparer.Ordinal);
        var stoppedByRepair = 0;
        foreach (var (_, live) in scenarios)
        {
            var outcome = SimulateRecovery(live);
            outcomeCounts[outcome.End] = outcomeCounts.GetValueOrDefault(outcome.End) + 1;
            stoppedByRepair += EtcdModel.HasQuorum(live) && outcome.LosesQuorum ? 1 : 0;
        }

        var weakSteps = scenarios.Where(scenario => !EtcdModel.HasQuorum(scenario.Live)).Select(scenario => scenario.Number);
        return new(
            moments.Count,
            _states,
            _statesWithQuorum,
            [.. weakSteps.Distinct().Order()],
            steps,
            stoppedByRepair,
            outcomeCounts.ToImmutableSortedDictionary(StringComparer.Ordinal),
            _isComplete
        );
    }

    private (List<Moment> Moments, int Steps) SimulatePlan(EtcdLive initialState)
    {
        var moments = new List<Moment>();
        var stepNumber = 0;
        var live = initialState;
        while (moments.Count < maxStates)
        {
            var isNewState = _outcomes.TryAdd(ComputeStateKey(live), new(FaultFindings.AsPlanned, LosesQuorum: false));
            if (!isNewState)
            {
                break;
            }

            var (after, step, _) = Advance(live, canExpireGrace: false);
            moments.Add(new(live, stepNumber, step, after));
            if (after is null)
            {
                break;
            }

            var isMajorStep = step is not null && !step.Describe(live).IsMinor;
            stepNumber += isMajorStep ? 1 : 0;
            live = after;
        }

        return (moments, stepNumber);
    }

    private static IEnumerable<EtcdLive> InjectFaults(Moment moment)
    {
        var live = moment.Live;
        Func<MemberLive, MemberLive>[] faults = [UnresponsiveMember.MakeUnresponsive, MemberFaults.WithoutData, MemberFaults.WithoutNode];
        foreach (var member in live.Members.Where(member => member is { Pod: not null, Entry.Started: true }))
        {
            foreach (var injectedFault in faults)
            {
                yield return EtcdModel.ElectLeader(EtcdModel.ChangeMember(live, member.Index, injectedFault)) with
                {
                    Settled = false,
                };
            }
        }

        if (moment is { Step: { } step, After: { } after })
        {
            foreach (var partialState in InterruptedStep.ListPartialStates(live, step, after))
            {
                yield return partialState with
                {
                    Settled = false,
                };
            }
        }
    }

    /// <summary>Returns the outcome for the cluster if no further fault occurs.</summary>
    private Outcome SimulateRecovery(EtcdLive faultyState)
    {
        var path = new List<(string Key, bool HasQuorum)>();
        var outcome = WalkToOutcome(faultyState, path);
        foreach (var (key, hasQuorum) in Enumerable.Reverse(path))
        {
            outcome = outcome with { LosesQuorum = outcome.LosesQuorum || !hasQuorum };
            _outcomes[key] = outcome;
        }

        return outcome;
    }

    private Outcome WalkToOutcome(EtcdLive live, List<(string Key, bool HasQuorum)> path)
    {
        while (true)
        {
            var key = ComputeStateKey(live);
            if (_outcomes.TryGetValue(key, out var knownOutcome))
            {
                return knownOutcome;
            }

            // If this state is visited again before its outcome is known, the path is an endless cycle.
            _outcomes[key] = new(FaultFindings.Never, LosesQuorum: false);
            var hasQuorum = EtcdModel.HasQuorum(live);
            path.Add((key, hasQuorum));
            _states++;
            _statesWithQuorum += hasQuorum ? 1 : 0;
            if (_states >= maxStates || time.GetElapsedTime(_startedAt) >= maxTime)
            {
                _isComplete = false;
                return new(FaultFindings.Unknown, LosesQuorum: false);
            }

            var (after, _, finalOutcome) = Advance(live, canExpireGrace: true);
            if (after is null)
            {
                return new(finalOutcome!, LosesQuorum: false);
            }

            live = after;
        }
    }

    /// <summary>
    /// Returns the next state, which results from an operator step or from the simulated progress of Kubernetes and etcd. If no state
    /// follows, returns the final outcome.
    /// </summary>
    private (EtcdLive? After, EtcdStep? Step, string? End) Advance(EtcdLive live, bool canExpireGrace)
    {
        var decision = decide(desired, EtcdModel.SimulateObservation(live));
        if (decision is Decision<EtcdStep>.Act { Step: var step } && EtcdModel.IsAcceptedByEtcd(live, step))
        {
            return (ClearStartedFlag(EtcdForecast.SimulateStep(desired, _model, live, step)), step, End: null);
        }

        if (decision is Decision<EtcdStep>.Converged)
        {
            return (After: null, Step: null, End: FaultFindings.AsPlanned);
        }

        var laterState = EtcdForecast.SimulateProgress(desired, _model, live);
        if (!ReferenceEquals(laterState, live))
        {
            return (laterState, Step: null, End: null);
        }

        var afterGrace = canExpireGrace ? EtcdModel.ExpireGracePeriods(live) : live;
        return ReferenceEquals(afterGrace, live)
            ? (After: null, Step: null, End: decision.Blocker?.Rule ?? ReconcileBlockers.Waiting.Id)
            : (After: afterGrace, Step: null, End: null);
    }

    /// <summary>Clears <c>HasStarted</c> to merge states that differ only in this flag, which affects only maintenance windows.</summary>
    private static EtcdLive ClearStartedFlag(EtcdLive live) =>
        live.Record is { HasStarted: true } record ? live with { Record = record with { HasStarted = false } } : live;

    /// <summary>
    /// Returns a key that covers the planner's entire input, so that two states are merged only if the planner cannot distinguish them.
    /// Consecutive states share the cluster record and most members, so each of those objects is serialized only once.
    /// </summary>
    private string ComputeStateKey(EtcdLive live)
    {
        var partDigests = live.Members.Select(GetCachedDigest).Prepend(GetCachedDigest(live.Record));
        var remainderDigest = ComputeDigest(live with { Record = null, Members = [] });
        return string.Join(' ', partDigests.Append(remainderDigest));
    }

    private string GetCachedDigest(object? part)
    {
        if (part is null)
        {
            return "";
        }

        if (!_digests.TryGetValue(part, out var digest))
        {
            digest = ComputeDigest(part);
            _digests[part] = digest;
        }

        return digest;
    }

    private static string ComputeDigest(object part) =>
        Convert.ToBase64String(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(part, PassRecorder.Options)));

    /// <param name="LosesQuorum">Whether the cluster lacks quorum in this state or a later one.</param>
    private readonly record struct Outcome(string End, bool LosesQuorum);

    /// <param name="Number">The number of the most recently started step.</param>
    /// <param name="Step">The operator's next step. Null if the model advances without the operator.</param>
    private sealed record Moment(EtcdLive Live, int Number, EtcdStep? Step, EtcdLive? After);
}
