namespace GitOpsOperator.Specs.Tests.Findings;

/// <summary>
/// A manifest that violates the repository's policy is rejected with a finding. Its cluster keeps the last accepted state.
/// </summary>
public sealed class PolicyTests
{
    [Theory]
    [InlineData("shop", true)]
    [InlineData("sho*", true)]
    [InlineData("*", true)]
    [InlineData("shop-*", false)]
    [InlineData("Shop", false)]
    [InlineData("hop", false)]
    public void Namespace_is_allowed_by_name_or_pattern(string allowed, bool passes) =>
        Evaluate(new() { Namespaces = ["other", allowed] }, passes, "namespace-not-allowed", "metadata.namespace", "\"shop\"");

    [Theory]
    [InlineData("EtcdCluster", true)]
    [InlineData("Prometheus", false)]
    public void Kind_is_allowed_by_name(string allowed, bool passes) =>
        Evaluate(new() { Kinds = [allowed] }, passes, "kind-not-allowed", "kind", "EtcdCluster");

    [Theory]
    [InlineData("registry.example:5000/etcd", "registry.example:5000", true)]
    [InlineData("registry.example:5000/etcd", "registry.example:5000/etcd", true)]
    [InlineData("registry.example:5000/etcd", "registry.example", false)]
    [InlineData("registry.example:5000/etcd", "registry.example:500", false)]
    [InlineData("registry.example:5000/etcd", "registry.example:5000/et", false)]
    [InlineData("registry.example/team/etcd", "registry.example/team", true)]
    [InlineData("registry.example/team/etcd", "registry.example/", true)]
    [InlineData("registry.example.evil.org/etcd", "registry.example/", false)]
    [InlineData("registry.example.evil.org/etcd", "registry.example", false)]
    [InlineData("etcd", "docker.io/library", true)]
    [InlineData("team/etcd", "docker.io/team", true)]
    [InlineData("team/etcd", "docker.io/library", false)]
    [InlineData("localhost/etcd", "docker.io", false)]
    public void Image_is_allowed_by_registry_or_path_prefix(string image, string allowed, bool passes) =>
        Evaluate(
            new() { Images = [allowed] },
            passes,
            "image-not-allowed",
            "spec.image.repository",
            image,
            SpecManifests.Valid.Replace("registry.example:5000/etcd", image, StringComparison.Ordinal)
        );

    [Theory]
    [InlineData("", true, true)]
    [InlineData("", false, true)]
    [InlineData("deletionPolicy: Delete", false, true)]
    [InlineData("deletionPolicy: Delete\n  deleteVolumes: true", true, true)]
    [InlineData("deletionPolicy: Delete\n  deleteVolumes: true", false, false)]
    public void Volume_deletion_is_rejected_unless_the_repository_allows_it(string spec, bool allowed, bool passes) =>
        Evaluate(
            new() { VolumeDeletion = allowed },
            passes,
            "deletion-not-allowed",
            "spec.deleteVolumes",
            "delete volumes",
            $"{SpecManifests.Minimal("orders").TrimEnd('\n')}\n  {spec}\n"
        );

