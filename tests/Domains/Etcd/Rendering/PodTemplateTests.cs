using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Domains.Etcd.Tests.Rendering;

/// <summary>Tests which pod settings a manifest can override and which overrides are rejected.</summary>
public sealed class PodTemplateTests
{
    private const string Digest = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    [Fact]
    public void Pod_template_is_merged_over_the_rendered_pod()
    {
        var pod = Pod(
            """
            securityContext: {runAsUser: null, runAsGroup: null, fsGroup: null}
            serviceAccountName: etcd
            containers:
              - {name: etcd, env: [{name: GOMAXPROCS, value: "2"}], volumeMounts: [{name: extra, mountPath: /extra}]}
              - {name: sidecar, image: registry.example/sidecar}
            volumes: [{name: extra, emptyDir: {}}]
            """
        );

        Assert.Equal("etcd", pod.ServiceAccountName);
        Assert.Equal((true, null, null), (pod.SecurityContext.RunAsNonRoot, pod.SecurityContext.RunAsUser, pod.SecurityContext.FsGroup));
        Assert.Equal(["etcd", "sidecar"], pod.Containers.Select(container => container.Name));
        var etcd = pod.Containers[0];
        Assert.Equal("/usr/local/bin/etcd", Assert.Single(etcd.Command));
        Assert.Equal("GOMAXPROCS", Assert.Single(etcd.Env).Name);
        Assert.Equal(["/var/lib/etcd", "/extra"], etcd.VolumeMounts.Select(mount => mount.MountPath));
        Assert.Equal("extra", Assert.Single(pod.Volumes).Name);
    }

    [Fact]
    public void Entries_of_a_new_list_are_merged_only_if_Kubernetes_would_reject_them_as_duplicates()
    {
        var pod = Pod(
            """
            topologySpreadConstraints:
              - {topologyKey: rack, whenUnsatisfiable: DoNotSchedule, maxSkew: 1}
              - {topologyKey: rack, whenUnsatisfiable: ScheduleAnyway, maxSkew: 2}
              - {topologyKey: rack, whenUnsatisfiable: DoNotSchedule, maxSkew: 3}
            containers:
              - name: sidecar
                image: registry.example/sidecar
                env: [{name: A, value: first}, {name: A, value: second}]
                ports: [{containerPort: 53, protocol: TCP}, {containerPort: 53, protocol: UDP}]
            """
        );

        Assert.Equal([3, 2], pod.TopologySpreadConstraints.Select(constraint => constraint.MaxSkew));
        Assert.Equal("second", Assert.Single(pod.Containers[1].Env).Value);
        Assert.Equal(["TCP", "UDP"], pod.Containers[1].Ports.Select(port => port.Protocol));
    }

    /// <summary>Released versions rendered the null value, so removing it would restart the members after an operator upgrade.</summary>
    [Fact]
    public void Null_value_in_a_new_list_is_kept()
    {
        var pod = Pod("initContainers: [{name: setup, image: registry.example/setup, resources: {limits: {cpu: null}}}]");

        Assert.Equal(["cpu"], pod.InitContainers[0].Resources.Limits.Keys);
    }

    [Fact]
    public void Snapshot_pod_inherits_the_pod_template_settings()
    {
        var desired = Desired(
            "podTemplate: {spec: {securityContext: {runAsUser: 1000}, serviceAccountName: etcd, runtimeClassName: gvisor}}"
        );

        var pod = EtcdRendering
            .RenderSnapshotPod(desired.ToTarget(), "why", "snapshot-1.db", 0, desired.Spec.Version, desired.Spec.Image)
            .Spec;

        Assert.Equal((1000, "etcd", "gvisor"), (pod.SecurityContext.RunAsUser, pod.ServiceAccountName, pod.RuntimeClassName));
    }

    /// <summary>
    /// Images from registry.k8s.io do not include etcdutl before 3.6.5-0, and etcd 3.6 removed these commands from etcdctl.
    /// </summary>
    [Theory]
    [InlineData("3.4.23", "", "etcdctl", false)]
    [InlineData("3.5.16", "", "etcdutl", false)]
    [InlineData("3.5.16", "image: {repository: registry.k8s.io/etcd, tag: 3.5.16-0}", "etcdctl", false)]
    [InlineData("3.5.16", $"image: {{repository: registry.k8s.io/etcd, digest: 'sha256:{Digest}'}}", "etcdctl", false)]
    [InlineData("3.6.4", "image: {repository: registry.k8s.io/etcd, tag: 3.6.4-0}", "etcdutl", true)]
    [InlineData("3.6.5", "image: {repository: registry.k8s.io/etcd, tag: 3.6.5-0}", "etcdutl", false)]
    public void Snapshot_pod_uses_etcdctl_or_etcdutl_depending_on_the_image(string version, string image, string tool, bool isWarnedOf)
    {
        var desired = Desired(image, version);

        var pod = EtcdRendering
            .RenderSnapshotPod(desired.ToTarget(), "why", "snapshot-1.db", 0, desired.Spec.Version, desired.Spec.Image)
            .Spec;

        Assert.Equal($"/usr/local/bin/{tool}", pod.InitContainers.Single(container => container.Name == "status").Command[0]);
        Assert.Contains("--command-timeout=8m", pod.InitContainers.Single(container => container.Name == "save").Command);
        Assert.Equal(
            isWarnedOf,
            SpecManifests
                .Read(Document(image, version))
                .Findings.Any(finding => finding.Message.Contains("not include etcdutl", StringComparison.Ordinal))
        );
    }

