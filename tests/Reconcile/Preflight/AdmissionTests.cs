using static GitOpsOperator.Reconcile.Tests.Preflight.AdmissionSession;

namespace GitOpsOperator.Reconcile.Tests.Preflight;

public sealed class InProcessAdmissionTests(InProcessAdmission api) : AdmissionTests(api), IClassFixture<InProcessAdmission>;

/// <summary>A real API server records field managers before it calls webhooks, which the in-process imitation cannot reproduce.</summary>
[Tier(Tier.Long)]
public sealed class RealAdmissionTests(RealAdmission api) : AdmissionTests(api), IClassFixture<RealAdmission>
{
    [Fact]
    public Task Object_whose_field_managers_were_cleared_follows_Git() => AssertSurvivesClearedManagersAsync("mirror-cleared");

    /// <summary>This case needs an API server that merges the applied object into the live object before the webhook runs.</summary>
    [Fact]
    public Task Manual_value_for_a_removed_field_is_reverted_once() =>
        AssertRevertedOnceAsync("remove-edited", User, """{"securityContext":{"runAsUser":0}}""");
}

/// <summary>Tests objects that a mutating webhook changes while the operator writes them. See <see cref="MutatingPolicy"/>.</summary>
public abstract partial class AdmissionTests(AdmittingApi api)
{
    protected const string User = $"{Pod}.securityContext.runAsUser";