    [Theory]
    [InlineData("http://old-client.shop.svc:2379", "old-client.shop.svc", true)]
    [InlineData("http://old-client.shop.svc:2379", "*.shop.svc:2379", true)]
    [InlineData("http://OLD-client.shop.svc:2379", "old-client.shop.svc", true)]
    [InlineData("http://old-client.shop.svc:2380", "*.shop.svc:2379", false)]
    [InlineData("http://old-client.shop.svc.evil.example:2379", "*.shop.svc", false)]
    [InlineData("http://10.0.0.1:2379", "*.shop.svc", false)]
    [InlineData("http://old-client.shop.svc:2379", "", false)]
    public void Import_endpoint_is_rejected_unless_the_repository_allows_it(string url, string allowed, bool passes) =>
        Evaluate(
            new() { ImportFrom = allowed.Length > 0 ? [allowed] : [] },
            passes,
            "import-not-allowed",
            "spec.importFrom.endpoint",
            $"\"{new Uri(url).Authority}\"",
            $$$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: orders}
            spec: {size: 3, version: 3.5.33, storage: {size: 1Gi}, importFrom: {endpoint: "{{{url}}}"}}
            """
        );

    [Theory]
    [InlineData("LoadBalancer", "NodePort", false)]
    [InlineData("LoadBalancer", "LoadBalancer", true)]
    [InlineData("LoadBalancer", "", false)]
    [InlineData("ClusterIP", "", true)]
    public void External_Service_type_is_rejected_unless_the_repository_allows_it(string type, string allowed, bool passes) =>
        Evaluate(
            new() { OpenServices = allowed.Length > 0 ? [allowed] : [] },
            passes,
            "service-not-allowed",
            "spec.clientService.type",
            type,
            $$$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: orders}
            spec: {size: 3, version: 3.5.33, storage: {size: 1Gi}, clientService: {type: {{{type}}}}}
            """
        );

    [Fact]
    public void Default_image_is_subject_to_the_image_policy() =>
        Evaluate(
            new() { Images = ["registry.example"] },
            false,
            "image-not-allowed",
            "spec.image.repository",
            "gcr.io/etcd-development/etcd",
            SpecManifests.Minimal("orders")
        );

    [Theory]
    [InlineData("image: IMAGE", "spec.image")]
    [InlineData("containers: [{name: proxy, image: IMAGE}]", "spec.containers[0].image")]
    [InlineData("initContainers: [{name: first, image: IMAGE}]", "spec.initContainers[0].image")]
    [InlineData("volumes: [{name: rules, image: {reference: IMAGE}}]", "spec.volumes[0].image.reference")]
    public void Every_Prometheus_image_field_is_subject_to_the_image_policy(string field, string path)
    {
        var text = $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main, namespace: shop}
            spec:
              replicas: 1
              {{field.Replace("IMAGE", "\"evil.example/miner:v1@sha256:abc\"", StringComparison.Ordinal)}}
            """;
        Evaluate(new() { Images = ["quay.io/prometheus"] }, false, "image-not-allowed", path, "evil.example/miner", text);
        Evaluate(new() { Images = ["quay.io/prometheus", "evil.example/miner"] }, true, "image-not-allowed", path, "", text);
    }

    /// <summary>Container runtimes treat the first segment of an image name as a host if it contains an uppercase letter.</summary>
    [Theory]
    [InlineData("docker.io", false)]
    [InlineData("MyRegistry", true)]
    public void Image_prefix_with_uppercase_letters_is_treated_as_a_registry_host(string allowed, bool passes) =>
        Evaluate(
            new() { Images = [allowed] },
            passes,
            "image-not-allowed",
            "spec.image",
            "MyRegistry/prometheus",
            """
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main, namespace: shop}
            spec: {image: "MyRegistry/prometheus:v3.5.0"}
            """
        );

    private static void Evaluate(
        ManifestPolicy policy,
        bool passes,
        string rule,
        string field,
        string names,
        string text = SpecManifests.Valid
    )
    {
        policy = policy with { Option = "appliedObjects.allow" };
        var state = new ManifestReader(ManifestKinds.All, policy: policy).Read([SpecManifests.File("clusters/input.yaml", text)]);
        if (passes)
        {
            Assert.DoesNotContain(state.Findings, finding => finding.Severity == FindingSeverity.Error);
            Assert.Single(state.Manifests);
            return;
        }

        var finding = Assert.Single(state.Findings, finding => finding.Severity == FindingSeverity.Error);
        Assert.Equal((rule, field, "clusters/input.yaml"), (finding.Rule, finding.Field, finding.Location.Path));
        Assert.Contains(names, finding.Message, StringComparison.Ordinal);
        Assert.Contains("(appliedObjects.allow", finding.Message, StringComparison.Ordinal);
        Assert.Empty(state.Manifests);
        Assert.False(state.IsRemovedFromGit(finding.Subject!.Value));
    }
}
