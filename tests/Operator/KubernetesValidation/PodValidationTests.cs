namespace GitOpsOperator.Operator.Tests.KubernetesValidation;

/// <summary>Validation rejects the pod settings that the API server would reject, and accepts similar valid settings.</summary>
public sealed class PodValidationTests
{
    private const string Etcd = """
        apiVersion: gitops-operator.dev/v1alpha1
        kind: EtcdCluster
        metadata: {name: orders}
        spec:
          size: 3
          version: 3.5.33
          storage: {size: 8Gi}
        """;

    private const string Agent = """
        apiVersion: monitoring.coreos.com/v1alpha1
        kind: PrometheusAgent
        metadata: {name: edge}
        spec:
          remoteWrite: [{url: "https://store.example/api/v1/write"}]
        """;

    public static TheoryData<string, string?> Volumes => new(VolumeCases.All);

    public static TheoryData<string, string?> Settings => new(PodSettingCases.All);

    [Theory]
    [MemberData(nameof(Volumes))]
    public void Volume_source_is_validated_as_in_Kubernetes(string source, string? field)
    {
        var volumes = $"volumes: [{{name: extra, {source}}}]";

        Assert.Equal(field is null ? [] : [$"spec.volumes[0].{field}"], FindInvalidFields(Agent, volumes));
        Assert.Equal(
            field is null ? [] : [$"spec.podTemplate.spec.volumes[0].{field}"],
            FindInvalidFields(Etcd, $"podTemplate: {{spec: {{{volumes}}}}}")
        );
    }

    [Theory]
    [MemberData(nameof(Settings))]
    public void Pod_setting_is_validated_as_in_Kubernetes(string setting, string? field) =>
        Assert.Equal(field is null ? [] : [$"spec.{field}"], FindInvalidFields(Agent, setting));

    [Theory]
    [InlineData(Etcd, "nodeSelector: {'a,b': c}", "spec.nodeSelector")]
    [InlineData(Etcd, "nodeSelector: {'a,b': null}", null)]
    [InlineData(Etcd, "podTemplate: {spec: {nodeSelector: {'a,b': c}}}", "spec.podTemplate.spec.nodeSelector")]
    [InlineData(
        Etcd,
        "networkPolicy: {clients: [{podSelector: {matchLabels: {'a,b': c}}}]}",
        "spec.networkPolicy.clients[0].podSelector.matchLabels"
    )]
    [InlineData(Agent, "serviceMonitorSelector: {matchLabels: {'a,b': c}, matchExpressions: [{key: 'a,b', operator: Exists}]}", null)]
    public void Label_key_is_validated_only_if_it_reaches_the_API_server(string manifest, string setting, string? field) =>
        Assert.Equal(field is null ? [] : [field], FindInvalidFields(manifest, setting));

    [Theory]
    [InlineData("{name: etcd, env: [{name: A, value: b}]}", null)]
    [InlineData("{name: etdc, env: [{name: A, value: b}]}", 0)]
    [InlineData("{name: proxy, image: ''}", 0)]
    [InlineData("{name: proxy, image: a}, {name: proxy, workingDir: /tmp}", null)]
    [InlineData("{name: proxy, image: a}, {name: proxy, image: null}", 1)]
    public void Container_that_a_pod_template_adds_requires_an_image(string containers, int? invalid) =>
        Assert.Equal(
            invalid is null ? [] : [$"spec.podTemplate.spec.containers[{invalid}].image"],
            FindInvalidFields(Etcd, $"podTemplate: {{spec: {{containers: [{containers}]}}}}")
        );

    [Theory]
    [InlineData("{name: etcd, readinessProbe: {periodSeconds: 5}}", null)]
    [InlineData("{name: proxy, image: a, readinessProbe: {periodSeconds: 5}}", "containers[0].readinessProbe")]
    [InlineData("{name: proxy, image: a, startupProbe: {grpc: {port: 80}}}, {name: proxy, startupProbe: {periodSeconds: 5}}", null)]
    [InlineData("{name: proxy, image: a, livenessProbe: {}}, {name: proxy, livenessProbe: null}", null)]
    public void Probe_of_a_container_that_a_pod_template_adds_requires_a_handler(string containers, string? field) =>
        Assert.Equal(
            field is null ? [] : [$"spec.podTemplate.spec.{field}"],
            FindInvalidFields(Etcd, $"podTemplate: {{spec: {{containers: [{containers}]}}}}")
        );

    [Fact]
    public void Volume_name_in_a_pod_template_must_be_a_DNS_label() =>
        Assert.Equal(["spec.podTemplate.spec.volumes[0].name"], FindInvalidFields(Etcd, "podTemplate: {spec: {volumes: [{name: a.b}]}}"));

    [Theory]
    [InlineData(Etcd, "tolerations: [{key: null}]", "spec.tolerations[0].operator")]
    [InlineData(Agent, "tolerations: [{key: null}]", "spec.tolerations[0].operator")]
    [InlineData(Etcd, "tolerations: [{key: null, operator: Exists, value: null, tolerationSeconds: null}]", null)]
    [InlineData(Etcd, "podTemplate: {spec: {initContainers: [{name: a, image: null}]}}", "spec.podTemplate.spec.initContainers[0].image")]
    [InlineData(Agent, "containers: [{name: proxy, image: null}]", "spec.containers[0].image")]
    [InlineData(Agent, "imagePullSecrets: [{name: null}, {}]", "spec.imagePullSecrets[1]")]
    [InlineData(Agent, "securityContext: {seccompProfile: {type: RuntimeDefault, localhostProfile: null}}", null)]
    [InlineData(
        Agent,
        "securityContext: {seccompProfile: {type: Localhost, localhostProfile: null}}",
        "spec.securityContext.seccompProfile.localhostProfile"
    )]
    [InlineData(Etcd, "networkPolicy: {clients: [{podSelector: null}]}", "spec.networkPolicy.clients[0].podSelector")]
    [InlineData(Etcd, "networkPolicy: {clients: [{podSelector: null, ipBlock: {cidr: 10.0.0.0/8}}]}", null)]
    public void Null_field_is_validated_as_an_absent_field(string manifest, string setting, string? field) =>
        Assert.Equal(field is null ? [] : [field], FindInvalidFields(manifest, setting));

    private static string[] FindInvalidFields(string manifest, string setting) =>
        [
            .. new ManifestReader(Modules.AllKinds)
                .Read([new("clusters/pod.yaml", "blob", Encoding.UTF8.GetBytes($"{manifest}\n  {setting}\n"))])
                .Findings.Where(finding => finding.Severity == FindingSeverity.Error)
                .Select(finding => finding.Field),
        ];
}
