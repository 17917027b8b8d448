using System.Text;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Tests.Accepted;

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
            .. new DocumentReader(Modules.AllKinds)
                .Read([new("clusters/pod.yaml", "blob", Encoding.UTF8.GetBytes($"{manifest}\n  {setting}\n"))])
                .Findings.Where(finding => finding.Severity == FindingSeverity.Error)
                .Select(finding => finding.Field),
        ];
}