    /// <summary>The trial detects a flag that the new version rejects before any member is upgraded.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Upgrade_trial_uses_the_extra_flags_from_the_manifest(bool isTrial)
    {
        var desired = Desired("options: {extraFlags: {max-txn-ops: 4096, auth-token: 'jwt,pub-key=/keys/pub,sign-method=RS256'}}");
        var prover = new SnapshotVerifierSettings("operator", "etcd:new", "one") { IsTrial = isTrial };

        var pod = EtcdRendering
            .RenderSnapshotPod(desired.ToTarget(), "why", "snapshot-1.db", 0, new(3, 5, 16), "etcd:old", verifier: prover)
            .Spec;

        var served = pod.Containers.Single(container => container.Name == "serve");
        Assert.Equal(isTrial, served.Command.Contains("--max-txn-ops=4096"));
        Assert.DoesNotContain(served.Command, argument => argument.StartsWith("--auth-token", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("containers: [{name: etcd, args: [--force-new-cluster]}]", "podTemplate.spec.containers[0].args", "spec.options")]
    [InlineData("containers: [{name: etcd, image: other}]", "podTemplate.spec.containers[0].image", "spec.image")]
    [InlineData(
        "containers: [{name: etcd, env: [{name: ETCD_NAME, value: a}]}]",
        "podTemplate.spec.containers[0].env[0]",
        "variables as flags"
    )]
    [InlineData(
        "containers: [{name: etcd, volumeMounts: [{name: a, mountPath: /var/lib/etcd/data}]}]",
        "podTemplate.spec.containers[0].volumeMounts[0]",
        "member's data"
    )]
    [InlineData("volumes: [{name: data, emptyDir: {}}]", "podTemplate.spec.volumes[0]", "spec.storage")]
    [InlineData("restartPolicy: Never", "podTemplate.spec.restartPolicy", "unknown field")]
    [InlineData("hostNetwork: true", "podTemplate.spec.hostNetwork", "unknown field")]
    [InlineData("runtimeClassNam: gvisor", "podTemplate.spec.runtimeClassNam", "runtimeClassName")]
    public void Overriding_a_field_that_the_operator_requires_is_rejected(string template, string field, string reason)
    {
        var finding = Assert.Single(SpecManifests.Read(Document($"podTemplate: {{spec: {{{template}}}}}")).Findings, finding =>
            finding.Severity == FindingSeverity.Error
        );

        Assert.Equal($"spec.{field}", finding.Field);
        Assert.Contains(reason, finding.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "gcr.io/etcd-development/etcd:v3.5.16", "/usr/local/bin/etcd")]
    [InlineData("image: {repository: registry.k8s.io/etcd, tag: 3.5.16-0}", "registry.k8s.io/etcd:3.5.16-0", "/usr/local/bin/etcd")]
    [InlineData(
        "image: {repository: a/etcd, digest: \"sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef\", path: /opt/bin}",
        "a/etcd:v3.5.16@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef",
        "/opt/bin/etcd"
    )]
    public void Image_reference_and_command_follow_the_image_settings(string image, string expected, string command)
    {
        var etcd = EtcdRendering.RenderStatefulSet(Desired(image).ToTarget(), 0, isVoter: true).Spec.Template.Spec.Containers[0];

        Assert.Equal((expected, command), (etcd.Image, Assert.Single(etcd.Command)));
    }

    [Fact]
    public void Client_Service_uses_the_type_and_annotations_from_the_manifest()
    {
        var plain = Desired("");
        var desired = Desired("clientService: {type: LoadBalancer, annotations: {example.com/internal: \"true\"}}");

        var service = EtcdRendering.RenderClientService(desired.ToTarget());

        Assert.Equal(("LoadBalancer", "true"), (service.Spec.Type, service.GetAnnotation("example.com/internal")));
        Assert.Equal(
            EtcdRendering.HashSharedObjects(desired.ToTarget(), 2).ClientServiceHash,
            service.GetAnnotation(ObjectLabels.SpecHashAnnotation)
        );
        Assert.NotEqual(EtcdRendering.HashSharedObjects(plain.ToTarget(), 2), EtcdRendering.HashSharedObjects(desired.ToTarget(), 2));

        // A change to the client Service must not restart any member.
        Assert.Equal(EtcdRendering.HashMemberSettings(plain.ToTarget(), 0), EtcdRendering.HashMemberSettings(desired.ToTarget(), 0));
    }

    private static V1PodSpec Pod(string template) =>
        EtcdRendering
            .RenderStatefulSet(
                Desired($"podTemplate:\n    spec:\n      {template.Replace("\n", "\n      ", StringComparison.Ordinal)}").ToTarget(),
                0,
                isVoter: true
            )
            .Spec.Template.Spec;

    private static EtcdDesired Desired(string field, string version = "3.5.16")
    {
        var spec = SpecManifests.ParseSpec(Document(field, version));
        return new(new("etcd", "default", "orders"), new OwnerId("default"), "url", new("commit", "orders.yaml", 1, "blob", spec), "new");
    }

    private static string Document(string field, string version = "3.5.16") =>
        $"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {"{"}name: orders{"}"}
            spec:
              size: 3
              version: {version}
              storage: {"{"}size: 8Gi{"}"}
              {field}
            """;
}
