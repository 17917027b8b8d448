using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Drifts;
using GitOpsOperator.Domains.Etcd.Planning.Membership;
using GitOpsOperator.Domains.Etcd.Planning.Rollout;
using GitOpsOperator.Domains.Etcd.Steps.Execution;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Engine.Loop;
using GitOpsOperator.Reconcile.Objects.Drifts;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.TestKit.Drift;
using Microsoft.Extensions.Logging.Abstractions;

namespace GitOpsOperator.Domains.Etcd.Tests.Rendering;

/// <summary>
/// Tests an operator upgrade with the objects in released/. They are the golden files of commit e6ebed35, and must never be regenerated.
/// </summary>
public sealed class ReleasedObjectsTests
{
    private const int Index = 1;

    private static readonly OwnerId Owner = new("default");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("etcd-ephemeral", true)]
    [InlineData("etcd-with-claims", true)]
    [InlineData("etcd-with-claims", false)]
    [InlineData("etcd-with-options", true)]
    public void Released_member_is_not_restarted_and_keeps_its_pod_spec(string name, bool assignsUserIds)
    {
        var released = Read<V1StatefulSet>(name, "statefulset");
        var desired = Manifest(name) with { Defaults = EtcdDefaults.Latest with { AssignsUserIds = assignsUserIds } };
        var live = RunReleased(desired);

        var member = live.Members[Index];
        Assert.Equal(released.GetAnnotation(ObjectLabels.SpecHashAnnotation), member.StatefulSet!.SpecHash);
        Assert.Equal(released.GetAnnotation(ObjectLabels.DesiredHashAnnotation), member.StatefulSet.DesiredHash);
        Assert.NotEqual(EtcdRendering.HashStatefulSet(desired.GetEffectiveTarget(live), Index), member.StatefulSet.SpecHash);
        Assert.Equal("converged", EtcdPlanner.Decide(desired, live, EtcdHashes.Rendered).Rule);
        var expected = new EtcdExpectedObjects(desired.GetEffectiveTarget(live), live, EtcdHashes.Rendered).List().Items;
        var reverted = (V1StatefulSet)expected.OfType<ExpectedObject>().Single(item => item.Name == "orders-1").Render(released)!;
        Assert.Equal(KubernetesJson.Serialize(released.Spec.Template.Spec), KubernetesJson.Serialize(reverted.Spec.Template.Spec));
    }

    /// <summary>After such an edit, the member's desired hash stays outdated, so only its spec hash shows that it is up to date.</summary>
    [Fact]
    public void Upgrade_after_an_edit_without_effect_restarts_no_member()
    {
        var live = RunReleased(EtcdTestStates.Desired(3));
        var edited = EtcdTestStates.Desired(3).Changed(spec => spec with { Options = new() { SnapshotCount = 10_000 } });
        live = live with { Record = live.Record! with { Accepted = edited.Source } };

        Assert.Equal("converged", EtcdPlanner.Decide(edited, live, EtcdHashes.Rendered).Rule);
    }

    [Fact]
    public void Next_rolling_change_applies_the_new_defaults_but_keeps_the_quota()
    {
        var upgrade = EtcdTestStates.Desired(3, version: "3.5.30");

        var end = EtcdTestStates.Until(upgrade, RunReleased(EtcdTestStates.Desired(3)), _ => false, EtcdHashes.Rendered);

        var rendered = EtcdRendering.RenderStatefulSet(upgrade.GetEffectiveTarget(end), Index, isVoter: true);
        var pod = rendered.Spec.Template.Spec;
        Assert.Equal(rendered.GetAnnotation(ObjectLabels.SpecHashAnnotation), end.Members[Index].Pod!.SpecHash);
        Assert.Equal(2, pod.Affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution.Count);
        Assert.Contains($"--quota-backend-bytes={640 << 20}", pod.Containers[0].Args);
    }

    /// <summary>A user installs the operator on OpenShift, sees that the first pod is rejected, and corrects the configuration.</summary>
    [Fact]
    public void Member_whose_pod_is_rejected_gets_the_new_defaults_immediately()
    {
        var desired = EtcdTestStates.Desired(3);
        var refused = EtcdTestStates
            .Until(desired, EtcdTestStates.Nothing, live => live.Members.Any(member => member.StatefulSet is not null), EtcdHashes.Rendered)
            .With(0, member => member.HeldUp() with { StatefulSet = member.StatefulSet! with { PodRefusal = "runAsUser is invalid" } });
        var corrected = desired with { Defaults = desired.Defaults with { AssignsUserIds = false } };

        Assert.IsType<Decision<EtcdStep>.Blocked>(EtcdPlanner.Decide(desired, refused, EtcdHashes.Rendered).Decision);
        var next = Assert.IsType<Decision<EtcdStep>.Act>(EtcdPlanner.Decide(corrected, refused, EtcdHashes.Rendered).Decision);
        Assert.IsType<EtcdStep.DeleteMember>(next.Step);
    }

    [Fact]
    public void Removing_a_pod_template_that_cleared_the_user_IDs_restarts_the_members()
    {
        const string Cleared = """{"securityContext":{"runAsUser":null,"runAsGroup":null,"fsGroup":null}}""";
        var live = EtcdTestStates.AtRestAsRendered(
            EtcdTestStates.Desired(3).Changed(spec => spec with { Pods = spec.Pods with { Template = Cleared } })
        );
        var plain = EtcdTestStates.Desired(3);

        Assert.True(OutdatedMember.NeedsRestart(plain.CreateTarget(plain.Source, live), live.Members[Index], EtcdHashes.Rendered));
    }

    [Fact]
    public async Task Released_objects_are_protected_from_pruning_without_drift_or_other_changes()
    {
        var desired = Manifest("etcd-with-claims");
        var live = RunReleased(desired);
        var set = Read<V1StatefulSet>("etcd-with-claims", "statefulset");
        await using var api = await ManualEditRunner.StartAsync(Owner, Token);
        var kinds = api.Objects.Kinds;
        var checks = new List<Func<Task>>();
        await AddAsync(kinds.StatefulSets, set);
        await AddAsync(kinds.Services, Read<V1Service>("shared", "service-peers"));
        await AddAsync(kinds.Services, Read<V1Service>("shared", "service-client"));
        await AddAsync(kinds.ConfigMaps, Read<V1ConfigMap>("shared", "boot-sealed"));
        await AddAsync(kinds.DisruptionBudgets, Read<V1PodDisruptionBudget>("shared", "disruption-budget"));
        await AddAsync(kinds.NetworkPolicies, Unprotected(EtcdRendering.RenderNetworkPolicy(desired.ToTarget())));
        await AddAsync(kinds.Claims, Unprotected(EtcdRendering.RenderRestoredClaim(desired.ToTarget(), Index)));
        await AddAsync(kinds.Claims, Unprotected(EtcdRendering.RenderSnapshotClaim(desired.ToTarget())!));
        await AddAsync(
            kinds.Secrets,
            new V1Secret
            {
                ApiVersion = "v1",
                Kind = "Secret",
                Metadata = LabeledAsMember("orders-ca"),
            }
        );
        await AddAsync(
            kinds.Pods,
            new V1Pod
            {
                ApiVersion = "v1",
                Kind = "Pod",
                Metadata = LabeledAsMember("orders-1-0"),
                Spec = new() { Containers = [new() { Name = "etcd", Image = desired.Spec.Image }] },
            }
        );
        Assert.DoesNotContain(await DetectAsync(), fact => fact.Target != "etcd/members");

        await Protector(api).ProtectAllAsync(Token);

        // A mutating webhook could restart a patched pod, so a pod is protected only before it loses its StatefulSet.
        var pod = new ObjectKey("default", "orders-1-0");
        Assert.Null((await kinds.Pods.ReadAsync(pod, Token)).GetAnnotation(PruneProtection.SyncOptions));
        await api.Objects.ProtectPodFromPruningAsync(pod, Owner, Token);

        await Task.WhenAll(checks.Select(check => check()));
        Assert.DoesNotContain(await DetectAsync(), fact => fact.Target != "etcd/members");

        V1ObjectMeta LabeledAsMember(string name) =>
            new()
            {
                Name = name,
                NamespaceProperty = "default",
                Labels = set.Spec.Template.Metadata.Labels,
            };

        // The API server has the objects of only one member, and the fixture has a different cluster token than the model.
        Task<ImmutableArray<DriftFact>> DetectAsync() =>
            new EtcdDrift(api.View, api.CreateDetector()).DetectAsync(
                desired,
                live with
                {
                    Members = [live.Members[Index]],
                    Membership = null,
                    Record = live.Record! with { Incarnation = "incarnation" },
                },
                Token
            );

        async Task AddAsync<T>(WritableKind<T> kind, T item)
            where T : class, IKubernetesObject<V1ObjectMeta>
        {
            await api.Objects.ApplyAsync(kind, item, Token);
            var before = await kind.ReadAsync(ObjectKey.From(item), Token);
            checks.Add(async () =>
            {
                var after = await kind.ReadAsync(ObjectKey.From(item), Token);
                Assert.Equal("Prune=false,Delete=false", after.GetAnnotation("argocd.argoproj.io/sync-options"));
                Assert.Equal("IgnoreExtraneous", after.GetAnnotation("argocd.argoproj.io/compare-options"));
                Assert.Equal((before.Uid(), before.Generation()), (after.Uid(), after.Generation()));
                Assert.Empty(ObjectDrift.Compare(before, after));
            });
        }
    }

    [Fact]
    public async Task Protection_skips_the_record_and_the_objects_of_other_operators()
    {
        var desired = EtcdTestStates.Desired(3);
        await using var api = await ManualEditRunner.StartAsync(Owner, Token);
        var maps = api.Objects.Kinds.ConfigMaps;
        V1ConfigMap[] skipped =
        [
            Unprotected(EtcdRecordStore.Render(desired.Cluster, Owner, EtcdTestStates.Running(1).Record!, "writer")),
            Unprotected(EtcdRendering.RenderSealedBoot((desired with { Owner = new("other") }).ToTarget(), 0, "token")),
        ];
        foreach (var map in skipped)
        {
            await api.Objects.ApplyAsync(maps, map, Token);
        }

        await Protector(api).ProtectAllAsync(Token);

        foreach (var map in skipped)
        {
            Assert.Null((await maps.ReadAsync(ObjectKey.From(map), Token)).GetAnnotation(PruneProtection.SyncOptions));
        }
    }

    [Fact]
    public void Protection_keeps_other_Argo_CD_options() =>
        Assert.Equal(
            "Validate=false,Prune=confirm,Delete=false",
            PruneProtection.WithProtectionAnnotations([new(PruneProtection.SyncOptions, "Validate=false, Prune=confirm")])[
                PruneProtection.SyncOptions
            ]
        );

    [Theory]
    [InlineData("""{"f:metadata": {"f:annotations": {}}}""", 0)]
    [InlineData("""{"f:data": {"f:key": {}}}""", 1)]
    public void Patch_counts_as_a_write_only_if_it_changed_the_data(string patched, int expectedDays)
    {
        var applied = new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);
        var metadata = KubernetesJson.Deserialize<V1ObjectMeta>(
            $$"""
            {"managedFields": [
              {"manager": "gitops-operator", "operation": "Apply", "time": "2026-01-01T00:00:00Z"},
              {"manager": "gitops-operator", "operation": "Update", "time": "2026-01-02T00:00:00Z", "fieldsV1": {{patched}} }
            ]}
            """
        );

        Assert.Equal(applied.AddDays(expectedDays), DataWriteTime.Find(metadata)?.ToUniversalTime());
    }

    [Fact]
    public async Task Report_mode_keeps_a_manual_removal_from_a_released_member()
    {
        const string Removal = """[{"op": "remove", "path": "/spec/template/spec/containers/0/readinessProbe"}]""";
        var desired = EtcdTestStates.Desired(3).ToTarget();
        var set = EtcdRendering.RenderStatefulSet(
            desired.WithDefaults(desired.Defaults with { HasZonePlacement = false }),
            Index,
            isVoter: true
        );
        await using var api = await ManualEditRunner.StartAsync(Owner, Token);
        await api.Objects.ApplyAsync(api.Objects.Kinds.StatefulSets, set, Token);
        await api.PatchAsync(set, new V1Patch(Removal, V1Patch.PatchType.JsonPatch), Token);
        var live = await api.Objects.Kinds.StatefulSets.ReadAsync(ObjectKey.From(set), Token);
        var rendered = EtcdRendering.RenderStatefulSet(desired, Index, isVoter: true);

        var kept = ManualEditMerger.MergeEdits(rendered, MemberDefaults.RenderAsApplied(desired, Index, isVoter: true, live), live);

        Assert.NotNull(rendered.Spec.Template.Spec.Containers[0].ReadinessProbe);
        Assert.Null(kept.Spec.Template.Spec.Containers[0].ReadinessProbe);
    }

    [Fact]
    public void Interrupted_peer_URL_change_is_completed_for_a_released_member()
    {
        var desired = EtcdTestStates.Desired(2).Changed(spec => spec with { Tls = new() });
        var live = EtcdTestStates.Until(desired, EtcdTestStates.Nothing with { Certificates = new() }, _ => false, EtcdHashes.Rendered);
        var now = desired.GetEffectiveTarget(live);
        var former = now.WithDefaults(now.Defaults with { HasZonePlacement = false }) with
        {
            Transport = now.Transport with { IsEncryptedByIndex = now.Transport.IsEncryptedByIndex.SetItem(Index, false) },
        };
        var hash = EtcdRendering.HashStatefulSet(former, Index);
        var interrupted = live.With(Index, member => member with { Pod = member.Pod! with { SpecHash = hash } }) with
        {
            Membership = null,
            Record = live.Record! with { Intent = new EtcdIntent.Update(Index) },
        };

        var next = FailedRestartRules.DecideForFailedRestart(new(desired, interrupted, EtcdHashes.Rendered, QuorumGateChecks.CheckStep));

        Assert.IsType<EtcdStep.UpdateMember>(Assert.IsType<Decision<EtcdStep>.Act>(next).Step);
    }

    /// <summary>The operator caches only the names of other PVCs, so it would see neither their annotations nor their size.</summary>
    [Fact]
    public void Snapshot_PVC_is_cached_in_full() =>
        Assert.True(EtcdNames.MayBeEtcdClaim(EtcdRendering.RenderSnapshotClaim(EtcdTestStates.Desired(3).ToTarget())!.Metadata));

    /// <summary>Returns the running cluster that the released operator would have created from the manifest.</summary>
    internal static EtcdLive RunReleased(EtcdDesired desired)
    {
        var released = desired with { Defaults = new() { AssignsUserIds = true } };
        var bootstrapped = EtcdTestStates.Until(released, EtcdTestStates.Nothing, live => live.Record is not null, EtcdHashes.Rendered);
        return EtcdTestStates.Until(
            released,
            bootstrapped with
            {
                Record = bootstrapped.Record! with { FitsQuota = false },
            },
            _ => false,
            EtcdHashes.Rendered
        );
    }

    private static EtcdDesired Manifest(string name)
    {
        var target = RenderingGoldenTests.Cases[name];
        return new(target.Cluster, target.Owner, target.Repository, target.Source, "unused");
    }

    private static PruneProtector Protector(ManualEditRunner api) =>
        new(api.Objects, api.View, Owner, UnrestrictedChangeControl.Instance, TimeProvider.System, NullLogger.Instance);

    private static T Unprotected<T>(T item)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        Assert.True(item.Metadata.Annotations.Remove(PruneProtection.SyncOptions));
        Assert.True(item.Metadata.Annotations.Remove(PruneProtection.CompareOptions));
        return item;
    }

    private static T Read<T>(string folder, string file) =>
        KubernetesYaml.Deserialize<T>(File.ReadAllText(Path.Combine(GoldenFolder.At("Domains/Etcd/released"), folder, $"{file}.yaml")));
}
