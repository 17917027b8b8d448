using System.Collections.Immutable;
using GitOpsOperator.Operator.PullRequests;
using GitOpsOperator.Operator.PullRequests.Changes;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Operator.Tests.Rollouts.ModelChecks;

/// <param name="Manifest">The manifest that the cluster receives, or null if it keeps its last accepted manifest.</param>
internal sealed record ModelHandover(ClusterManifest? Manifest, Blocker? Held);

/// <summary>Runs the real planner and the real review on a state of the model. Every call parses the stored record.</summary>
internal sealed class ModelOperator(ImmutableArray<int> waves, int stopAfterFailures, int atOnce)
{
    private readonly ImmutableArray<ClusterKey> _keys = ModelTree.Keys[..waves.Length];
    private readonly Dictionary<(string Revision, bool IsLenient), Dictionary<ClusterKey, SourcedManifest>> _revisions = [];

    private Waves Waves => field ??= new([CreateWave(0), CreateWave(1)], stopAfterFailures);

    public (ModelWorld World, ModelHandover[] Handed) Pass(ModelWorld world)
    {
        var documents = Read(world, world.Revision);
        var unusable = ListInvalid(world, world.Tree);
        var target = new RolloutTarget(
            world.Revision,
            documents.Values,
            unusable,
            unusable.IsEmpty,
            revision => Read(world, revision),
            item => IsLive(world, item),
            (key, _, since) => !world.Tree.HasSameFile(_keys.IndexOf(key), ModelTree.Parse(since))
        );
        var input = CreateInput(world, target);
        var plan = RolloutPlanner.Decide(input);
        return (
            world with
            {
                Record = RolloutRecord.Write(plan.Rollout),
                IsRollingOut = plan.Report is not null,
                HasTimer = plan.NextSoakEnd is not null,
            },
            [
                .. _keys.Select(key =>
                    plan.Holds.TryGetValue(key, out var hold)
                        ? new ModelHandover(input.FindRunningManifest(key)?.Manifest, hold.Blocker)
                        : new(documents.GetValueOrDefault(key)?.Manifest, null)
                ),
            ]
        );
    }

    public ImmutableArray<string> Review(ModelWorld world, ModelTree tree)
    {
        var (before, after) = (Read(world, world.Revision), Read(world, tree.Name(world.History.Count)));
        var changes = _keys
            .Select(key => (Key: key, Was: before.GetValueOrDefault(key)?.Manifest, Becomes: after.GetValueOrDefault(key)?.Manifest))
            .Where(file =>
                file.Becomes is null ? tree.Has(_keys.IndexOf(file.Key), FileMarks.Deleted) : !ReferenceEquals(file.Was, file.Becomes)
            )
            .Select(file => new ProposedChange(
                file.Key,
                "",
                file.Becomes is null ? ManifestChangeKind.Removed : ManifestChangeKind.Changed,
                [],
                file.Becomes
            ));
        var proposal = new Proposal(world.Revision, "head", _keys.Length, [.. changes], [], 0, null)
        {
            InvalidClusters = ListInvalid(world, tree),
        };
        var reviewer = new WaveReviewer(
            Waves,
            revision => Read(world, revision).ToDictionary(entry => entry.Key, entry => entry.Value.Manifest),
            new((target, _) => Task.FromResult(CreateInput(world, target)), manifest => IsLive(world, manifest))
        );
        return reviewer.ForecastRolloutAsync(proposal, canUseLiveState: true, CancellationToken.None).GetAwaiter().GetResult().Lines;
    }

    private RolloutInput CreateInput(ModelWorld world, RolloutTarget target)
    {
        if (world.Approvals.Length > 0 && target.Manifests.FirstOrDefault() is { Manifest: var first } sourced)
        {
            var approving = first with { Annotations = first.Annotations.Add(ClusterManifest.ApprovalAnnotation, world.Approvals) };
            target = target with { Manifests = [sourced with { Manifest = approving }, .. target.Manifests.Skip(1)] };
        }

        return new(Waves, RolloutRecord.Read(world.Record), target, key => GetReport(world, key), ModelWorld.GetTime(world.Tick));
    }

    /// <summary>A held cluster reports that it is waiting, even if it is healthy.</summary>
    private ClusterReport? GetReport(ModelWorld world, ClusterKey key) =>
        world.Clusters[_keys.IndexOf(key)] switch
        {
            { Outcome: ClusterOutcome.Failed } state => RolloutReports.Failed(key, ModelWorld.GetTime(state.Since)),
            { Outcome: ClusterOutcome.Healthy, Held: null } state => RolloutReports.Healthy(key, ModelWorld.GetTime(state.Since)),
            _ => null,
        };

    private bool IsLive(ModelWorld world, ClusterManifest manifest) =>
        ModelTree.GetSpec(manifest) != world.Clusters[_keys.IndexOf(manifest.Key)].Spec;

    private ImmutableArray<ClusterKey> ListInvalid(ModelWorld world, ModelTree tree) =>
        world.IsLenient
            ? []
            : [.. _keys.Where((_, cluster) => tree.Has(cluster, FileMarks.Invalid) && !tree.Has(cluster, FileMarks.Deleted))];

    private Dictionary<ClusterKey, SourcedManifest> Read(ModelWorld world, string revision) =>
        _revisions.TryGetValue((revision, world.IsLenient), out var known)
            ? known
            : _revisions[(revision, world.IsLenient)] = ModelTree.Read(revision, _keys.Length, world.IsLenient);

    private Wave CreateWave(int wave) =>
        new(
            $"w{wave + 1}",
            null,
            [.. _keys.Where((_, cluster) => waves[cluster] == wave).Select(key => $"{key}")],
            ModelWorld.Soak,
            atOnce
        );
}
