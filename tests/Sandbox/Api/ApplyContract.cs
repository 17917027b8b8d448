using static GitOpsOperator.Sandbox.Tests.Api.Samples;

namespace GitOpsOperator.Sandbox.Tests.Api;

public sealed class ApplyInProcess(InProcessApi api) : ApplyContract(api);

[Tier(Tier.Test)]
public sealed class ApplyOnRealKubernetes(RealApi api) : ApplyContract(api);

/// <summary>Tests server-side apply and field ownership.</summary>
public abstract class ApplyContract(ApiUnderTest api)
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Apply_creates_and_then_updates_an_object()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var created = await ApplyAsync(session, ConfigMap("a", ("k", "1")), "one");
        var changed = await ApplyAsync(session, ConfigMap("a", ("k", "2")), "one");
        Assert.Equal((created.Metadata.Uid, "2"), (changed.Metadata.Uid, changed.Data["k"]));
        var entry = Assert.Single(changed.Metadata.ManagedFields);
        Assert.Equal(("one", "Apply", "v1"), (entry.Manager, entry.Operation, entry.ApiVersion));
        Assert.Contains("f:k", KubernetesJson.Serialize(entry.FieldsV1), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Apply_accepts_a_literal_emoji_and_rejects_an_escaped_surrogate_pair()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var map = ConfigMap("a", ("k", "\U0001F525"));
        var refusal = await RefusalAsync(() => ApplyAsync(session, map, "one"));
        Assert.Equal((400, "BadRequest"), (refusal.Code, refusal.Reason));

        var applied = await session.Client.CoreV1.PatchNamespacedConfigMapAsync(
            new V1Patch(
                KubernetesJson.Serialize(map).Replace(@"\uD83D\uDD25", "\U0001F525", StringComparison.Ordinal),
                V1Patch.PatchType.ApplyPatch
            ),
            "a",
            session.Namespace,
            fieldManager: "one",
            cancellationToken: Ct
        );
        Assert.Equal("\U0001F525", applied.Data["k"]);
    }

    [Fact]
    public async Task Identical_apply_keeps_the_resourceVersion()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var first = await ApplyAsync(session, ConfigMap("a", ("k", "1")), "one");
        var again = await ApplyAsync(session, ConfigMap("a", ("k", "1")), "one");
        Assert.Equal(first.Metadata.ResourceVersion, again.Metadata.ResourceVersion);
    }

    [Fact]
    public async Task Field_omitted_from_an_apply_is_removed()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        await ApplyAsync(session, ConfigMap("a", ("k", "1"), ("l", "2")), "one");
        Assert.Equal(["l"], (await ApplyAsync(session, ConfigMap("a", ("l", "2")), "one")).Data.Keys);
    }

    [Fact]
    public async Task Apply_conflict_names_the_other_manager_and_the_field()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        await ApplyAsync(session, ConfigMap("a", ("k", "1")), "one");
        var refusal = await RefusalAsync(() => ApplyAsync(session, ConfigMap("a", ("k", "2")), "two"));
        Assert.Equal((409, "Conflict"), (refusal.Code, refusal.Reason));
        Assert.StartsWith("Apply failed with 1 conflict: conflict with \"one\"", refusal.Message, StringComparison.Ordinal);
        var cause = Assert.Single(refusal.Details.Causes);
        Assert.Equal(("FieldManagerConflict", ".data.k"), (cause.Reason, cause.Field));
        Assert.Contains("conflict with \"one\"", cause.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Forced_apply_takes_ownership_of_the_field()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        await ApplyAsync(session, ConfigMap("a", ("k", "1"), ("mine", "1")), "one");
        var forced = await ApplyAsync(session, ConfigMap("a", ("k", "2")), "two", force: true);
        Assert.Equal("2", forced.Data["k"]);
        Assert.DoesNotContain("f:k", Owned(forced, "one"), StringComparison.Ordinal);
        Assert.Contains("f:mine", Owned(forced, "one"), StringComparison.Ordinal);
        Assert.Contains("f:k", Owned(forced, "two"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Shared_field_stays_until_both_managers_omit_it()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        await ApplyAsync(session, ConfigMap("a", ("k", "1"), ("x", "1")), "one");
        await ApplyAsync(session, ConfigMap("a", ("k", "1"), ("y", "1")), "two");
        var left = await ApplyAsync(session, ConfigMap("a", ("x", "1")), "one");
        Assert.Equal("1", left.Data["k"]);
        left = await ApplyAsync(session, ConfigMap("a", ("y", "1")), "two");
        Assert.Equal(["x", "y"], left.Data.Keys.Order());
    }

    [Fact]
    public async Task Update_takes_ownership_of_the_fields_it_changes()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var created = await ApplyAsync(session, ConfigMap("a", ("k", "1"), ("l", "1")), "one");
        created.Data["k"] = "2";
        var updated = await session.Client.CoreV1.ReplaceNamespacedConfigMapAsync(
            created,
            "a",
            session.Namespace,
            fieldManager: "editor",
            cancellationToken: Ct
        );
        Assert.Contains("f:k", Owned(updated, "editor"), StringComparison.Ordinal);
        Assert.DoesNotContain("f:l", Owned(updated, "editor"), StringComparison.Ordinal);
        Assert.DoesNotContain("f:k", Owned(updated, "one"), StringComparison.Ordinal);
        var refusal = await RefusalAsync(() => ApplyAsync(session, ConfigMap("a", ("k", "1")), "one"));
        Assert.Equal(409, refusal.Code);
    }

    [Fact]
    public async Task Create_records_its_field_manager()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var created = await session.Client.CoreV1.CreateNamespacedConfigMapAsync(
            ConfigMap("a", ("k", "1")),
            session.Namespace,
            fieldManager: "maker",
            cancellationToken: Ct
        );
        var entry = Assert.Single(created.Metadata.ManagedFields);
        Assert.Equal(("maker", "Update"), (entry.Manager, entry.Operation));
        Assert.Contains("f:k", KubernetesJson.Serialize(entry.FieldsV1), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Keyed_lists_are_merged_item_by_item()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        await ApplyAsync(session, StatefulSet("web"), "one");
        var other = new V1StatefulSet
        {
            ApiVersion = "apps/v1",
            Kind = "StatefulSet",
            Metadata = new V1ObjectMeta { Name = "web" },
            Spec = new V1StatefulSetSpec
            {
                Template = new V1PodTemplateSpec
                {
                    Spec = new V1PodSpec
                    {
                        Containers =
                        [
                            new V1Container { Name = "etcd", Env = [new V1EnvVar { Name = "B", Value = "2" }] },
                            new V1Container { Name = "side", Image = "registry.example/side:1" },
                        ],
                    },
                },
            },
        };
        var merged = await ApplyAsync(session, other, "two");
        Assert.Equal(["etcd", "side"], merged.Spec.Template.Spec.Containers.Select(container => container.Name));
        Assert.Equal(["A", "B"], merged.Spec.Template.Spec.Containers[0].Env.Select(variable => variable.Name).Order());

        other.Spec.Template.Spec.Containers = [other.Spec.Template.Spec.Containers[0]];
        other.Spec.Template.Spec.Containers[0].Env = null;
        var less = await ApplyAsync(session, other, "two");
        var left = Assert.Single(less.Spec.Template.Spec.Containers);
        Assert.Equal("A", Assert.Single(left.Env).Name);
    }

    [Fact]
    public async Task Server_defaults_survive_an_apply_that_omits_them()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        await ApplyAsync(session, StatefulSet("web"), "one");
        var applied = StatefulSet("web");
        applied.Spec.Template.Spec.Containers[0].Image = "registry.example/etcd:3.5.17";
        var changed = await ApplyAsync(session, applied, "one");
        Assert.Equal(("Always", "OrderedReady"), (changed.Spec.Template.Spec.RestartPolicy, changed.Spec.PodManagementPolicy));
        Assert.Equal((2L, "registry.example/etcd:3.5.17"), (changed.Metadata.Generation, changed.Spec.Template.Spec.Containers[0].Image));
    }

    [Fact]
    public async Task Externally_scaled_replicas_conflict_only_if_the_apply_sets_them()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        await ApplyAsync(session, StatefulSet("web", replicas: 1), "one");
        await session.Client.AppsV1.PatchNamespacedStatefulSetAsync(
            new V1Patch("{\"spec\":{\"replicas\":4}}", V1Patch.PatchType.MergePatch),
            "web",
            session.Namespace,
            fieldManager: "scaler",
            cancellationToken: Ct
        );
        var refusal = await RefusalAsync(() => ApplyAsync(session, StatefulSet("web", replicas: 1), "one"));
        Assert.Equal(".spec.replicas", Assert.Single(refusal.Details.Causes).Field);
        var without = StatefulSet("web");
        without.Spec.Replicas = null;
        Assert.Equal(4, (await ApplyAsync(session, without, "one")).Spec.Replicas);
    }

    [Fact]
    public async Task Dry_run_returns_the_result_without_storing_it()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        await ApplyAsync(session, ConfigMap("a", ("k", "1")), "one");
        var patch = new V1Patch(ConfigMap("a", ("k", "2")), V1Patch.PatchType.ApplyPatch);
        var preview = await session.Client.CoreV1.PatchNamespacedConfigMapAsync(
            patch,
            "a",
            session.Namespace,
            dryRun: "All",
            fieldManager: "one",
            cancellationToken: Ct
        );
        Assert.Equal("2", preview.Data["k"]);
        Assert.Equal(
            "1",
            (await session.Client.CoreV1.ReadNamespacedConfigMapAsync("a", session.Namespace, cancellationToken: Ct)).Data["k"]
        );
    }

    [Fact]
    public async Task Apply_without_a_field_manager_is_rejected()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var patch = new V1Patch(ConfigMap("a"), V1Patch.PatchType.ApplyPatch);
        var error = await Assert.ThrowsAsync<k8s.Autorest.HttpOperationException>(() =>
            session.Client.CoreV1.PatchNamespacedConfigMapAsync(patch, "a", session.Namespace, cancellationToken: Ct)
        );
        Assert.Equal(422, (int)error.Response.StatusCode);
    }

    [Fact]
    public async Task Apply_with_a_stale_resourceVersion_is_a_conflict()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var first = await ApplyAsync(session, ConfigMap("a", ("k", "1")), "one");
        await ApplyAsync(session, ConfigMap("a", ("k", "2")), "one");
        var stale = ConfigMap("a", ("k", "3"));
        stale.Metadata.ResourceVersion = first.Metadata.ResourceVersion;
        Assert.Equal(409, (await RefusalAsync(() => ApplyAsync(session, stale, "one"))).Code);
    }

    private static string Owned(V1ConfigMap map, string manager) =>
        string.Concat(
            map.Metadata.ManagedFields.Where(entry => entry.Manager == manager).Select(entry => KubernetesJson.Serialize(entry.FieldsV1))
        );

    private static Task<V1ConfigMap> ApplyAsync(ApiSession session, V1ConfigMap map, string manager, bool? force = null) =>
        session.Client.CoreV1.PatchNamespacedConfigMapAsync(
            new V1Patch(map, V1Patch.PatchType.ApplyPatch),
            map.Metadata.Name,
            session.Namespace,
            fieldManager: manager,
            force: force,
            cancellationToken: Ct
        );

    private static Task<V1StatefulSet> ApplyAsync(ApiSession session, V1StatefulSet set, string manager) =>
        session.Client.AppsV1.PatchNamespacedStatefulSetAsync(
            new V1Patch(set, V1Patch.PatchType.ApplyPatch),
            set.Metadata.Name,
            session.Namespace,
            fieldManager: manager,
            cancellationToken: Ct
        );
}
