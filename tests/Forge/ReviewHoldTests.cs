using GitOpsOperator.Domains.Etcd;
using GitOpsOperator.Domains.Etcd.Live.Desired;
using GitOpsOperator.Domains.Etcd.Reporting;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Decisions;
using static GitOpsOperator.Forge.Tests.ReviewedRepository;

namespace GitOpsOperator.Forge.Tests;

/// <summary>Merges only pull requests with a passing check, as on a protected branch, and applies them with the real planner.</summary>
[Tier(Tier.Test)]
public sealed class ReviewHoldTests
{
    private const string OtherImage = "  image: {repository: registry.example/etcd}";

    [GitHubTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Pull_request_that_only_adds_an_annotation_releases_a_hold(bool restartsAfterMerge)
    {
        await using var repository = await StartAsync();
        Apply(repository, await MergeAsync(repository, 6, Document(5)));
        var reduction = await MergeAsync(repository, 7, Document(3));
        var manifest = Document(3, more: OtherImage);
        var restart = await MergeAsync(repository, 8, manifest);
        Apply(repository, reduction);

        // Restarting one of three members tolerates fewer failures than restarting one of five.
        var held = Apply(repository, restart);
        Assert.Equal((ReconcileBlockers.WorseThanReviewed, reduction.Commit), (held.Blocker?.Kind, held.CompletedRevision));
        repository.Forget();
        Assert.Equal(held.Blocker, Apply(repository, restart with { Reviewed = null }).Blocker);

        var annotated = manifest.Replace("metadata:", "metadata:\n  annotations: {reviewed: again}", StringComparison.Ordinal);
        var release = await MergeAsync(repository, 9, annotated);

        Assert.Equal(ClusterPhase.Converged, Apply(repository, restartsAfterMerge ? release with { Reviewed = null } : release).Phase);
        Assert.Null(repository.Clusters.Live[release.Cluster].Record!.Held);
    }

    [GitHubFact]
    public async Task Refused_commit_leaves_the_earlier_commit_completed()
    {
        await using var repository = await StartAsync();
        var growth = await MergeAsync(repository, 6, Document(5));
        Apply(repository, growth);
        var manifest = (EtcdClusterManifest)AfterTheMergeTests.Read(Document(5).Replace("3.5.16", "3.7.0", StringComparison.Ordinal));

        var refused = Apply(repository, EtcdDomain.CreateDesired(new OwnerId("default"), manifest, new("", new string('1', 40))));

        Assert.Equal((ClusterPhase.Refused, growth.Commit), (refused.Phase, refused.CompletedRevision));
    }

    private static async Task<EtcdDesired> MergeAsync(ReviewedRepository repository, int number, string text)
    {
        var head = repository.Propose(number, files: (ReviewedRepository.File, text));
        await repository.PassAsync();
        Assert.Equal("success", repository.Forge.Statuses.Last(status => status.Commit == head).State);
        await repository.MergeAsync(number);

        var manifest = (EtcdClusterManifest)AfterTheMergeTests.Read(text);
        var reviewedPlan = repository.ReviewedPlans.Find(manifest);
        Assert.Equal($"pull request {number}", reviewedPlan?.ReviewedIn);
        return EtcdDomain.CreateDesired(new OwnerId("default"), manifest, new("", head) { ReviewedPlan = reviewedPlan });
    }

    private static ClusterReport Apply(ReviewedRepository repository, EtcdDesired desired)
    {
        var live = repository.Clusters.Live[desired.Cluster] = EtcdTestStates.AtRest(desired, repository.Clusters.Live[desired.Cluster]);
        return EtcdReport.Create(desired, live, EtcdTestStates.Next(desired, live), null);
    }
}