    private const string Pod = "spec.template.spec";
    private const string Memory = $"{Pod}.containers[main].resources.requests.memory";
    private const string Image = $"{Pod}.containers[main].image";
    private const string StorageClass = "spec.volumeClaimTemplates[data].spec.storageClassName";
    private const string Record = "gitops-operator.dev/admission-changes";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("raise", Memory)]
    [InlineData("mirror", Image)]
    [InlineData("prefix", Image)]
    [InlineData("inject", $"{Pod}.containers[proxy]")]
    [InlineData("init", $"{Pod}.initContainers[proxy]")]
    [InlineData("remove", User)]
    [InlineData("class", StorageClass)]
    public async Task Change_by_admission_is_reported_by_every_process_but_is_not_drift(string name, string path)
    {
        await using var writer = await StartAsync(api);
        await writer.ApplyAsync(Set(name));
        await using var successor = await StartAsync(api);

        Assert.Equal([$"Admission {path}"], writer.Observe(Set(name)));
        Assert.Equal([$"Admission {path}"], successor.Observe(Set(name)));
    }

    [Theory]
    [InlineData("raise-edited", Memory, """{"containers":[{"name":"main","resources":{"requests":{"memory":"1Gi"}}}]}""")]
    [InlineData("raise-erased", Memory, """{"containers":[{"name":"main","resources":{"requests":{"memory":null}}}]}""")]
    [InlineData("mirror-edited", Image, """{"containers":[{"name":"main","image":"mirror.example/example:2"}]}""")]
    public Task Manual_edit_of_an_admitted_field_is_reverted_once(string name, string path, string podPatch) =>
        AssertRevertedOnceAsync(name, path, podPatch);

    protected async Task AssertRevertedOnceAsync(string name, string path, string podPatch)
    {
        await using var session = await StartAsync(api);
        await session.ApplyAsync(Set(name));
        var before = await session.ReadAsync(name);

        await session.EditAsync(name, """{"spec":{"template":{"spec":""" + podPatch + "}}}");
        Assert.Equal([$"Drift {path} open reverts"], Describe(await session.CompareAsync(Set(name))));

        await session.RevertAsync(Set(name));
        Assert.Equal([$"Admission {path}"], session.Observe(Set(name)));
        Assert.Equal(GetTemplate(before), GetTemplate(await session.ReadAsync(name)));
    }

    [Fact]
    public async Task Webhook_that_is_not_idempotent_takes_effect_only_once()
    {
        const string Name = "prefix-once";
        await using var session = await StartAsync(api);

        await session.ApplyAsync(Set(Name));

        Assert.Equal("mirror.example/registry.example/example:1", (await session.ReadAsync(Name)).Spec.Template.Spec.Containers[0].Image);
    }

    [Fact]
    public async Task Immutable_field_that_admission_changed_on_creation_does_not_block_updates()
    {
        const string Name = "class-updated";
        await using var session = await StartAsync(api);
        await session.ApplyAsync(Set(Name));

        await session.ApplyAsync(Set(Name, memory: "512Mi"));

        Assert.Equal([$"Admission {StorageClass}"], session.Observe(Set(Name, memory: "512Mi")));
    }

    [Fact]
    public async Task New_value_in_Git_is_a_pending_change_and_removes_the_annotation_if_admission_accepts_it()
    {
        const string Name = "raise-committed";
        await using var session = await StartAsync(api);
        await session.ApplyAsync(Set(Name));
        Assert.Contains(Record, (await session.ReadAsync(Name)).Metadata.Annotations.Keys);

        Assert.Equal([$"Intent {Memory}"], session.Observe(Set(Name, memory: "512Mi")));
        await session.ApplyAsync(Set(Name, memory: "512Mi"));

        Assert.Empty(session.Observe(Set(Name, memory: "512Mi")));
        Assert.DoesNotContain(Record, (await session.ReadAsync(Name)).Metadata.Annotations.Keys);
    }

    /// <summary>The annotation is missing if an earlier release wrote the object, or if the operator stopped between its writes.</summary>
    [Fact]
    public async Task Missing_annotation_is_restored_by_one_revert_that_keeps_the_pod_template()
    {
        const string Name = "raise-unrecorded";
        await using var session = await StartAsync(api);
        await session.ApplyAsync(Set(Name));
        var before = await session.ReadAsync(Name);
        await session.EditAsync(Name, Annotate(Record, null));
        Assert.Equal([$"Drift {Memory} open reverts"], Describe(await session.CompareAsync(Set(Name))));

        await session.RevertAsync(Set(Name));

        Assert.Equal([$"Admission {Memory}"], session.Observe(Set(Name)));
        Assert.Equal(GetTemplate(before), GetTemplate(await session.ReadAsync(Name)));
    }

    [Fact]
    public async Task Annotation_of_another_field_manager_is_ignored_and_replaced()
    {
        const string Name = "raise-copied";
        await using var session = await StartAsync(api);
        await session.ApplyAsync(Set(Name));
        var written = (await session.ReadAsync(Name)).GetAnnotation(Record);
        await session.EditAsync(Name, Annotate(Record, null));
        await session.EditAsync(Name, Annotate(Record, written));
        Assert.Equal([$"Drift {Memory} open reverts"], Describe(await session.CompareAsync(Set(Name))));

        await session.RevertAsync(Set(Name));

        Assert.Equal([$"Admission {Memory}"], session.Observe(Set(Name)));
    }

    [Fact]
    public async Task Revert_of_an_older_rendering_keeps_the_admitted_field_and_the_pod_template()
    {
        const string Name = "raise-older";
        await using var session = await StartAsync(api);
        await session.ApplyAsync(Set(Name));
        var before = await session.ReadAsync(Name);
        await session.EditAsync(Name, """{"spec":{"replicas":5}}""");
        var newer = Set(Name);
        newer.Spec.Template.Spec.Containers[0].Args = ["--new"];
        RenderedHash.AddHashAnnotation(newer);

        await session.RevertAsync(newer, sameDesired: true);

        var after = await session.ReadAsync(Name);
        Assert.Contains($"Admission {Memory}", Describe(await session.CompareAsync(newer, sameDesired: true)));
        Assert.Equal((1, GetTemplate(before)), (after.Spec.Replicas, GetTemplate(after)));
    }

    [Fact]
    public async Task Field_that_is_reverted_by_a_patch_is_not_reverted_again()
    {
        const string Name = "label-pending";
        await using var session = await StartAsync(api);
        await session.ApplyAsync(Set(Name));
        await session.EditAsync(Name, Annotate(Record, null));
        var moved = Set(Name);
        moved.Spec.ServiceName = "immutable";
        Assert.True((await session.CompareAsync(moved)).Single(fact => fact.Reverts).RevertsByPatch);

        await session.RevertAsync(moved);

        Assert.Equal(["Admission metadata.labels.team", "Immutable spec.serviceName open"], session.Observe(moved));
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Pod_label_that_admission_rewrites_is_reverted_only_once()
    {
        const string Name = "label-pod";
        await using var session = await StartAsync(api);
        var rendered = ObjectDrift.CreateExpectedPod(Set(Name), Name);
        var pod = ObjectDrift.CreateExpectedPod(Set(Name), Name);
        pod.Metadata.Labels["team"] = "platform";
        pod.Spec = Set(Name).Spec.Template.Spec;
        await session.Client.CoreV1.CreateNamespacedPodAsync(pod, "default", fieldManager: "controller", cancellationToken: Token);

        await session.Objects.RevertAsync(rendered, [], Owner, Token);

        var live = await session.Objects.Kinds.Pods.ReadAsync(new("default", Name), Token);
        Assert.Equal(["Admission metadata.labels.team", "Foreign spec"], Describe(ObjectDrift.Compare(rendered, live)));
    }

    /// <summary>The API server drops some empty values and replaces others with defaults, but it keeps empty entries of a map.</summary>
    [Fact]
    public async Task Empty_values_cause_no_difference_until_a_map_entry_is_removed()
    {
        const string Name = "unchanged";
        await using var session = await StartAsync(api);
        var rendered = Set(Name);
        rendered.Spec.Template.Metadata.Labels["empty"] = "";
        rendered.Spec.Template.Spec.NodeSelector = new Dictionary<string, string> { ["infra"] = "" };
        rendered.Spec.Template.Spec.PriorityClassName = "";
        rendered.Spec.Template.Spec.HostNetwork = false;
        rendered.Spec.Template.Spec.Tolerations = [new() { Key = "infra", Value = "" }];
        rendered.Spec.Template.Spec.Containers[0].Env = [new() { Name = "EMPTY", Value = "" }];
        await session.ApplyAsync(rendered);
        Assert.Empty(session.Observe(rendered));
        Assert.DoesNotContain(Record, (await session.ReadAsync(Name)).Metadata.Annotations.Keys);

        await session.EditAsync(Name, """{"spec":{"template":{"spec":{"nodeSelector":null}}}}""");
        Assert.Equal([$"Drift {Pod}.nodeSelector.infra open reverts"], Describe(await session.CompareAsync(rendered)));

        await session.RevertAsync(rendered);
        Assert.Empty(session.Observe(rendered));
    }

    private static string Annotate(string key, string? value) =>
        KubernetesJson.Serialize(new { metadata = new { annotations = new Dictionary<string, string?> { [key] = value } } });

    private static string GetTemplate(V1StatefulSet set) => KubernetesJson.Serialize(set.Spec.Template);

    private static V1StatefulSet Set(string name, string memory = "128Mi") =>
        RenderedHash.AddHashAnnotation(
            KubernetesYaml.Deserialize<V1StatefulSet>(
                $$"""
                apiVersion: apps/v1
                kind: StatefulSet
                metadata:
                  name: {{name}}
                  namespace: default
                  labels: { {{ObjectLabels.Owner}}: "{{Owner.Label}}", team: shop }
                  annotations: { note: test }
                spec:
                  replicas: 1
                  serviceName: peers
                  selector: { matchLabels: { team: shop } }
                  template:
                    metadata:
                      labels: { {{ObjectLabels.Owner}}: "{{Owner.Label}}", team: shop }
                    spec:
                      securityContext: { runAsUser: 1000, runAsNonRoot: true }
                      containers:
                        - name: main
                          image: registry.example/example:1
                          resources: { requests: { cpu: 100m, memory: {{memory}} } }
                  volumeClaimTemplates:
                    - metadata: { name: data }
                      spec:
                        accessModes: [ReadWriteOnce]
                        storageClassName: standard
                        resources: { requests: { storage: 1Gi } }
                """
            )
        );
}
