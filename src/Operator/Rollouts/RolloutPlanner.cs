using GitOpsOperator.Operator.ChangeControl;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>The decision about which clusters receive a revision now.</summary>
/// <param name="Rollout">The new rollout state, which must be persisted before any cluster starts the change.</param>
/// <param name="Members">The clusters that take part in the rollout, in their stages before the decision.</param>
/// <param name="Holds">The pending clusters that must wait. All other pending clusters start now.</param>
/// <param name="Report">The progress of the rollout, or null if no existing cluster is being changed.</param>
/// <param name="NextSoakEnd">The next time at which a soak time ends, or null if no soak time is running.</param>
internal sealed record RolloutPlan(
    Rollout Rollout,
    ImmutableArray<RolloutMember> Members,
    IReadOnlyDictionary<ClusterKey, RolloutHold> Holds,
    RolloutReport? Report,
    DateTimeOffset? NextSoakEnd
)
{
    public IEnumerable<ClusterKey> StartingClusters =>
        Members.Where(member => member.Stage == RolloutStage.Pending && !Holds.ContainsKey(member.Key)).Select(member => member.Key);
}

/// <summary>
/// Decides which clusters receive a revision now. The decision is a pure function of its input, which the operator, pull request reviews
/// and the model check share. It has four steps:
/// <list type="number">
/// <item>Each cluster is in one <see cref="RolloutStage"/>.</item>
/// <item><see cref="ChangeLedger"/> records new edits, and the results of clusters that are done or have failed.</item>
/// <item><see cref="FindHold"/> decides, wave by wave, whether each pending cluster starts.</item>
/// <item><see cref="RolloutTransitions"/> computes the state to store.</item>
/// </list>
/// </summary>
internal sealed class RolloutPlanner
{
    private readonly RolloutInput _input;
    private readonly Dictionary<ClusterKey, RolloutMember> _members;
    private readonly ImmutableArray<RolloutChange> _changes;
    private readonly WaveEvidence _evidence;
    private readonly Dictionary<ClusterKey, RolloutHold> _holds = [];

    /// <summary>The hold that results from <c>stopAfterFailures</c>, or null if fewer clusters have failed.</summary>
    private readonly RolloutHold? _failureHold;

    private RolloutPlanner(RolloutInput input)
    {
        _input = input;
        _members = input.ListMembers().ToDictionary(member => member.Key);
        _changes = ChangeLedger.RecordEditsAndResults(input, _members);
        _evidence = new(
            input.Waves,
            _changes,
            _members,
            input.Target.Manifests.SelectMany(sourced => sourced.Manifest.Approvals).ToHashSet()
        );
        var failedMembers = _members.Values.Where(member => member.Stage == RolloutStage.Failed).ToList();
        _failureHold =
            failedMembers.Count > 0 && failedMembers.Count >= input.Waves.StopAfterFailures
                ? RolloutHold.CreateForFailures(failedMembers, _changes)
                : null;
    }

    public static RolloutPlan Decide(RolloutInput input) => new RolloutPlanner(input).Decide();

    private RolloutPlan Decide()
    {
        ImmutableArray<RolloutMember> activeMembers =
        [
            .. _members.Values.Where(member => member.Stage is not (RolloutStage.Settled or RolloutStage.Suspended)),
        ];
        if (activeMembers.All(member => IsFinished(member) || member is { Stage: RolloutStage.Invalid, RunsKnownGoodSpec: true }))
        {
            return new(RolloutTransitions.EndRollout(_input, _members, _changes), Members: [], _holds, Report: null, NextSoakEnd: null);
        }

        var membersByWave = activeMembers.GroupBy(member => member.WaveIndex).OrderBy(wave => wave.Key).ToList();
        HoldMembersWaveByWave(membersByWave);

        var stopHold = _failureHold ?? _holds.Values.FirstOrDefault(hold => hold.Blocker.Kind == ChangeControlBlockers.RolloutStopped);
        var rollout = RolloutTransitions.ContinueRollout(_input, _members, _changes, isHeld: _holds.ContainsKey);
        var report = new RolloutReport(_input.Target.Revision, [.. membersByWave.Select(SummarizeWave)]) { Stopped = stopHold?.Text };
        var nextSoakEnd = activeMembers.Where(IsWaitingForSoakEnd).Min(member => (DateTimeOffset?)member.SoakEnd);
        return new(rollout, activeMembers, _holds, report, nextSoakEnd);
    }

    private void HoldMembersWaveByWave(List<IGrouping<int, RolloutMember>> membersByWave)
    {
        RolloutHold? earlierHold = null;
        foreach (var (index, members) in membersByWave.Index())
        {
            var wave = _input.Waves.All[members.Key];
            var waveLabel = $"wave {index + 1} of {membersByWave.Count} ({wave.Name})";
            HoldPendingMembers(wave, waveLabel, members, earlierHold?.ToLaterWaveHold(waveLabel));
            var waveHold = FindHoldOfLaterWaves(wave, waveLabel, members);
            var isMoreSevere = earlierHold is { NeedsPerson: false } && waveHold is { NeedsPerson: true };
            if (earlierHold is null || isMoreSevere)
            {
                earlierHold = waveHold;
            }
        }
    }

