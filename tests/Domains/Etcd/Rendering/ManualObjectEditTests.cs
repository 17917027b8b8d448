using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Members.Settings;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.TestKit.Drift;

namespace GitOpsOperator.Domains.Etcd.Tests.Rendering;

/// <summary>
/// Applies every possible manual edit to every kind of object in a cluster. The operator must revert the edit or list it in the drift
/// report. This also applies to a member that is waiting for its turn in a rollout. Reverting an edit must not apply the pending commit
/// early.
/// </summary>
public sealed class ManualObjectEditTests
{
    private static readonly OwnerId Owner = new("default");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static EtcdTarget Desired => Of("3.5.16");

    [Fact]
    [Tier(Tier.Long)]
    public async Task Every_manual_edit_to_a_shared_object_is_reverted_or_reported()
    {
        await using var edits = await ManualEditRunner.StartAsync(Owner, Token);
        var kinds = edits.Objects.Kinds;

        await SeenAsync(kinds.Services, () => EtcdRendering.RenderPeerService(Desired));
        await SeenAsync(kinds.Services, () => EtcdRendering.RenderClientService(Desired));
        await SeenAsync(kinds.DisruptionBudgets, () => EtcdRendering.RenderDisruptionBudget(Desired, 2));
        await SeenAsync(kinds.NetworkPolicies, () => EtcdRendering.RenderNetworkPolicy(Desired));
        await SeenAsync(kinds.ConfigMaps, () => EtcdRendering.RenderSealedBoot(Desired, 0, "life"));

        Task SeenAsync<T>(WritableKind<T> kind, Func<T> render)
            where T : class, IKubernetesObject<V1ObjectMeta> => edits.AssertSeenAsync(kind, render, render, Token);
    }

    [Theory]
    [Tier(Tier.Long)]
    [InlineData("3.5.16")]
    [InlineData("3.5.30")]
    public async Task Every_manual_edit_to_a_member_is_reverted_or_reported_even_during_a_rollout(string version)
    {
        await using var edits = await ManualEditRunner.StartAsync(Owner, Token);

        await edits.AssertSeenAsync(
            edits.Objects.Kinds.StatefulSets,
            () => EtcdRendering.RenderStatefulSet(Desired, 0, isVoter: true),
            () => EtcdRendering.RenderStatefulSet(Of(version), 0, isVoter: true),
            Token
        );
    }

    /// <summary>
    /// The operator restarts members for a trust bundle update even in <c>report</c> mode, which must preserve manual edits.
    /// </summary>
    [Fact]
    [Tier(Tier.Long)]
    public async Task Manual_edits_to_a_member_survive_a_trust_bundle_update()
    {
        await using var edits = await ManualEditRunner.StartAsync(Owner, Token);

        await edits.AssertKeptAsync(
            edits.Objects.Kinds.StatefulSets,
            () => EtcdRendering.RenderStatefulSet(Trusting("former"), 0, isVoter: true),
            () => EtcdRendering.RenderStatefulSet(Trusting("present"), 0, isVoter: true),
            Token
        );

        static EtcdTarget Trusting(string authority) =>
            Desired with
            {
                Transport = new()
                {
                    TrustBundle = authority,
                    TrustedKeys = new([authority]),
                    HasPeerCertificates = true,
                },
            };
    }

    private static EtcdTarget Of(string version)
    {
        var desired = EtcdTestStates.Desired(3, version: version).ToTarget();
        return desired with
        {
            Source = desired.Source with
            {
                Spec = desired.Spec with
                {
                    Clients = """[{"podSelector":{"matchLabels":{"app":"shop"}}}]""",
                    Pods = new PodSettings(
                        """
                        {"nodeSelector":{"disk":"ssd"},"tolerations":[{"key":"dedicated","operator":"Exists"}],
                        "affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[
                        {"matchExpressions":[{"key":"zone","operator":"In","values":["a"]}]}]}}}}
                        """,
                        """{"team":"orders"}""",
                        """{"example.com/scrape":"true"}"""
                    ),
                },
            },
        };
    }
}
