using GitOpsOperator.Monitoring.Upstream;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Spec;

public sealed class SpecFromClusterTests
{
    private const string Manifest = """
        apiVersion: monitoring.coreos.com/v1
        kind: Alertmanager
        metadata: {name: main, annotations: {gitops-operator.dev/spec-from: Cluster}}

        """;

    [Theory]
    [InlineData("""{"image": "mirror.example/am", "serviceAccountName": "am"}""", null)]
    [InlineData("""{"image": "other.example/am", "serviceAccountName": "am"}""", "spec.image")]
    [InlineData("""{"image": "mirror.example/am"}""", "spec.serviceAccountName")]
    [InlineData("""{"image": "mirror.example/am", "serviceAccountName": "am", "hostNetwork": true}""", "spec.hostNetwork")]
    [InlineData("""{"replicas": "many"}""", "spec.replicas")]
    public void Validation_and_policy_apply_to_the_spec_of_the_object(string json, string? rejectedField)
    {
        var policy = new ManifestPolicy
        {
            Images = ["mirror.example"],
            ServiceAccounts = ["am"],
            Privileges = [],
        };
        var state = new ManifestReader([AlertmanagerKind.Instance], policy: policy).Read([
            new("a.yaml", "", Encoding.UTF8.GetBytes(Manifest)),
        ]);

        var spec = ObjectSpec.ReadIgnoringPaused(AlertmanagerKind.Instance, Assert.Single(state.Manifests), json);

        Assert.Equal(rejectedField, spec.Findings.FirstOrDefault(finding => finding.Severity == FindingSeverity.Error)?.Field);
        Assert.Equal(rejectedField is null, spec.Manifest is { AwaitsSpec: false });
    }

    [Theory]
    [InlineData("", """{"paused": true}""", false)]
    [InlineData("spec: {paused: true}", "{}", true)]
    public void Only_Git_pauses_the_server(string spec, string json, bool isPaused)
    {
        var manifest = Assert.Single(AlertmanagerTestStates.Read(Manifest + spec).Manifests);

        Assert.Equal(isPaused, ObjectSpec.ReadIgnoringPaused(AlertmanagerKind.Instance, manifest, json).Manifest!.IsSuspended);
    }

    [Fact]
    public void Field_that_would_be_ignored_is_an_error()
    {
        var state = AlertmanagerTestStates.Read(Manifest + "spec: {replicas: 3}");

        Assert.Empty(state.Manifests);
        Assert.Equal("spec.replicas", Assert.Single(state.Findings).Field);
    }

    [Fact]
    public void Resource_in_Git_counts_as_a_change_although_the_selectors_are_unknown()
    {
        var after = AlertmanagerTestStates.Read(
            $"{Manifest}---\n{AlertmanagerTestStates.Config("shop", "team", "receivers: [{name: a}]")}"
        );

        Assert.True(after.Manifests[0].DiffersFrom(AlertmanagerTestStates.Read(Manifest).Manifests[0]));
    }
}