    private void HoldPendingMembers(Wave wave, string waveLabel, IEnumerable<RolloutMember> members, RolloutHold? earlierHold)
    {
        var changingCount = members.Count(member => member.IsChanging);
        foreach (var member in members.Where(member => member.Stage == RolloutStage.Pending))
        {
            var isWaveAtLimit = wave.AtOnce > 0 && changingCount >= wave.AtOnce;
            var limitHold = isWaveAtLimit ? RolloutHold.CreateForLimit(waveLabel, wave) : null;
            var hold = member.IsWithdrawal ? null : (FindHold(member, waveLabel, earlierHold, limitHold) ?? _input.Pause);
            if (hold is not null)
            {
                _holds[member.Key] = hold with { Blocker = hold.Blocker with { SupersedesManifest = member.IsSuperseded } };
            }
            else
            {
                changingCount++;
            }
        }
    }

    /// <summary>Returns the reason why a pending cluster must wait, or null if it starts now.</summary>
    /// <param name="earlierHold">The hold that unfinished earlier waves impose, if any.</param>
    /// <param name="limitHold">The hold that the wave's concurrency limit imposes, if any.</param>
    private RolloutHold? FindHold(RolloutMember member, string waveLabel, RolloutHold? earlierHold, RolloutHold? limitHold)
    {
        if (member.StartsImmediately)
        {
            return null;
        }

        if (_failureHold is not null && !member.IsUrgent)
        {
            return _failureHold;
        }

        var missingEvidence = _evidence.FindMissingEvidence(member);
        var unobtainableEvidence = missingEvidence.FindAll(evidence => !evidence.CanStillPass);
        if (unobtainableEvidence.Count > 0)
        {
            return RolloutHold.CreateForUntestedChange(member, unobtainableEvidence);
        }

        // A test that is still running belongs to an unfinished earlier wave.
        var regularHold = earlierHold ?? limitHold;
        return member.IsUrgent ? FindHoldOfUrgentFix(missingEvidence, waveLabel, earlierHold) : regularHold;
    }

    private static RolloutHold? FindHoldOfUrgentFix(List<MissingEvidence> missingEvidence, string waveLabel, RolloutHold? earlierHold)
    {
        if (missingEvidence.Count == 0)
        {
            return null;
        }

        return earlierHold is { NeedsPerson: true }
            ? earlierHold.WithApprovalAdvice(missingEvidence)
            : RolloutHold.CreateForUntestedFix(waveLabel, missingEvidence);
    }

    /// <summary>Returns the reason why later waves wait for a wave, or null if the wave is finished.</summary>
    private RolloutHold? FindHoldOfLaterWaves(Wave wave, string waveLabel, IEnumerable<RolloutMember> members)
    {
        if (members.FirstOrDefault(member => member.IsInvalid) is { } invalidMember)
        {
            return RolloutHold.CreateForInvalidMember(waveLabel, invalidMember);
        }

        var stopHold = members
            .Select(member => _holds.GetValueOrDefault(member.Key))
            .FirstOrDefault(hold => hold?.Blocker.Kind == ChangeControlBlockers.RolloutStopped);
        if (stopHold is not null)
        {
            return stopHold;
        }

        if (members.FirstOrDefault(member => member.AwaitsApproval) is { } unapprovedMember)
        {
            return RolloutHold.CreateForUnapprovedMember(waveLabel, unapprovedMember);
        }

        return members.All(IsFinished) ? null : RolloutHold.CreateForSoak(waveLabel, wave);
    }

    /// <summary>Below <c>stopAfterFailures</c>, a wave waits one soak time for a failed cluster and then finishes without it.</summary>
    private bool IsFinished(RolloutMember member) =>
        IsToleratedFailure(member) ? member.SoakEnd <= member.Now : member.Stage == RolloutStage.Done;

    private bool IsToleratedFailure(RolloutMember member) =>
        member is { Stage: RolloutStage.Failed, Desired: not null } && _failureHold is null;

    private bool IsWaitingForSoakEnd(RolloutMember member)
    {
        var hasSoakTime = member.Stage == RolloutStage.Soaking || IsToleratedFailure(member);
        return hasSoakTime && member.SoakEnd > member.Now;
    }

    private WaveReport SummarizeWave(IGrouping<int, RolloutMember> members)
    {
        var waveName = _input.Waves.All[members.Key].Name;
        var startedCount = members.Count(member =>
            member.Stage == RolloutStage.Pending ? !_holds.ContainsKey(member.Key) : member.HasStarted
        );
        var doneCount = members.Count(member => member.Stage == RolloutStage.Done);
        var failedCount = members.Count(member => member.Stage == RolloutStage.Failed);
        return new(waveName, members.Count(), startedCount, doneCount, failedCount, IsOver: members.All(IsFinished));
    }
}
