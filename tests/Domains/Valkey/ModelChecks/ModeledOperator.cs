using GitOpsOperator.Reconcile.Members.Hibernation;

namespace GitOpsOperator.Domains.Valkey.Tests.ModelChecks;

/// <summary>Runs the real planner and the writes of the real steps on a <see cref="World"/>.</summary>
internal sealed class ModeledOperator(Safeguard removed, ValkeyRefusal? refusal, bool hibernates = false)
{
    private static readonly ValkeyDesired Desired = ValkeyTestStates.Desire();
    private static readonly ValkeyLive Healthy = ValkeyTestStates.Converge(Desired);

    private static readonly ValkeyDesired Hibernation = ValkeyTestStates.Desire("hibernate: true");
    private static readonly ValkeyRecord BackedUp = ValkeyTestStates.RunUntil<StartHibernation>(Hibernation, Healthy).Record!;

    private readonly List<ValkeyRecord> _records = [hibernates ? BackedUp : Healthy.Record!];
    private readonly List<(Write Write, int Next)> _pending = [default];
    private readonly Dictionary<World, Outcome> _decisions = [];
    private readonly Dictionary<Write, int> _recordNumbers = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<(Write, int), int> _pendingNumbers = [];

    public string? FindViolation(World world) => world.Pending == 0 ? Decide(world).Violation : null;

    public int FindPrimary(World world) => _records[world.Record].Primary;

    public bool IsConverged(World world) =>
        world is { Pending: 0, HasOutdatedObject: false, RequestsHibernation: false }
        && Decide(world).IsConverged
        && world.IsWritable(world.Routed, removed);

    /// <summary>Renumbers the IDs, because the planner only compares them. Process IDs matter only during an operation.</summary>
    public World Normalize(World world)
    {
        var keepsRuns = world.Pending != 0 || _records[world.Record].Operation is not null;
        int[] histories = [world.First.History, world.Second.History, world.Third.History];
        return world with { First = Renumber(world.First), Second = Renumber(world.Second), Third = Renumber(world.Third) };

        Node Renumber(Node node) => node with { Run = keepsRuns ? node.Run : 0, History = Array.IndexOf(histories, node.History) };
    }

    public static World Abandon(World world) =>
        World.Indexes.Aggregate(world with { Pending = 0 }, (next, index) =>
            next.With(index, next[index] with { HasRestarted = false, HasAdvanced = false })
        );

    /// <summary>Decides on a step, or sends its next write. The user grants every approval that the operator requests.</summary>
    public (object Action, World Next) Proceed(World world)
    {
        if (world.Pending == 0)
        {
            var (pending, isApproved, _, _) = Decide(world);
            return (isApproved ? "approve" : "decide", world with { Pending = pending, HasApproved = world.HasApproved || isApproved });
        }

        var (write, rest) = _pending[world.Pending];
        var next = Send(world, write) ?? (write.IsOptional ? world : null);
        return (write, next is null || rest == 0 ? Abandon(next ?? world) : next with { Pending = rest });
    }

    /// <returns>Null if the write fails.</returns>
    private World? Send(World world, Write write) =>
        write switch
        {
            _ when world.RefusesWrites && refusal!.Refuses(write) => null,
            Write.ExpandClaim or Write.Apply(ObjectId { Type: ObjectType.DisruptionBudget }) => world with { HasOutdatedObject = false },
            Write.Store => world with { Record = _recordNumbers[write] },
            Write.Apply(RoutedService) => Route(world, FindPrimary(world)),
            Write.Apply(ObjectId { Type: ObjectType.StatefulSet, Index: var index }) => world.With(
                index,
                world[index] with
                {
                    IsStopped = false,
                }
            ),
            Write.Apply => world,
            Write.Delete deletion when Healthy.Names.FindIndex(deletion.Name) is { } index => world.With(
                index,
                world[index] with
                {
                    IsStopped = true,
                }
            ),
            Write.DeletePod { Index: var index } => world.With(index, world[index] with { IsOutdated = false }).Kill(index),
            ValkeyWrite(var index) when world[index] is { IsReachable: false } or { HasRestarted: true } => null,
            ValkeyWrite.SetRole(var index, _) when world[index].IsLoading => null,
            ValkeyWrite.ConfirmOffset(var index) => world[index].HasAdvanced && removed != Safeguard.OffsetConfirmation ? null : world,
            ValkeyWrite.SetRole(var index, var follows) => world
                .With(
                    index,
                    world[index] with
                    {
                        IsFenced = true,
                        StoredRole = removed == Safeguard.VolumeStoresRole ? world[index].StoredRole : follows,
                    }
                )
                .SetRole(index, follows),
            ValkeyWrite.SetFence(var index, var isFenced) => world.With(
                index,
                world[index] with
                {
                    IsFenced = isFenced,
                    StoredRole = world[index].Follows,
                }
            ),
            ValkeyWrite.Disconnect(var index) => world.With(index, world[index] with { HasClients = false }),
            ValkeyWrite.HandOver(var index, var target) => world[target].IsLinked
                ? world.Synchronize(target)?.SetRole(target, null).SetRole(index, target).Synchronize(index)
                : null,
            _ => throw new NotSupportedException($"{write}"),
        };

    private World Route(World world, int recorded)
    {
        var target =
            removed == Safeguard.RecordChangesFirst
                ? World.Indexes.FirstOrDefault(index => index != recorded && world[index].Follows is null, recorded)
                : recorded;
        return world.With(target, world[target] with { HasClients = !world[target].IsDown }) with { Routed = target };
    }

