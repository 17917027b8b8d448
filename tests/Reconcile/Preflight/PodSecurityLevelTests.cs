namespace GitOpsOperator.Reconcile.Tests.Preflight;

public sealed class PodSecurityLevelTests
{
    private const string Restricted = """
        securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
        containers: [{name: a, securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}]

        """;

    [Theory]
    [InlineData("restricted", Restricted + "priorityClassName: system-node-critical", "")]
    [InlineData("restricted", Restricted + "volumes: [{name: a, nfs: {server: b, path: /}}]", "no nfs volume")]
    [InlineData("restricted", Restricted + "initContainers: [{name: b}]", "allowPrivilegeEscalation: false, capabilities.drop: [ALL]")]
    [InlineData("baseline", "containers: [{name: a}]", "")]
    [InlineData("baseline", "hostNetwork: true", "no spec.hostNetwork")]
    [InlineData("privileged", "hostNetwork: true", "")]
    public void Level_lists_the_unmet_requirements(string level, string pod, string requirements) =>
        Assert.Equal(requirements, string.Join(", ", PodSecurity.ListRequirements(level, KubernetesYaml.Deserialize<V1PodSpec>(pod))));
}
