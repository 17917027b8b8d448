using GitOpsOperator.Operator.Rollouts;

namespace GitOpsOperator.Operator.Tests.Rollouts.ModelChecks;

/// <summary>
/// Explores every order of commits, approvals, convergence, failures, recoveries, soak times and operator restarts for three waves. Only
/// the numbers of commits and faults are limited. <see cref="RolloutModel"/> checks the invariant on every transition, and
/// <see cref="RolloutGuarantees"/> checks liveness in every state and the review of every commit.
/// </summary>
public sealed class RolloutModelCheckTests
{
    /// <param name="waves">The wave of each cluster.</param>
    /// <param name="kinds">
    /// The kinds of commits to explore. The first commit may also be an edit. With <c>policy</c>, invalid manifests can become valid
    /// without a commit.
    /// </param>
    /// <param name="commits">The maximum number of commits, including approvals.</param>
    /// <param name="faults">The maximum number of cluster failures and operator restarts.</param>
    [Theory]
    [InlineData("012", "revert suspend", 2, 0, 1, 0)]
    [InlineData("012", "list", 2, 0, 1, 0, Traits = [Tier.Trait, Tier.Long])]
    [InlineData("012", "list", 3, 1, 1, 0, Traits = [Tier.Trait, Tier.Long])]
    [InlineData("012", "policy suspend", 2, 0, 1, 0, Traits = [Tier.Trait, Tier.Long])]
    [InlineData("012", "edit revert suspend delete invalid readme", 2, 1, 1, 0, Traits = [Tier.Trait, Tier.Long])]
    [InlineData("012", "revert", 2, 2, 1, 0, Traits = [Tier.Trait, Tier.Storm])]
    [InlineData("0012", "suspend", 2, 1, 2, 1, Traits = [Tier.Trait, Tier.Long])]
    [InlineData("012", "edit revert", 3, 0, 1, 0, Traits = [Tier.Trait, Tier.Storm])]
    [InlineData("012", "suspend delete invalid", 3, 0, 1, 0, Traits = [Tier.Trait, Tier.Long])]
    public void Clusters_begin_only_tested_or_approved_changes_and_rollouts_can_complete(
        string waves,
        string kinds,
        int commits,
        int faults,
        int stopAfterFailures,
        int atOnce
    )
    {
        var model = new RolloutModel([.. waves.Select(wave => wave - '0')], stopAfterFailures, atOnce);
        var promises = new RolloutGuarantees(model);
        var queue = new Queue<(ModelWorld World, int Commits, int Faults)>([(model.Start(), commits, faults)]);
        HashSet<(UInt128, int, int)> visited = [];
        HashSet<UInt128> states = [];
        while (queue.TryDequeue(out var next))
        {
            TestContext.Current.CancellationToken.ThrowIfCancellationRequested();
            var world = next.World;
            foreach (var after in ListProgress(model, world))
            {
                Visit(after, next.Commits, next.Faults);
            }

            var hasInvalid = !world.IsLenient && model.All.Any(cluster => world.Tree.Has(cluster, FileMarks.Invalid));
            if (hasInvalid && kinds.Contains("policy", StringComparison.Ordinal))
            {
                Visit(model.RelaxPolicy(world), next.Commits, next.Faults);
            }

            foreach (var after in next.Faults > 0 ? ListFaults(model, world) : [])
            {
                Visit(after, next.Commits, next.Faults - 1);
            }

            foreach (var after in next.Commits > 0 ? ListCommits(model, promises, world, kinds) : [])
            {
                Visit(after, next.Commits - 1, next.Faults);
            }
        }

        TestContext.Current.TestOutputHelper?.WriteLine($"{states.Count} states");
        Assert.True(model.Defects.Count == 0, string.Join('\n', model.Defects.Select(defect => $"{defect.Key}: {defect.Value}")));

        void Visit(ModelWorld world, int commitsLeft, int faultsLeft)
        {
            var identity = RolloutGuarantees.Hash(world.Identify());
            if (visited.Add((identity, commitsLeft, faultsLeft)))
            {
                queue.Enqueue((world, commitsLeft, faultsLeft));
            }

            if (states.Add(identity))
            {
                promises.CheckLiveness(world);
            }
        }
    }

    private static IEnumerable<ModelWorld> ListProgress(RolloutModel model, ModelWorld world) =>
        model
            .All.Where(cluster => world.Clusters[cluster] is { IsPaused: false, Outcome: not ClusterOutcome.Healthy })
            .Select(cluster => model.Observe(world, cluster, ClusterOutcome.Healthy))
            .Append(model.Soak(world));

