namespace GitOpsOperator.Domains.Valkey.Tests.ModelChecks;

/// <summary>
/// Visits every order of the operator's writes, replication, one client write and a limited number of faults. The operator may crash after
/// any write, any number of times. The model has no clock, so an isolated primary is fenced at once.
/// </summary>
public sealed class ModelCheckTests(ITestOutputHelper output)
{
    [Fact]
    public void Rolling_restart_with_one_fault_is_safe_and_converges() => AssertSafe(faults: 1);

    [Fact]
    [Tier(Tier.Long)]
    public void Rolling_restart_with_two_faults_is_safe_and_converges() => AssertSafe(faults: 2);

    [Theory]
    [InlineData(Safeguard.VolumeStoresRole, "the serving primary has not stored its role")]
    [InlineData(Safeguard.EmptyMemberDetaches, "an empty member is a primary")]
    [InlineData(Safeguard.RecordChangesFirst, "an approval is needed without a fault")]
    [InlineData(Safeguard.Fence, "two primaries accept writes")]
    [InlineData(Safeguard.UnknownIsNotStale, "a write was lost")]
    [InlineData(Safeguard.Reconnection, "the cluster cannot converge")]
    [InlineData(Safeguard.OffsetConfirmation, "a write was lost")]
    [InlineData(Safeguard.RestartDetection, "a restarted primary delays writes")]
    public void Check_fails_without_a_safeguard(Safeguard removed, string violation) => Assert.Equal(violation, Search(removed, faults: 1));

    [Theory]
    [Tier(Tier.Test)]
    [InlineData(RefusedWrite.PodDisruptionBudget, true)]
    [InlineData(RefusedWrite.PersistentVolumeClaim, true, Traits = [Tier.Trait, Tier.Long])]
    [InlineData(RefusedWrite.PersistentVolumeClaim, false, Traits = [Tier.Trait, Tier.Long])]
    [InlineData(RefusedWrite.PodDisruptionBudget, false, Traits = [Tier.Trait, Tier.Long])]
    [InlineData(RefusedWrite.StatefulSet, false, Traits = [Tier.Trait, Tier.Long])]
    [InlineData(RefusedWrite.Pod, false, Traits = [Tier.Trait, Tier.Long])]
    [InlineData(RefusedWrite.Service, false, Traits = [Tier.Trait, Tier.Long])]
    [InlineData(RefusedWrite.ConfigMap, false, Traits = [Tier.Trait, Tier.Long])]
    public void Refused_write_blocks_no_repair_and_no_revert(RefusedWrite kind, bool isPredicted) =>
        Assert.Null(Search(Safeguard.None, faults: 1, new(kind, isPredicted)));

    [Fact]
    public void Refused_write_blocks_a_repair_if_the_planner_skips_other_work()
    {
        var mutant = new ValkeyRefusal(RefusedWrite.PodDisruptionBudget, IsPredicted: true, SkipsOtherWork: true);

        Assert.Equal("a refusal blocks a repair", Search(Safeguard.None, faults: 1, mutant));
    }

    /// <summary>The user can withdraw the request at any point.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1, Traits = [Tier.Trait, Tier.Test])]
    public void Hibernation_loses_no_write_and_resumes(int faults) => Assert.Null(Search(Safeguard.None, faults, hibernates: true));

    private void AssertSafe(int faults) => Assert.Null(Search(Safeguard.None, faults));

    /// <returns>The first violation, or null. The test's output shows the path to it.</returns>
    private string? Search(Safeguard removed, int faults, ValkeyRefusal? refusal = null, bool hibernates = false)
    {
        var reconciler = new ModeledOperator(removed, refusal, hibernates);
        var replica = new Node(0, 0) { IsOutdated = !hibernates };
        var start = new World(new(null, null) { IsOutdated = !hibernates }, replica, replica, Record: 0, faults)
        {
            HasOutdatedObject = refusal is { NeedsOutdatedObject: true },
            RequestsHibernation = hibernates,
        };
        var visits = new Dictionary<World, SearchNode> { [start] = new(start, "start", null) };
        var queue = new Queue<SearchNode>(visits.Values);
        while (queue.TryDequeue(out var visit))
        {
            var world = visit.World;
            if (
                (
                    world is { HasApproved: true, HasFailed: false }
                        ? "an approval is needed without a fault"
                        : world.FindViolation(removed) ?? reconciler.FindViolation(world)
                ) is
                { } violation
            )
            {
                return Report(violation, visit);
            }

            foreach (var move in ListProgress(world, reconciler))
            {
                Reach(move, visit).Predecessors.Add(visit);
            }

            foreach (var move in ListDisturbances(world, removed))
            {
                Reach(move, visit);
            }

            // A refusal that begins within a step has the same effect as a crash.
            if (refusal is not null && world.Pending == 0 && world.HasOutdatedObject == refusal.NeedsOutdatedObject)
            {
                Reach(("refuse", world with { RefusesWrites = true }), visit);
            }
        }

        output.WriteLine($"{visits.Count} states");
        return FindDeadEnd(visits.Values, reconciler) is { } deadEnd ? Report("the cluster cannot converge", deadEnd) : null;

        SearchNode Reach((object Action, World Next) move, SearchNode from)
        {
            move.Next = reconciler.Normalize(move.Next);
            if (!visits.TryGetValue(move.Next, out var visit))
            {
                queue.Enqueue(visit = visits[move.Next] = new(move.Next, move.Action, from));
            }

            return visit;
        }
    }

