using System.Text.RegularExpressions;
using GitOpsOperator.Operator.Rollouts;

namespace GitOpsOperator.Operator.Tests.Rollouts.ModelChecks;

/// <summary>
/// Checks that rollouts can always complete, and that messages and reviews are true. The checks read the same text as a user, because
/// the text is the promise.
/// </summary>
internal sealed partial class RolloutGuarantees(RolloutModel model)
{
    private const int MaxFixes = 8;

    private readonly Dictionary<UInt128, ModelWorld> _settled = [];
    private readonly HashSet<UInt128> _followed = [];

    public static UInt128 Hash(string text)
    {
        // Two 64-bit FNV-style hashes with different multipliers make a collision between states negligible.
        var (low, high) = (14695981039346656037UL, 1UL);
        foreach (var character in text)
        {
            low = (low ^ character) * 1099511628211UL;
            high = ulong.RotateLeft((high ^ character) * 0x9E3779B97F4A7C15UL, 29);
        }

        return new(high, low);
    }

    /// <summary>Checks that a full revert, a good commit and the fixes in the messages each complete the rollout.</summary>
    public void CheckLiveness(ModelWorld world)
    {
        ExpectCompletion("a full revert does not complete", model.Commit(world, "[revert all]", default));
        FollowMessages(Settle(world));

        // If no valid manifest remains for comparison, the operator cannot tell a correction from a new value. The correction then counts
        // as part of the earlier commit, as documented, so it must be committed separately.
        var corrected = model.All.Aggregate(world.Tree, (tree, cluster) => tree.Mark(cluster, FileMarks.Invalid, false));
        if (corrected != world.Tree && model.All.All(cluster => world.Tree.Has(cluster, FileMarks.Invalid | FileMarks.Deleted)))
        {
            world = model.Commit(world, "[correct all]", corrected);
        }

        ExpectCompletion("a good commit does not complete", model.Commit(world, "[fix all]", FixAll(world.Tree)));
    }

    /// <summary>Checks that the review of a commit describes the waits that the merge imposes, and no others.</summary>
    public void CheckReview(ModelWorld before, ModelWorld merged)
    {
        var review = model.Review(before, merged.Tree);
        foreach (var cluster in model.All)
        {
            var name = $"{ModelTree.Keys[cluster]}";
            var line = review.FirstOrDefault(line => line.Split(". ")[0].Split(" because ")[0].Contains(name, StringComparison.Ordinal));
            var isBlocked = line?.StartsWith("blocked", StringComparison.Ordinal) == true;
            var isLater = line is not null && LaterWave().IsMatch(line);
            var isLimited = line?.Contains("at a time", StringComparison.Ordinal) == true;
            var isChanged = merged.Tree.Spec(cluster) != before.Tree.Spec(cluster) || before.Clusters[cluster].Held is null;
            var defect = merged.Clusters[cluster] switch
            {
                var state when state.Spec != before.Clusters[cluster].Spec && (isLater || isBlocked) =>
                    "promises a wait that the merge skips",
                { Held: not null } when isChanged && !isLater && !isBlocked && !isLimited => "omits a wait that the merge imposes",
                { Held: not null } when isChanged && isBlocked != (Settle(merged).Clusters[cluster].Held is not null) =>
                    "is wrong about whether a person must act",
                _ => null,
            };
            if (defect is not null)
            {
                model.Report($"the review {defect}", merged, $"{name} in '{string.Join(" | ", review)}'");
            }
        }
    }

    /// <summary>Returns the digests that a held cluster's message tells the user to add, or null if it offers no approval.</summary>
    public static string? FindApproval(ModelCluster cluster) =>
        Approval().Match(cluster.Held?.Remediation ?? "") is { Success: true } match ? match.Groups[1].Value : null;

    /// <summary>Returns the state in which nothing more happens without a person.</summary>
    private ModelWorld Settle(ModelWorld world, UInt128? identity = null)
    {
        var key = identity ?? Hash(world.Identify());
        if (!_settled.TryGetValue(key, out var settled))
        {
            var next = model.Advance(world);
            var nextKey = Hash(next.Identify());
            _settled[key] = settled = nextKey == key ? world : Settle(next, nextKey);
        }

        return settled;
    }

    private void ExpectCompletion(string defect, ModelWorld world)
    {
        // A cluster that fails without receiving a new spec is broken for another reason, which the person also repairs.
        foreach (var cluster in model.All.Where(cluster => world.Clusters[cluster] is { IsBroken: true, IsPaused: false, Held: null }))
        {
            world = model.Observe(world, cluster, ClusterOutcome.Healthy);
        }

        var settled = Settle(world);
        if (settled.IsRollingOut || model.All.Any(IsBehind))
        {
            model.Report(defect, world, $"{settled.Clusters.FirstOrDefault(cluster => cluster.Held is not null)?.Held?.Reason}");
        }

        bool IsBehind(int cluster) =>
            !settled.Tree.Has(cluster, FileMarks.Deleted) && settled.Clusters[cluster].Spec != settled.Tree.Spec(cluster);
    }