    private Outcome Decide(World world)
    {
        var key = new World(world.First, world.Second, world.Third, world.Record, FaultsLeft: 0)
        {
            Routed = world.Routed,
            RefusesWrites = world.RefusesWrites,
            RequestsHibernation = world.RequestsHibernation,
            HasOutdatedObject = world.HasOutdatedObject,
        };
        if (_decisions.TryGetValue(key, out var known))
        {
            return known;
        }

        var stoppedMembers = World.Indexes.Where(index => world[index].IsStopped).Select(ObjectId.ForMember).ToList();
        var reference = World.Indexes.Aggregate(
            Healthy with
            {
                Record = _records[world.Record],
                Routed = world.Routed,
                HasNewPrimary = removed != Safeguard.Reconnection,
                Objects = Healthy.Objects.RemoveRange(stoppedMembers.Where(id => world[id.Index].IsDown)),
                Terminating = [.. stoppedMembers.Where(id => !world[id.Index].IsDown)],
            },
            (next, index) => next.WithMember(index, member => Observe(member, world))
        );
        var live = world.HasOutdatedObject ? refusal!.AddOutdatedObject(reference) : reference;
        Decision<ValkeyStep> DecideFor(ValkeyDesired desired) =>
            world.RefusesWrites ? refusal!.Decide(desired, live) : desired.Decide(live);

        var manifest = world.RequestsHibernation ? Hibernation : Desired;
        var decision = DecideFor(manifest);
        var violation = world.RefusesWrites ? refusal!.FindViolation(Desired, live, reference, decision) : FindDelay(world, decision);
        var digest = decision.Blocker.FindChoice();
        var writes = ((digest is null ? decision : DecideFor(manifest.Approve(digest))) as Decision<ValkeyStep>.Act)?.Step.ListWrites(live)
            ?? [];
        var sent = writes.Where(write =>
            removed != Safeguard.RecordChangesFirst || write is not Write.Store(ValkeyRecord { Operation: not null })
        );
        return _decisions[key] = new(
            sent.Reverse().Aggregate(0, Prepend),
            digest is not null,
            decision is Decision<ValkeyStep>.Converged,
            violation
        );
    }

    private string? FindDelay(World world, Decision<ValkeyStep> decision) =>
        !hibernates
        && _records[world.Record] is { Operation: null, IsFenced: true, IsPrimaryAhead: false, IsDisputed: false } record
        && world.CanReplaceRestartedPrimary(record.Primary)
        && decision is not Decision<ValkeyStep>.Act(FailOver or WriteRecord)
            ? "a restarted primary delays writes"
            : null;

    private int Prepend(int rest, Write write)
    {
        if (_pendingNumbers.TryAdd((write, rest), _pending.Count))
        {
            _pending.Add((write, rest));
            if (write is Write.Store(ValkeyRecord record))
            {
                _records.AddRange(_records.Contains(record) ? [] : [record]);
                _recordNumbers[write] = _records.IndexOf(record);
            }
        }

        return _pendingNumbers[(write, rest)];
    }

    private MemberLive Observe(MemberLive member, World world)
    {
        var node = world[member.Index];
        if (node is { IsStopped: true, IsDown: true })
        {
            return new(member.Index) { Claim = member.Claim };
        }

        var hasReplica = World.Indexes.Any(other => world[other].IsLinked && world[other].Follows == member.Index);
        var keys = int.PopCount(node.Data);
        var isTakenForStale = removed == Safeguard.UnknownIsNotStale && node is { HasOffset: false, Follows: not null, Data: > 0 };
        var server = member.Server! with
        {
            RunId = $"{member.Index}.{node.Run}",
            Follows = node.Follows,
            IsLinked = node.IsLinked,
            IsDialing = node.IsDialing,
            IsUnconnected = node is { IsLinked: false, Follows: { } source } && (node.IsDialing || !world[source].IsReachable),
            Silence =
                node.IsLinked ? TimeSpan.Zero
                : node.HasOffset ? TimeSpan.FromMinutes(1)
                : TimeSpan.MaxValue,
            History = removed == Safeguard.UnknownIsNotStale ? "" : $"{node.History}",
            Offset = node.HasOffset ? keys : null,
            Keys = keys,
            IsLoading = node.IsLoading,
            AwaitsFirstReplica = node.AwaitsFirstReplica && removed != Safeguard.RestartDetection,
            IsFenced = node.IsFenced,
            HasStrandedClients = node is { HasClients: true, Follows: not null },
        };
        server = isTakenForStale ? server with { Offset = 0 } : server;
        return member with
        {
            Server = node.IsReachable ? server : null,
            HasExited = node.IsTerminating,

            // The model has no clock, so the timer for an isolated member has expired at once.
            IsBrieflyUnresponsive = !node.IsIsolated,
            IsOverdue = world.RefusesWrites && node is { IsDown: true, IsOutdated: true },
            Pod = member.Pod! with
            {
                IsRunning = !node.IsDown || node.IsTerminating,
                IsTerminating = node.IsTerminating || node.IsStopped,
                IsReady =
                    node is { IsDown: false, IsLoading: false }
                    && (node.IsLinked || (node.Follows is null && (hasReplica || !node.IsFenced))),
                IsRestartDue = node.IsOutdated,
            },
        };
    }

    private sealed record Outcome(int Pending, bool IsApproved, bool IsConverged, string? Violation);
}
