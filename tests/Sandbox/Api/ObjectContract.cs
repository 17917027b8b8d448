using static GitOpsOperator.Sandbox.Tests.Api.Samples;

namespace GitOpsOperator.Sandbox.Tests.Api;

public sealed class ObjectsInProcess(InProcessApi api) : ObjectContract(api);

[Tier(Tier.Long)]
public sealed class ObjectsOnRealKubernetes(RealApi api) : ObjectContract(api);

/// <summary>Tests creating, reading, listing and updating objects.</summary>
public abstract class ObjectContract(ApiUnderTest api)
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Created_object_gets_a_UID_and_can_be_read()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var created = await session.Client.CoreV1.CreateNamespacedConfigMapAsync(
            ConfigMap("a", ("k", "v")),
            session.Namespace,
            cancellationToken: Ct
        );
        var read = await session.Client.CoreV1.ReadNamespacedConfigMapAsync("a", session.Namespace, cancellationToken: Ct);
        Assert.False(string.IsNullOrEmpty(created.Metadata.Uid));
        Assert.NotNull(created.Metadata.CreationTimestamp);
        Assert.Equal(session.Namespace, created.Metadata.NamespaceProperty);
        Assert.Equal(
            (created.Metadata.Uid, created.Metadata.ResourceVersion, "v"),
            (read.Metadata.Uid, read.Metadata.ResourceVersion, read.Data["k"])
        );
    }

    [Fact]
    public async Task Duplicate_name_is_rejected()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        await session.Client.CoreV1.CreateNamespacedConfigMapAsync(ConfigMap("a"), session.Namespace, cancellationToken: Ct);
        var refusal = await RefusalAsync(() =>
            session.Client.CoreV1.CreateNamespacedConfigMapAsync(ConfigMap("a"), session.Namespace, cancellationToken: Ct)
        );
        Assert.Equal((409, "AlreadyExists", "configmaps \"a\" already exists"), (refusal.Code, refusal.Reason, refusal.Message));
    }

    [Fact]
    public async Task GenerateName_produces_unique_names()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var body = new V1ConfigMap { Metadata = new V1ObjectMeta { GenerateName = "cm-" } };
        var first = await session.Client.CoreV1.CreateNamespacedConfigMapAsync(body, session.Namespace, cancellationToken: Ct);
        var two = await session.Client.CoreV1.CreateNamespacedConfigMapAsync(body, session.Namespace, cancellationToken: Ct);
        Assert.Matches("^cm-[a-z0-9]{5}$", first.Metadata.Name);
        Assert.NotEqual(first.Metadata.Name, two.Metadata.Name);
    }

    [Fact]
    public async Task Create_in_a_missing_namespace_is_rejected()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var refusal = await RefusalAsync(() =>
            session.Client.CoreV1.CreateNamespacedConfigMapAsync(ConfigMap("a"), "nowhere", cancellationToken: Ct)
        );
        Assert.Equal((404, "NotFound", "namespaces \"nowhere\" not found"), (refusal.Code, refusal.Reason, refusal.Message));
    }

    [Fact]
    public async Task Missing_object_returns_404_with_its_name()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var refusal = await RefusalAsync(() =>
            session.Client.AppsV1.ReadNamespacedStatefulSetAsync("none", session.Namespace, cancellationToken: Ct)
        );
        Assert.Equal((404, "NotFound", "statefulsets.apps \"none\" not found"), (refusal.Code, refusal.Reason, refusal.Message));
    }

    [Theory]
    [InlineData("Upper")]
    [InlineData("-a")]
    [InlineData("a_b")]
    public async Task Invalid_DNS_name_is_rejected(string name)
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var refusal = await RefusalAsync(() =>
            session.Client.CoreV1.CreateNamespacedConfigMapAsync(ConfigMap(name), session.Namespace, cancellationToken: Ct)
        );
        Assert.Equal((422, "Invalid"), (refusal.Code, refusal.Reason));
        Assert.Contains(refusal.Details.Causes, cause => cause.Field == "metadata.name");
    }

    [Fact]
    public async Task Update_with_a_stale_resourceVersion_is_a_conflict()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var first = await session.Client.CoreV1.CreateNamespacedConfigMapAsync(
            ConfigMap("a", ("k", "1")),
            session.Namespace,
            cancellationToken: Ct
        );
        first.Data["k"] = "2";
        var second = await session.Client.CoreV1.ReplaceNamespacedConfigMapAsync(first, "a", session.Namespace, cancellationToken: Ct);
        Assert.NotEqual(first.Metadata.ResourceVersion, second.Metadata.ResourceVersion);
        first.Data["k"] = "3";
        var refusal = await RefusalAsync(() =>
            session.Client.CoreV1.ReplaceNamespacedConfigMapAsync(first, "a", session.Namespace, cancellationToken: Ct)
        );
        Assert.Equal((409, "Conflict"), (refusal.Code, refusal.Reason));
        Assert.Equal(
            "2",
            (await session.Client.CoreV1.ReadNamespacedConfigMapAsync("a", session.Namespace, cancellationToken: Ct)).Data["k"]
        );
    }

    [Fact]
    public async Task Update_without_a_resourceVersion_overwrites_the_object()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        await session.Client.CoreV1.CreateNamespacedConfigMapAsync(ConfigMap("a", ("k", "1")), session.Namespace, cancellationToken: Ct);
        var updated = await session.Client.CoreV1.ReplaceNamespacedConfigMapAsync(
            ConfigMap("a", ("other", "2")),
            "a",
            session.Namespace,
            cancellationToken: Ct
        );
        Assert.Equal(["other"], updated.Data.Keys);
    }

    [Fact]
    public async Task Update_without_changes_keeps_the_resourceVersion()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var created = await session.Client.CoreV1.CreateNamespacedConfigMapAsync(
            ConfigMap("a", ("k", "1")),
            session.Namespace,
            cancellationToken: Ct
        );
        var same = await session.Client.CoreV1.ReplaceNamespacedConfigMapAsync(created, "a", session.Namespace, cancellationToken: Ct);
        Assert.Equal(created.Metadata.ResourceVersion, same.Metadata.ResourceVersion);
    }

    [Fact]
    public async Task Update_with_the_UID_of_a_deleted_object_does_not_overwrite_its_successor()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var old = await session.Client.CoreV1.CreateNamespacedConfigMapAsync(ConfigMap("a"), session.Namespace, cancellationToken: Ct);
        await session.Client.CoreV1.DeleteNamespacedConfigMapAsync("a", session.Namespace, cancellationToken: Ct);
        await session.Client.CoreV1.CreateNamespacedConfigMapAsync(ConfigMap("a"), session.Namespace, cancellationToken: Ct);
        old.Metadata.ResourceVersion = null;
        var refusal = await RefusalAsync(() =>
            session.Client.CoreV1.ReplaceNamespacedConfigMapAsync(old, "a", session.Namespace, cancellationToken: Ct)
        );
        Assert.Equal(409, refusal.Code);
    }

    [Theory]
    [InlineData("app=x", "one,two")]
    [InlineData("app=x,tier!=back", "one")]
    [InlineData("tier in (back,none)", "two")]
    [InlineData("tier notin (back)", "one,three")]
    [InlineData("!tier", "three")]
    [InlineData("tier", "one,two")]
    public async Task Label_selector_filters_a_list(string selector, string names)
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        foreach (
            var (name, labels) in new (string, Dictionary<string, string>)[]
            {
                ("one", new() { ["app"] = "x", ["tier"] = "front" }),
                ("two", new() { ["app"] = "x", ["tier"] = "back" }),
                ("three", new() { ["app"] = "y" }),
            }
        )
        {
            await session.Client.CoreV1.CreateNamespacedConfigMapAsync(
                new V1ConfigMap
                {
                    Metadata = new V1ObjectMeta { Name = name, Labels = labels },
                },
                session.Namespace,
                cancellationToken: Ct
            );
        }

        var list = await session.Client.CoreV1.ListNamespacedConfigMapAsync(
            session.Namespace,
            labelSelector: selector,
            cancellationToken: Ct
        );
        Assert.Equal(
            names.Split(',').Order(),
            list.Items.Select(item => item.Metadata.Name).Where(name => name != "kube-root-ca.crt").Order()
        );
    }

    [Fact]
    public async Task Field_selector_filters_a_list()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        await session.Client.CoreV1.CreateNamespacedPodAsync(Pod("here", node: "n1"), session.Namespace, cancellationToken: Ct);
        await session.Client.CoreV1.CreateNamespacedPodAsync(Pod("there", node: "n2"), session.Namespace, cancellationToken: Ct);
        var byNode = await session.Client.CoreV1.ListPodForAllNamespacesAsync(
            fieldSelector: $"spec.nodeName=n1,metadata.namespace={session.Namespace}",
            cancellationToken: Ct
        );
        var byName = await session.Client.CoreV1.ListNamespacedPodAsync(
            session.Namespace,
            fieldSelector: "metadata.name=there",
            cancellationToken: Ct
        );
        var byPhase = await session.Client.CoreV1.ListNamespacedPodAsync(
            session.Namespace,
            fieldSelector: "status.phase!=Pending",
            cancellationToken: Ct
        );
        Assert.Equal("here", Assert.Single(byNode.Items).Metadata.Name);
        Assert.Equal("there", Assert.Single(byName.Items).Metadata.Name);
        Assert.Empty(byPhase.Items);
    }

    [Fact]
    public async Task Unsupported_field_selector_is_rejected()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var refusal = await RefusalAsync(() =>
            session.Client.CoreV1.ListNamespacedPodAsync(session.Namespace, fieldSelector: "spec.color=red", cancellationToken: Ct)
        );
        Assert.Equal((400, "BadRequest"), (refusal.Code, refusal.Reason));
    }

    [Fact]
    public async Task Dry_run_create_and_delete_change_nothing()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var created = await session.Client.CoreV1.CreateNamespacedConfigMapAsync(
            ConfigMap("a"),
            session.Namespace,
            dryRun: "All",
            cancellationToken: Ct
        );
        Assert.False(string.IsNullOrEmpty(created.Metadata.Uid));
        Assert.True(
            await IsDeletedAsync(() => session.Client.CoreV1.ReadNamespacedConfigMapAsync("a", session.Namespace, cancellationToken: Ct))
        );
        await session.Client.CoreV1.CreateNamespacedConfigMapAsync(ConfigMap("a"), session.Namespace, cancellationToken: Ct);
        await session.Client.CoreV1.DeleteNamespacedConfigMapAsync("a", session.Namespace, dryRun: "All", cancellationToken: Ct);
        Assert.False(
            await IsDeletedAsync(() => session.Client.CoreV1.ReadNamespacedConfigMapAsync("a", session.Namespace, cancellationToken: Ct))
        );
    }

    [Fact]
    public async Task Spec_and_status_are_updated_independently()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var created = await session.Client.AppsV1.CreateNamespacedStatefulSetAsync(
            StatefulSet("web", replicas: 2),
            session.Namespace,
            cancellationToken: Ct
        );
        created.Status = new V1StatefulSetStatus { Replicas = 7, ReadyReplicas = 7 };
        created.Spec.Replicas = 3;
        var updated = await session.Client.AppsV1.ReplaceNamespacedStatefulSetAsync(
            created,
            "web",
            session.Namespace,
            cancellationToken: Ct
        );
        Assert.Equal((3, 0), (updated.Spec.Replicas, updated.Status.Replicas));

        updated.Spec.Replicas = 9;
        updated.Status = new V1StatefulSetStatus
        {
            Replicas = 2,
            ReadyReplicas = 1,
            ObservedGeneration = 2,
        };
        var reported = await session.Client.AppsV1.ReplaceNamespacedStatefulSetStatusAsync(
            updated,
            "web",
            session.Namespace,
            cancellationToken: Ct
        );
        Assert.Equal((3, 2, 1), (reported.Spec.Replicas, reported.Status.Replicas, reported.Status.ReadyReplicas));
    }

    [Fact]
    public async Task Generation_increments_only_on_spec_changes()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var created = await session.Client.AppsV1.CreateNamespacedStatefulSetAsync(
            StatefulSet("web"),
            session.Namespace,
            cancellationToken: Ct
        );
        Assert.Equal(1, created.Metadata.Generation);
        created.Metadata.Labels = new Dictionary<string, string> { ["a"] = "b" };
        var labelled = await session.Client.AppsV1.ReplaceNamespacedStatefulSetAsync(
            created,
            "web",
            session.Namespace,
            cancellationToken: Ct
        );
        Assert.Equal(1, labelled.Metadata.Generation);
        labelled.Spec.Replicas = 3;
        var scaled = await session.Client.AppsV1.ReplaceNamespacedStatefulSetAsync(
            labelled,
            "web",
            session.Namespace,
            cancellationToken: Ct
        );
        Assert.Equal(2, scaled.Metadata.Generation);
    }

    [Fact]
    public async Task Change_to_an_immutable_StatefulSet_field_is_rejected()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var created = await session.Client.AppsV1.CreateNamespacedStatefulSetAsync(
            StatefulSet("web"),
            session.Namespace,
            cancellationToken: Ct
        );
        foreach (
            var change in new Action<V1StatefulSetSpec>[]
            {
                spec => spec.ServiceName = "other",
                spec => spec.PodManagementPolicy = "Parallel",
                spec => spec.VolumeClaimTemplates[0].Spec.Resources.Requests["storage"] = new ResourceQuantity("2Gi"),
            }
        )
        {
            var changed = await session.Client.AppsV1.ReadNamespacedStatefulSetAsync("web", session.Namespace, cancellationToken: Ct);
            change(changed.Spec);
            var refusal = await RefusalAsync(() =>
                session.Client.AppsV1.ReplaceNamespacedStatefulSetAsync(changed, "web", session.Namespace, cancellationToken: Ct)
            );
            Assert.Equal((422, "Invalid"), (refusal.Code, refusal.Reason));
            Assert.Contains(refusal.Details.Causes, cause => cause.Field == "spec" && cause.Reason == "FieldValueForbidden");
        }

        Assert.Equal("OrderedReady", created.Spec.PodManagementPolicy);
    }

    [Fact]
    public async Task StatefulSet_selector_must_match_its_template_labels()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var body = StatefulSet("web");
        body.Spec.Template.Metadata.Labels["app"] = "other";
        var refusal = await RefusalAsync(() =>
            session.Client.AppsV1.CreateNamespacedStatefulSetAsync(body, session.Namespace, cancellationToken: Ct)
        );
        Assert.Contains(refusal.Details.Causes, cause => cause.Field == "spec.template.metadata.labels");
    }

    [Fact]
    public async Task Change_to_an_immutable_PVC_field_is_rejected()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var created = await session.Client.CoreV1.CreateNamespacedPersistentVolumeClaimAsync(
            Claim("data"),
            session.Namespace,
            cancellationToken: Ct
        );
        Assert.Equal("Pending", created.Status.Phase);
        created.Spec.AccessModes = ["ReadWriteMany"];
        var refusal = await RefusalAsync(() =>
            session.Client.CoreV1.ReplaceNamespacedPersistentVolumeClaimAsync(created, "data", session.Namespace, cancellationToken: Ct)
        );
        Assert.Equal((422, "Invalid"), (refusal.Code, refusal.Reason));
    }

    [Fact]
    public async Task Pod_image_is_mutable_but_its_command_is_not()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var pod = await session.Client.CoreV1.CreateNamespacedPodAsync(Pod("p"), session.Namespace, cancellationToken: Ct);
        pod.Spec.Containers[0].Image = "registry.example/etcd:3.5.17";
        pod = await session.Client.CoreV1.ReplaceNamespacedPodAsync(pod, "p", session.Namespace, cancellationToken: Ct);
        Assert.Equal("registry.example/etcd:3.5.17", pod.Spec.Containers[0].Image);
        pod.Spec.Containers[0].Command = ["true"];
        var refusal = await RefusalAsync(() =>
            session.Client.CoreV1.ReplaceNamespacedPodAsync(pod, "p", session.Namespace, cancellationToken: Ct)
        );
        Assert.Equal((422, "Invalid"), (refusal.Code, refusal.Reason));
    }

    [Fact]
    public async Task Defaults_are_applied_to_pods_Secrets_and_Services()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var pod = await session.Client.CoreV1.CreateNamespacedPodAsync(Pod("p"), session.Namespace, cancellationToken: Ct);
        Assert.Equal(
            ("Always", 30L, "IfNotPresent", "Pending"),
            (pod.Spec.RestartPolicy, pod.Spec.TerminationGracePeriodSeconds, pod.Spec.Containers[0].ImagePullPolicy, pod.Status.Phase)
        );
        var secret = await session.Client.CoreV1.CreateNamespacedSecretAsync(
            new V1Secret
            {
                Metadata = new V1ObjectMeta { Name = "s" },
                StringData = new Dictionary<string, string> { ["k"] = "v" },
            },
            session.Namespace,
            cancellationToken: Ct
        );
        Assert.Equal(("Opaque", "v"), (secret.Type, System.Text.Encoding.UTF8.GetString(secret.Data["k"])));
        Assert.Null(secret.StringData);
        var service = await session.Client.CoreV1.CreateNamespacedServiceAsync(
            new V1Service
            {
                Metadata = new V1ObjectMeta { Name = "svc" },
                Spec = new V1ServiceSpec { Ports = [new V1ServicePort { Port = 80 }] },
            },
            session.Namespace,
            cancellationToken: Ct
        );
        Assert.Equal(
            ("ClusterIP", "TCP", "80"),
            (service.Spec.Type, service.Spec.Ports[0].Protocol, service.Spec.Ports[0].TargetPort.ToString())
        );
        Assert.StartsWith("10.96.", service.Spec.ClusterIP, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Service_cluster_IP_is_immutable()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var body = new V1Service
        {
            Metadata = new V1ObjectMeta { Name = "svc" },
            Spec = new V1ServiceSpec { Ports = [new V1ServicePort { Port = 80 }] },
        };
        var created = await session.Client.CoreV1.CreateNamespacedServiceAsync(body, session.Namespace, cancellationToken: Ct);
        created.Spec.Ports[0].Port = 81;
        created = await session.Client.CoreV1.ReplaceNamespacedServiceAsync(created, "svc", session.Namespace, cancellationToken: Ct);
        Assert.Equal(81, created.Spec.Ports[0].Port);
        created.Spec.ClusterIP = "10.96.99.99";
        created.Spec.ClusterIPs = ["10.96.99.99"];
        var refusal = await RefusalAsync(() =>
            session.Client.CoreV1.ReplaceNamespacedServiceAsync(created, "svc", session.Namespace, cancellationToken: Ct)
        );
        Assert.Equal((422, "Invalid"), (refusal.Code, refusal.Reason));
    }

    [Fact]
    public async Task Quantities_are_returned_in_canonical_form()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var claim = Claim("data");
        claim.Spec.Resources.Requests["storage"] = new ResourceQuantity("1024Mi");
        var created = await session.Client.CoreV1.CreateNamespacedPersistentVolumeClaimAsync(
            claim,
            session.Namespace,
            cancellationToken: Ct
        );
        Assert.Equal("1Gi", created.Spec.Resources.Requests["storage"].ToString());
    }
}
