using System.Collections.Immutable;
using GitOpsOperator.Operator.Rollouts;

namespace GitOpsOperator.Operator.Tests.Rollouts.ModelChecks;

/// <summary>
/// The transitions of the model. Each transition applies one event, runs the operator, and checks the invariant for every cluster that
/// begins a change.
/// </summary>
/// <param name="waves">The wave of each cluster, in ascending order. The last wave has the index 2 and no soak time.</param>
internal sealed class RolloutModel(ImmutableArray<int> waves, int stopAfterFailures, int atOnce)
{
    private readonly ModelOperator _operator = new(waves, stopAfterFailures, atOnce);

    /// <summary>The shortest known trace for each kind of defect.</summary>
    public SortedDictionary<string, string> Defects { get; } = new(StringComparer.Ordinal);

    public IEnumerable<int> All => Enumerable.Range(0, waves.Length);

    public int GetWave(int cluster) => waves[cluster];

    public ModelWorld Start() => Pass(new([.. waves.Select(_ => new ModelCluster())]));

    public void Report(string defect, ModelWorld world, string detail) =>
        Defects.TryAdd(defect, $"{string.Join(" > ", world.Trace.Reverse())}: {detail}");

    public ModelWorld Commit(ModelWorld world, string description, ModelTree tree) => Pass(Push(world.Note(description), tree));

    /// <summary>Returns the description of the waves that a review of the commit shows.</summary>
    public ImmutableArray<string> Review(ModelWorld world, ModelTree tree) => _operator.Review(world, tree);

    /// <summary>
    /// Commits an approval from a cluster's message. The person thereby accepts that the waves before that cluster have not run its values.
    /// </summary>
    public ModelWorld Approve(ModelWorld world, int approved, string digests)
    {
        foreach (var cluster in All)
        {
            var excused = SameFields(world.Tree.Spec(cluster), world.Tree.Spec(approved))
                .Sum(field => Enumerable.Range(0, waves[approved]).Sum(wave => ModelCluster.Bit(field, wave)));
            world = world.With(cluster, world.Clusters[cluster] with { Owed = world.Clusters[cluster].Owed & ~excused });
        }

        return Commit(world with { Approvals = $"{world.Approvals} {digests}" }, $"approve {ModelTree.Keys[approved].Name}", world.Tree);
    }

    /// <summary>Lets a cluster converge, recover or fail.</summary>
    public ModelWorld Observe(ModelWorld world, int cluster, ClusterOutcome outcome) =>
        Wake(SetOutcome(world.Note($"{ModelTree.Keys[cluster].Name} {outcome}"), cluster, outcome));

    public ModelWorld Soak(ModelWorld world)
    {
        var after = Wake(world.Note("soak") with { Tick = world.Tick + 1 });
        if (!world.HasTimer && All.Any(cluster => after.Clusters[cluster].Spec != world.Clusters[cluster].Spec))
        {
            Report("no timer for the end of a soak time", after, "");
        }

        return after;
    }

    /// <summary>Restarts the operator, which loses all reports and keeps only the stored record.</summary>
    public ModelWorld Restart(ModelWorld world) =>
        Pass(
            world.Note("restart") with
            {
                Clusters = [.. world.Clusters.Select(cluster => cluster with { Outcome = ClusterOutcome.InProgress, Since = world.Tick })],
            }
        );

    /// <summary>Makes all invalid manifests valid without a commit.</summary>
    public ModelWorld RelaxPolicy(ModelWorld world) => Pass(world.Note("relax policy") with { IsLenient = true });

    /// <summary>Lets all clusters reach their final outcome, or lets the soak time pass if they already have.</summary>
    public ModelWorld Advance(ModelWorld world)
    {
        var after = world;
        foreach (var cluster in All.Where(cluster => world.Clusters[cluster] is { Outcome: ClusterOutcome.InProgress, IsPaused: false }))
        {
            after = SetOutcome(after, cluster, world.Clusters[cluster].IsBroken ? ClusterOutcome.Failed : ClusterOutcome.Healthy);
        }

        return ReferenceEquals(after, world) ? Soak(world) : Wake(after.Note("converge"));
    }

    private static ModelWorld SetOutcome(ModelWorld world, int cluster, ClusterOutcome outcome) =>
        world.With(
            cluster,
            world.Clusters[cluster] with
            {
                Outcome = outcome,
                Since = world.Tick,
                IsBroken = outcome == ClusterOutcome.Failed,
            }
        );

    private static IEnumerable<int> SameFields(int spec, int other) =>
        Enumerable.Range(0, ModelTree.Fields).Where(field => ModelTree.GetValue(spec, field) == ModelTree.GetValue(other, field));