    private static IEnumerable<(object, World)> ListProgress(World world, ModeledOperator reconciler)
    {
        yield return reconciler.Proceed(world);
        if (world is { RefusesWrites: true, Pending: 0 })
        {
            yield return ("lift", world with { RefusesWrites = false });
        }

        if (world is { RequestsHibernation: true, Pending: 0 })
        {
            yield return ("wake", world with { RequestsHibernation = false });
        }

        foreach (var index in World.Indexes.Where(index => world[index] is { IsStopped: true, IsDown: false }))
        {
            yield return (("exit", index), world.Exit(index));
        }

        foreach (var index in World.Indexes.Where(index => world[index] is not { IsStopped: true, IsDown: true }))
        {
            if (!world[index].IsReachable)
            {
                yield return (
                    ("recover", index),
                    world.With(index, world[index] with { IsDown = false, IsIsolated = false, IsTerminating = false })
                );
            }
            else if (world[index].IsLoading)
            {
                yield return (("load", index), world.With(index, world[index] with { IsLoading = false }));
            }
            else if (world.Synchronize(index) is { } next)
            {
                var isReplicated = world.IsReplicated || (next[index].Data == 3 && next[index].Follows == reconciler.FindPrimary(world));
                yield return (("synchronize", index), next with { IsReplicated = isReplicated });
            }
        }
    }

    private static IEnumerable<(object, World)> ListDisturbances(World world, Safeguard removed)
    {
        if (world.Pending != 0)
        {
            yield return ("crash", ModeledOperator.Abandon(world));
        }

        foreach (var index in World.Indexes.Where(index => !world.HasWritten && world.IsWritable(index, removed)))
        {
            yield return (("write", index), world.With(index, world[index] with { Data = 3 }) with { HasWritten = true });
        }

        foreach (var index in world.FaultsLeft > 0 ? World.Indexes : [])
        {
            var failed = world with { FaultsLeft = world.FaultsLeft - 1, HasFailed = true };
            var empty = world[index] with
            {
                Data = 0,
                IsFenced = false,
                StoredRole = removed == Safeguard.EmptyMemberDetaches ? null : index,
            };
            yield return (("kill", index), failed.Kill(index));
            yield return (("evict", index), failed.With(index, world[index] with { IsTerminating = true }).Kill(index));
            yield return (("move", index), failed.Move(index));
            yield return (("wipe", index), failed.With(index, empty).Kill(index));
            yield return (("isolate", index), failed.Interrupt(index, world[index] with { IsIsolated = true }));
        }
    }

    private static SearchNode? FindDeadEnd(IReadOnlyCollection<SearchNode> visits, ModeledOperator reconciler)
    {
        var converging = visits.Where(visit => reconciler.IsConverged(visit.World)).ToHashSet();
        var queue = new Queue<SearchNode>(converging);
        while (queue.TryDequeue(out var visit))
        {
            foreach (var predecessor in visit.Predecessors.Where(converging.Add))
            {
                queue.Enqueue(predecessor);
            }
        }

        return visits.FirstOrDefault(visit => !converging.Contains(visit));
    }

    private string Report(string violation, SearchNode last)
    {
        var path = new Stack<object>();
        for (var visit = last; visit is not null; visit = visit.Parent)
        {
            path.Push(visit.Action is Write.Store(ValkeyRecord record) ? ("store", record.Primary, record.Operation) : visit.Action);
        }

        output.WriteLine(string.Join(" > ", path));
        return violation;
    }

    private sealed class SearchNode(World world, object action, SearchNode? parent)
    {
        public World World => world;
        public object Action => action;
        public SearchNode? Parent => parent;
        public List<SearchNode> Predecessors { get; } = [];
    }
}
