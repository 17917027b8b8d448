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
/// Walks a plan with one fault at every moment of it: a member is killed, loses its data or its node, or the operator is killed in the
/// middle of a step. From there the planner itself decides what is done, on the model that the plan was unfolded on.
/// </summary>
/// <param name="next">The planner.</param>
/// <param name="maxTime">After which no further state is walked.</param>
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

    /// <summary>What comes of each state that was met.</summary>
    private readonly Dictionary<string, Outcome> _outcomes = new(StringComparer.Ordinal);

    /// <summary>What stands in the keys of states for the parts that they have in common.</summary>
    private readonly Dictionary<object, string> _parts = new(ReferenceEqualityComparer.Instance);
    private readonly long _began = time.GetTimestamp();
    private int _states;
    private int _served;
    private bool _isComplete = true;

    public FaultFindings Walk(EtcdLive start)
    {
        var (moments, steps) = Plan(start);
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

    /// <summary>The plan's own states, each with the number of the step that was begun last.</summary>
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
                var fault in (Func<MemberLive, MemberLive>[])[SilentMember.Silence, MemberFaults.WithoutData, MemberFaults.WithoutNode]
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
            foreach (var half in HalfStep.Enumerate(live, step, after))
            {
                yield return half with
                {
                    Settled = false,
                };
            }
        }
    }

    /// <summary>What comes of the cluster if nothing more goes wrong.</summary>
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

            // Met again before it has ended, it never ends.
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
    /// What the operator does next, or the world by itself; where neither has anything to do, why it rests.
    /// </summary>
    /// <param name="waits">Whether whoever is silent may go on being so for longer than its grace.</param>
    private (EtcdLive? After, EtcdStep? Step, string? End) Continue(EtcdLive live, bool waits)
    {
        var decision = next(desired, EtcdModel.Observed(live));
        if (decision is Decision<EtcdStep>.Act { Step: var step } && EtcdModel.IsTaken(live, step))
        {
            return (WithoutBegun(EtcdForecast.After(desired, _model, live, step)), step, null);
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

    /// <summary>Only maintenance windows depend on whether a change has begun, so that states which differ in that alone are one.</summary>
    private static EtcdLive WithoutBegun(EtcdLive live) =>
        live.Record is { HasBegun: true } record ? live with { Record = record with { HasBegun = false } } : live;

    /// <summary>
    /// All that the planner is given, so that two states are one only where it cannot tell them apart. The record and most members are the
    /// same objects as in the state before, and are written once.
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

    /// <param name="End">Where it rests.</param>
    /// <param name="Stops">Here or later there is no majority.</param>
    private readonly record struct Outcome(string End, bool Stops);

    /// <param name="Number">Of the step that was begun last.</param>
    /// <param name="Step">What is done next; null where the world goes on by itself.</param>
    private sealed record Moment(EtcdLive Live, int Number, EtcdStep? Step, EtcdLive? After);
}