    /// <summary>
    /// Adds a commit and records which waves must run each new value first. These are the earlier waves that receive the value in the same
    /// commit, or that received it before and have not yet run it through their soak time.
    /// </summary>
    private ModelWorld Push(ModelWorld world, ModelTree tree)
    {
        var before = world.Tree;
        foreach (var cluster in All)
        {
            var state = world.Clusters[cluster];
            foreach (var field in Enumerable.Range(0, ModelTree.Fields).Except(SameFields(before.Spec(cluster), tree.Spec(cluster))))
            {
                var owed = All.Where(other => waves[other] < waves[cluster] && tree.Value(other, field) == tree.Value(cluster, field))
                    .Where(other => (world.Clusters[other].Unproven & (1 << field)) != 0)
                    .Aggregate(0, (bits, other) => bits | ModelCluster.Bit(field, waves[other]));
                if (field == ModelTree.List && ModelTree.IsExtended(tree.Spec(cluster), before.Spec(cluster)))
                {
                    // Removing the appended item leaves the first item, so an approval of that item remains valid.
                    owed &= state.Owed;
                }

                var isKept = field == ModelTree.List && ModelTree.IsExtended(before.Spec(cluster), tree.Spec(cluster));
                var replaced = isKept ? 0 : ModelCluster.Bits(field);
                state = state with { Owed = (state.Owed & ~replaced) | owed, Unproven = state.Unproven | (1 << field) };
            }

            world = world.With(cluster, tree.Has(cluster, FileMarks.Deleted) ? state with { Owed = 0, Unproven = 0 } : state);
        }

        return world with
        {
            History = world.History.Add(tree),
        };
    }

    /// <summary>Credits each cluster that has run its spec through the soak time, now or before a rollback.</summary>
    private ModelWorld Credit(ModelWorld world)
    {
        foreach (var cluster in All)
        {
            var state = world.Clusters[cluster];
            var hasSoaked =
                state is { Outcome: ClusterOutcome.Healthy, IsPaused: false } && (state.Since < world.Tick || waves[cluster] == 2);
            if (state.Good[^1] != state.Spec && !hasSoaked)
            {
                continue;
            }

            if (state.Good[^1] != state.Spec || state.Unproven != 0)
            {
                var proven = SameFields(state.Spec, world.Tree.Spec(cluster)).Sum(field => 1 << field);
                var good = state.Good[^1] == state.Spec ? state.Good : state.Good.Add(state.Spec);
                world = world.With(cluster, state with { Good = good, Unproven = state.Unproven & ~proven });
            }

            for (var later = cluster + 1; later < waves.Length; later++)
            {
                if (world.Clusters[later].Owed != 0 && waves[later] > waves[cluster])
                {
                    var paid = SameFields(state.Spec, world.Tree.Spec(later)).Sum(field => ModelCluster.Bit(field, waves[cluster]));
                    paid |= ModelTree.IsExtended(state.Spec, world.Tree.Spec(later)) ? ModelCluster.Bit(ModelTree.List, waves[cluster]) : 0;
                    world = world.With(later, world.Clusters[later] with { Owed = world.Clusters[later].Owed & ~paid });
                }
            }
        }

        return world;
    }

    private ModelWorld Wake(ModelWorld world) => world.IsRollingOut ? Pass(world) : Credit(world);

    private ModelWorld Pass(ModelWorld world)
    {
        var (after, handed) = _operator.Pass(Credit(world));
        foreach (var cluster in All)
        {
            after = after.With(cluster, Receive(after, cluster, handed[cluster]));
        }

        if (!after.IsRollingOut && after.Clusters.Any(cluster => cluster.Held is not null))
        {
            Report("a cluster is held although no rollout is reported", after, "");
        }

        return Credit(after);
    }

    /// <summary>Gives a cluster the manifest that the operator chose for it.</summary>
    private ModelCluster Receive(ModelWorld world, int cluster, ModelHandover handed)
    {
        var state = world.Clusters[cluster] with { Held = handed.Held };
        var isPaused = world.Tree.Has(cluster, FileMarks.Deleted) || (handed.Manifest?.IsSuspended ?? state.IsPaused);
        if (handed.Manifest is { IsSuspended: true } && !world.Tree.Has(cluster, FileMarks.Suspended))
        {
            Report("a held cluster is suspended although Git resumes it", world, ModelTree.Keys[cluster].Name);
        }

        // A cluster that stops waiting or is resumed must be reconciled before it reports that it is healthy.
        var isReleased = world.Clusters[cluster] is { Held: not null, Outcome: ClusterOutcome.Healthy } && handed.Held is null;
        if (isReleased || isPaused != state.IsPaused)
        {
            state = state with { IsPaused = isPaused, Outcome = ClusterOutcome.InProgress, Since = world.Tick };
        }

        if (isPaused || handed.Manifest is null || ModelTree.GetSpec(handed.Manifest) == state.Spec)
        {
            return state;
        }

        var spec = ModelTree.GetSpec(handed.Manifest);
        var rollback = state.Good.IndexOf(spec);
        var unchanged = SameFields(spec, state.Spec).Sum(ModelCluster.Bits);
        if (handed.Held is not null)
        {
            Report("a held cluster receives another spec", world, ModelTree.Keys[cluster].Name);
        }
        else if (rollback < 0 && (state.Owed & ~unchanged) != 0)
        {
            var commits = world.Trace.Reverse().Where(step => step.StartsWith('[')).Select(step => step.Split(' ', ']')[0][1..]);
            Report($"untested change after {string.Join(", ", commits.Distinct())}", world, $"{ModelTree.Keys[cluster].Name} begins");
        }

        return state with
        {
            Spec = spec,
            Outcome = ClusterOutcome.InProgress,
            Since = world.Tick,
            IsBroken = false,
            Good = rollback < 0 ? state.Good : state.Good[..(rollback + 1)],
        };
    }
}
