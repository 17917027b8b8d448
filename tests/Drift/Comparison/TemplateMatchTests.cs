using GitOpsOperator.Drift.Comparison.Adoption;

namespace GitOpsOperator.Drift.Tests.Comparison;

public sealed class TemplateMatchTests
{
    [Theory]
    [InlineData("spec: {}", "spec: {dnsPolicy: ClusterFirst, securityContext: {}}", true)]
    [InlineData("spec: {}", "metadata: {annotations: {kubectl.kubernetes.io/restartedAt: today}}", true)]
    [InlineData("spec: {}", "metadata: {labels: {team: shop}}", false)]
    [InlineData("spec: {}", "spec: {nodeSelector: {disk: ssd}}", false)]
    [InlineData("spec: {}", "spec: {automountServiceAccountToken: true}", false)]
    [InlineData("spec: {containers: [{args: [--a=1, --b=2]}]}", "spec: {containers: [{args: [--b=2, --a=1]}]}", true)]
    [InlineData("spec: {containers: [{args: [--a=1, --a=2]}]}", "spec: {containers: [{args: [--a=2, --a=1]}]}", false)]
    [InlineData("spec: {containers: [{args: [--a, x, --b, z]}]}", "spec: {containers: [{args: [--a, z, --b, x]}]}", false)]
    [InlineData("spec: {initContainers: [{name: a}, {name: b}]}", "spec: {initContainers: [{name: b}, {name: a}]}", false)]
    public void Templates_match_only_if_they_produce_the_same_pod(string first, string second, bool expected)
    {
        Assert.Equal(expected, TemplateMatch.AreSame(Parse(first), Parse(second)));
        Assert.Equal(expected, TemplateMatch.AreSame(Parse(second), Parse(first)));
    }

    [Theory]
    [InlineData("2048Mi", true)]
    [InlineData("1Gi", false)]
    public void Pod_that_was_resized_in_place_does_not_match(string limit, bool expected)
    {
        const string Template = "spec: {containers: [{name: a, resources: {limits: {memory: 2Gi}}}]}";
        var pod = new V1Pod { Spec = Parse(Template.Replace("2Gi", limit, StringComparison.Ordinal)).Spec };

        Assert.Equal(expected, TemplateMatch.HasDeclaredValues(pod, Parse(Template)));
    }

    private static V1PodTemplateSpec Parse(string yaml) => KubernetesYaml.Deserialize<V1PodTemplateSpec>(yaml);
}
