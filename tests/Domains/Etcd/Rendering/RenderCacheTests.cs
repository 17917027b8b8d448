using GitOpsOperator.Domains.Etcd.Drifts;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Reconcile.Objects.Caching;
using GitOpsOperator.TestKit.Drift;

namespace GitOpsOperator.Domains.Etcd.Tests.Rendering;

public sealed class RenderCacheTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public void Comparison_runs_again_only_if_an_input_changes()
    {
        var cache = new ResultCache();
        var live = new object();

        Assert.True(Runs(Target(), live));
        Assert.False(Runs(Target(), live));
        Assert.True(Runs(Target(), live = new()));
        Assert.True(Runs(Target(isEncrypted: false), live));
        Assert.True(Runs(Target(isEncrypted: false, moving: 1), live));
        Assert.True(Runs(Target(isEncrypted: false, moving: 1) with { Repository = "other" }, live));

        bool Runs(EtcdTarget target, object inputs)
        {
            var hasRun = false;
            cache.GetOrCompute("StatefulSet", (new TargetValues(target), inputs), () => hasRun = true);
            return hasRun;
        }

        // Like each observation, each call creates new collections.
        static EtcdTarget Target(bool isEncrypted = true, int moving = 0) =>
            EtcdTestStates.Desired(3).ToTarget() with
            {
                Transport = new()
                {
                    IsEncryptedByIndex = EtcdTransport.Plain.IsEncryptedByIndex.Add(0, isEncrypted),
                    IndexesToSwitch = [moving],
                },
            };
    }

    [Fact]
    public async Task Manual_edit_is_detected_after_a_comparison_without_differences()
    {
        var desired = EtcdTestStates.Desired(3);
        var live = EtcdTestStates.AtRestAsRendered(desired);
        var set = EtcdRendering.RenderStatefulSet(desired.GetEffectiveTarget(live), 0, isVoter: true);
        await using var api = await ManualEditRunner.StartAsync(desired.Owner, Token);
        await api.Objects.ApplyAsync(api.Objects.Kinds.StatefulSets, set, Token);
        Assert.Empty(await ListDriftedPathsAsync());

        await api.PatchAsync(set, new V1Patch("""{"spec": {"replicas": 2}}""", V1Patch.PatchType.MergePatch), Token);
        await api.View.StatefulSets.WaitAsync(ObjectKey.From(set), item => item?.Spec.Replicas == 2, Token);

        Assert.Equal(["spec.replicas"], await ListDriftedPathsAsync());

        async Task<IEnumerable<string>> ListDriftedPathsAsync() =>
            (await new EtcdDrift(api.View, api.CreateDetector()).DetectAsync(desired, live, Token))
                .Where(fact => fact.Target == "StatefulSet/orders-0")
                .Select(fact => fact.Path);
    }
}