    /// <summary>Any cluster that has left its initial spec can fail, even after its soak time.</summary>
    private static IEnumerable<ModelWorld> ListFaults(RolloutModel model, ModelWorld world) =>
        model
            .All.Where(cluster => world.Clusters[cluster] is { IsPaused: false, Spec: not 0, Outcome: not ClusterOutcome.Failed })
            .Select(cluster => model.Observe(world, cluster, ClusterOutcome.Failed))
            .Concat(world.IsRollingOut ? [model.Restart(world)] : []);

    private static IEnumerable<ModelWorld> ListCommits(RolloutModel model, RolloutGuarantees promises, ModelWorld world, string kinds)
    {
        var isFirst = world.History.Count == 1;
        var proposals = ListProposals(model, world)
            .Where(commit => kinds.Contains(commit.Kind, StringComparison.Ordinal) || (isFirst && commit.Kind == "edit"))
            .Where(commit => commit.Tree != world.Tree || commit.Kind == "readme")
            .DistinctBy(commit => commit.Tree);
        foreach (var (kind, description, tree) in proposals)
        {
            var merged = model.Commit(world, $"[{kind} {description}]", tree);
            promises.CheckReview(world, merged);
            yield return merged;
        }

        foreach (var cluster in model.All)
        {
            if (RolloutGuarantees.FindApproval(world.Clusters[cluster]) is { } digests)
            {
                yield return model.Approve(world, cluster, digests);
            }
        }
    }

    private static IEnumerable<(string Kind, string Description, ModelTree Tree)> ListProposals(RolloutModel model, ModelWorld world)
    {
        var tree = world.Tree;
        var present = model.All.Where(cluster => !tree.Has(cluster, FileMarks.Deleted)).ToList();
        var valid = present.Where(cluster => !tree.Has(cluster, FileMarks.Invalid)).ToList();

        // After a revert, the first of these edits applies the reverted change again.
        yield return ("edit", "first=1 in all", Set(present, 0, 1));
        yield return ("edit", "first=1 in wave 1", Set(valid.Where(cluster => model.GetWave(cluster) == 0), 0, 1));
        yield return ("edit", "first=1 after wave 1", Set(valid.Where(cluster => model.GetWave(cluster) > 0), 0, 1));
        if (world.History.Count == 1)
        {
            var edited = Set(present, 0, 1);
            yield return ("policy", "first=1 in all, forbidden in a", edited.Mark(0, FileMarks.Invalid, true));
            yield return (
                "policy",
                "first=1 forbidden in all",
                present.Aggregate(edited, (all, index) => all.Mark(index, FileMarks.Invalid, true))
            );
            yield return ("list", "add an item in all", Set(present, ModelTree.List, 1));
            yield return ("list", "add an item in all and suspend a", Set(present, ModelTree.List, 1).Mark(0, FileMarks.Suspended, true));
        }
        else
        {
            yield return ("list", "revert a", tree.Value(0, ModelTree.List) == 1 ? tree.Reset(0) : tree);
            yield return (
                "list",
                "append an item after wave 1",
                Set(valid.Where(cluster => model.GetWave(cluster) > 0 && tree.Value(cluster, ModelTree.List) == 1), ModelTree.List, 2)
            );
            yield return ("edit", "first=2 in all", Set(present, 0, 2));
            yield return ("edit", "first=2 in wave 1", Set(valid.Where(cluster => model.GetWave(cluster) == 0), 0, 2));
            yield return ("edit", "second=1 in all", Set(present, 1, 1));
            yield return ("edit", "second=1 in wave 3", Set(valid.Where(cluster => model.GetWave(cluster) == 2), 1, 1));
            yield return ("revert", "the last commit", world.History[^2]);
            yield return ("revert", "all", default);
            yield return ("readme", "only", tree);
        }

        foreach (var cluster in model.All)
        {
            var name = ModelTree.Keys[cluster].Name;
            var resumed = tree.Mark(cluster, FileMarks.Suspended, false);
            yield return ("delete", $"or restore {name}", resumed.Mark(cluster, FileMarks.Deleted, present.Contains(cluster)));
            if (present.Contains(cluster))
            {
                yield return ("revert", name, tree.Reset(cluster));
                yield return ("invalid", $"or correct {name}", tree.Mark(cluster, FileMarks.Invalid, valid.Contains(cluster)));
            }

            if (valid.Contains(cluster))
            {
                yield return ("invalid", $"{name} with first=1 in all", Set(present, 0, 1).Mark(cluster, FileMarks.Invalid, true));
                yield return (
                    "suspend",
                    $"or resume {name}",
                    tree.Mark(cluster, FileMarks.Suspended, !tree.Has(cluster, FileMarks.Suspended))
                );
            }
        }

        ModelTree Set(IEnumerable<int> clusters, int field, int value) =>
            clusters.Aggregate(tree, (edited, cluster) => edited.Set(cluster, field, value));
    }
}