    /// <summary>
    /// Follows every fix in the message of every held cluster. A fix may reveal the next problem, but following the further messages must
    /// release all clusters.
    /// </summary>
    private void FollowMessages(ModelWorld settled)
    {
        var held = model.All.Where(cluster => settled.Clusters[cluster].Held is not null).ToList();
        if (held.Count == 0 || !_followed.Add(Hash(settled.Identify())))
        {
            return;
        }

        foreach (var cluster in held.DistinctBy(cluster => settled.Clusters[cluster].Held!.Remediation))
        {
            var fixes = ListFixes(settled, cluster).ToList();
            if (fixes.Count == 0)
            {
                model.Report("a held cluster's message names no fix", settled, settled.Clusters[cluster].Held!.Reason);
            }

            foreach (var followed in fixes)
            {
                var after = Settle(followed);
                if (after.Clusters[cluster].Held == settled.Clusters[cluster].Held || !ReleasesAll(after, MaxFixes))
                {
                    model.Report(
                        $"the fix {followed.Trace.Peek().Split(' ')[0]} does not work",
                        followed,
                        after.Clusters[cluster].Held?.Reason ?? ""
                    );
                }
            }
        }
    }

    private bool ReleasesAll(ModelWorld settled, int fixesLeft)
    {
        var held = model.All.FirstOrDefault(cluster => settled.Clusters[cluster].Held is not null, -1);
        return held < 0
            || (fixesLeft > 0 && ListFixes(settled, held).FirstOrDefault() is { } followed && ReleasesAll(Settle(followed), fixesLeft - 1));
    }

    private IEnumerable<ModelWorld> ListFixes(ModelWorld world, int cluster)
    {
        var message = $"{world.Clusters[cluster].Held!.Reason}. {world.Clusters[cluster].Held!.Remediation}";
        if (FindApproval(world.Clusters[cluster]) is { } digests)
        {
            yield return model.Approve(world, cluster, digests);
        }

        if (RevertedCommits().Match(message) is { Success: true } revert)
        {
            var numbers = revert.Groups[1].Captures.Select(commit => commit.Value[0] - 'A').OrderDescending();
            yield return model.Commit(world, "follow-revert", numbers.Aggregate(world.Tree, (tree, number) => Revert(world, tree, number)));
        }

        if (Resumed().Match(message) is { Success: true } resume)
        {
            var names = resume.Groups[1].Captures.Select(name => name.Value[0] - 'a');
            yield return model.Commit(
                world,
                "follow-resume",
                names.Aggregate(world.Tree, (tree, index) => tree.Mark(index, FileMarks.Suspended, false))
            );
        }

        if (Corrected().Match(message) is { Success: true } correct)
        {
            yield return model.Commit(world, "follow-correct", world.Tree.Mark(correct.Groups[1].Value[0] - 'a', FileMarks.Invalid, false));
        }
    }

    /// <summary>Reverts a commit as Git does. A conflict is resolved in favor of the revert.</summary>
    private ModelTree Revert(ModelWorld world, ModelTree tree, int number)
    {
        var (before, after) = (world.History[number - 1], world.History[number]);
        foreach (var cluster in model.All)
        {
            foreach (
                var field in Enumerable
                    .Range(0, ModelTree.Fields)
                    .Where(field => before.Value(cluster, field) != after.Value(cluster, field))
            )
            {
                tree = tree.Set(cluster, field, before.Value(cluster, field));
            }

            foreach (var mark in Enum.GetValues<FileMarks>().Where(mark => before.Has(cluster, mark) != after.Has(cluster, mark)))
            {
                tree = tree.Mark(cluster, mark, before.Has(cluster, mark));
            }
        }

        return tree;
    }

    /// <summary>Returns a tree in which every remaining manifest is valid, is not suspended, and has new values.</summary>
    private ModelTree FixAll(ModelTree tree) =>
        model
            .All.Where(cluster => !tree.Has(cluster, FileMarks.Deleted))
            .Aggregate(tree, (fixedTree, cluster) => fixedTree.Reset(cluster).Set(cluster, 0, 3).Set(cluster, 1, 3));

    [GeneratedRegex(@"^wave [23] of")]
    private static partial Regex LaterWave();

    [GeneratedRegex("gitops-operator.dev/approve: \"([0-9a-f,]+)\"")]
    private static partial Regex Approval();

    [GeneratedRegex(@"[Rr]evert (?:([A-Z][0-9a-f]{7})(?:, )?)+")]
    private static partial Regex RevertedCommits();

    [GeneratedRegex(@"[Rr]esume (?:toy/([a-d])(?:, )?)+")]
    private static partial Regex Resumed();

    [GeneratedRegex(@"toy/([a-d]) has an invalid manifest.*Correct the manifest")]
    private static partial Regex Corrected();
}
