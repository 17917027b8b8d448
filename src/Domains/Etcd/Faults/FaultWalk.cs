using System.Collections.Immutable;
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
/// <param name="next">The planner's decision function.</param>
/// <param name="maxTime">The time limit for exploring states.</param>
internal sealed class FaultWalk(
    EtcdDesired desired,
    EtcdHashes hashes,
    Func<EtcdDesired, EtcdLive, Decision<EtcdStep>> next,
    TimeProvider time,
    int maxStates,
    TimeSpan maxTime
)
{
    private readonly EtcdModel _model = new(desired, hashes);

    /// <summary>The outcome of each visited state.</summary>
    private readonly Dictionary<string, Outcome> _outcomes = new(StringComparer.Ordinal);

    /// <summary>The cached digests of the objects that several states share.</summary>
    private readonly Dictionary<object, string> _parts = new(ReferenceEqualityComparer.Instance);
    private readonly long _began = time.GetTimestamp();
    private int _states;
    private int _served;
    private bool _isComplete = true;

    public FaultFindings Walk(EtcdLive start)
    {
        // The result must not depend on the moment at which each member was queried.
        var (moments, steps) = Plan(EtcdModel.Replicate(start));
        var faults = moments.SelectMany(moment => Faults(moment).Select(fault => (moment.Number, Live: fault))).ToArray();
        var ends = new SortedDictionary<string, int>(StringComparer.Ordinal);
        var stoppedByRepair = 0;
        foreach (var (_, live) in faults)
        {
            var outcome = Follow(live);
            ends[outcome.End] = ends.GetValueOrDefault(outcome.End) + 1;
            stoppedByRepair += EtcdModel.HasQuorum(live) && outcome.Stops ? 1 : 0;
        }

        return new(
            moments.Count,
            _states,
            _served,
            [.. faults.Where(fault => !EtcdModel.HasQuorum(fault.Live)).Select(fault => fault.Number).Distinct().Order()],
            steps,
            stoppedByRepair,
            ends.ToImmutableSortedDictionary(StringComparer.Ordinal),
            _isComplete
        );
    }

    /// <summary>
    /// Simulates the plan without faults and returns every intermediate cluster state. Each state carries the number of the most recently
    /// started step.
    /// </summary>
    private (List<Moment> Moments, int Steps) Plan(EtcdLive start)
    {
        var moments = new List<Moment>();
        var number = 0;
        for (var live = start; moments.Count < maxStates; )
        {
            if (!_outcomes.TryAdd(Key(live), new(FaultFindings.AsPlanned, Stops: false)))
            {
                break;
            }

            var (after, step, _) = Continue(live, waits: false);
            moments.Add(new(live, number, step, after));
            if (after is null)
            {
                break;
            }

            number += step is not null && !step.Describe(live).IsMinor ? 1 : 0;
            live = after;
        }

        return (moments, number);
    }

    private static IEnumerable<EtcdLive> Faults(Moment moment)
    {
        var live = moment.Live;
        foreach (var member in live.Members.Where(member => member is { Pod: not null, Entry.Started: true }))
        {
            foreach (
                var fault in (Func<MemberLive, MemberLive>[])
                    [UnresponsiveMember.MakeUnresponsive, MemberFaults.WithoutData, MemberFaults.WithoutNode]
            )
            {
                yield return EtcdModel.Elect(EtcdModel.Change(live, member.Index, fault)) with
                {
                    Settled = false,
                };
            }
        }

        if (moment is { Step: { } step, After: { } after })
        {
            foreach (var half in InterruptedStep.Enumerate(live, step, after))
            {
                yield return half with
                {
                    Settled = false,
                };
            }
        }
    }

    /// <summary>Returns the outcome for the cluster if no further fault occurs.</summary>
    private Outcome Follow(EtcdLive faulty)
    {
        var way = new List<(string Key, bool HasQuorum)>();
        Outcome outcome;
        for (var live = faulty; ; )
        {
            var key = Key(live);
            if (_outcomes.TryGetValue(key, out outcome))
            {
                break;
            }

            // If this state is visited again before its outcome is known, the path is an endless cycle.
            _outcomes[key] = new(FaultFindings.Never, Stops: false);
            var hasQuorum = EtcdModel.HasQuorum(live);
            way.Add((key, hasQuorum));
            _states++;
            _served += hasQuorum ? 1 : 0;
            if (_states >= maxStates || time.GetElapsedTime(_began) >= maxTime)
            {
                _isComplete = false;
                outcome = new(FaultFindings.Unknown, Stops: false);
                break;
            }

            var (after, _, end) = Continue(live, waits: true);
            if (after is null)
            {
                outcome = new(end!, Stops: false);
                break;
            }

            live = after;
        }

        foreach (var (key, hasQuorum) in Enumerable.Reverse(way))
        {
            _outcomes[key] = outcome = outcome with { Stops = outcome.Stops || !hasQuorum };
        }

        return outcome;
    }

    /// <summary>
    /// Returns the next state, which results from an operator step or from the simulated progress of Kubernetes and etcd. If no state
    /// follows, returns the final outcome.
    /// </summary>
    /// <param name="waits">Whether the grace period of unresponsive members may expire.</param>
    private (EtcdLive? After, EtcdStep? Step, string? End) Continue(EtcdLive live, bool waits)
    {
        var decision = next(desired, EtcdModel.Observed(live));
        if (decision is Decision<EtcdStep>.Act { Step: var step } && EtcdModel.IsTaken(live, step))
        {
            return (ClearStartedFlag(EtcdForecast.After(desired, _model, live, step)), step, null);
        }

        if (decision is Decision<EtcdStep>.Converged)
        {
            return (null, null, FaultFindings.AsPlanned);
        }

        if (EtcdForecast.Later(desired, _model, live) is var later && !ReferenceEquals(later, live))
        {
            return (later, null, null);
        }

        return waits && EtcdModel.PastGrace(live) is var past && !ReferenceEquals(past, live)
            ? (past, null, null)
            : (null, null, decision.Blocker?.Rule ?? ReconcileBlockers.Waiting.Id);
    }

    /// <summary>Clears <c>HasBegun</c> to merge states that differ only in this flag. The flag affects only maintenance windows.</summary>
    private static EtcdLive ClearStartedFlag(EtcdLive live) =>
        live.Record is { HasBegun: true } record ? live with { Record = record with { HasBegun = false } } : live;

    /// <summary>
    /// Returns a key that covers the planner's entire input, so that two states are merged only if the planner cannot distinguish them.
    /// Consecutive states share the cluster record and most members, so each of those objects is serialized only once.
    /// </summary>
    private string Key(EtcdLive live) =>
        string.Join(
            ' ',
            live.Members.Select(KeyOfPart).Prepend(KeyOfPart(live.Record)).Append(Digest(live with { Record = null, Members = [] }))
        );

    private string KeyOfPart(object? part)
    {
        if (part is null)
        {
            return "";
        }

        return _parts.TryGetValue(part, out var known) ? known : _parts[part] = Digest(part);
    }

    private static string Digest(object part) =>
        Convert.ToBase64String(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(part, PassRecorder.Options)));

    /// <param name="End">The final outcome.</param>
    /// <param name="Stops">Whether the cluster lacks quorum in this state or a later one.</param>
    private readonly record struct Outcome(string End, bool Stops);

    /// <param name="Number">The number of the most recently started step.</param>
    /// <param name="Step">The operator's next step. Null if the model advances without the operator.</param>
    private sealed record Moment(EtcdLive Live, int Number, EtcdStep? Step, EtcdLive? After);
}
