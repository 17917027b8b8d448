using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Specs.Tests.Kubernetes;

/// <summary>
/// Tests each control of the baseline Pod Security Standard in etcd and Prometheus manifests. A violation is an error unless the
/// repository's policy allows it. If the policy does not specify privileges, the violation is a warning. Settings that the standard allows
/// cause no finding.
/// </summary>
public sealed class PodPrivilegeTests
{
    private const string Container = "containers: [{name: other, image: gcr.io/etcd-development/other:1, ";

    public static TheoryData<string, string, string> Asked =>
        new()
        {
            { "hostNamespaces", "hostNetwork: true", "hostNetwork" },
            { "hostPath", "volumes: [{name: node, hostPath: {path: /}}]", "volumes[0].hostPath" },
            { "systemPriority", "priorityClassName: system-node-critical", "priorityClassName" },
            { "sysctls", "securityContext: {sysctls: [{name: kernel.msgmax, value: '1'}]}", "securityContext.sysctls[0].name" },
            { "privileged", "securityContext: {windowsOptions: {hostProcess: true}}", "securityContext.windowsOptions.hostProcess" },
            { "seccomp", "securityContext: {seccompProfile: {type: Unconfined}}", "securityContext.seccompProfile.type" },
            { "appArmor", "securityContext: {appArmorProfile: {type: Unconfined}}", "securityContext.appArmorProfile.type" },
            { "seLinux", "securityContext: {seLinuxOptions: {type: spc_t}}", "securityContext.seLinuxOptions.type" },
            { "seLinux", "securityContext: {seLinuxOptions: {user: root}}", "securityContext.seLinuxOptions.user" },
            { "privileged", Container + "securityContext: {privileged: true}}]", "containers[0].securityContext.privileged" },
            {
                "capabilities",
                Container + "securityContext: {capabilities: {add: [CHOWN, SYS_ADMIN]}}}]",
                "containers[0].securityContext.capabilities.add[1]"
            },
            { "procMount", Container + "securityContext: {procMount: Unmasked}}]", "containers[0].securityContext.procMount" },
            { "hostPorts", Container + "ports: [{containerPort: 80, hostPort: 80}]}]", "containers[0].ports[0].hostPort" },
            {
                "hostProbes",
                Container + "livenessProbe: {httpGet: {port: 80, host: metadata.example}}}]",
                "containers[0].livenessProbe.httpGet.host"
            },
            {
                "hostProbes",
                Container + "lifecycle: {preStop: {tcpSocket: {port: 80, host: 10.0.0.1}}}}]",
                "containers[0].lifecycle.preStop.tcpSocket.host"
            },
            {
                "seccomp",
                "initContainers: [{name: i, image: any.example/i:1, securityContext: {seccompProfile: {type: Unconfined}}}]",
                "initContainers[0].securityContext.seccompProfile.type"
            },
        };

    [Theory]
    [MemberData(nameof(Asked))]
    public void Privilege_is_rejected_unless_the_repository_allows_it(string privilege, string fields, string field)
    {
        foreach (var (text, path) in Documents(fields))
        {
            var refused = Read(text, new() { Privileges = ["appArmorOfAnother"] });
            var finding = Assert.Single(refused.Findings, finding => finding.Rule == "privilege-not-allowed");
            Assert.Equal((FindingSeverity.Error, path + field), (finding.Severity, finding.Field));
            Assert.EndsWith($"(repositories.allow.privileges: {privilege})", finding.Message, StringComparison.Ordinal);
            Assert.Empty(refused.Manifests);

            Assert.Single(Read(text, new() { Privileges = [privilege] }).Manifests);
            Assert.Single(Read(text, new() { Privileges = ["*"] }).Manifests);

            var permitted = Read(text, ManifestPolicy.Everything);
            Assert.Single(permitted.Manifests);
            Assert.Equal(
                FindingSeverity.Warning,
                Assert.Single(permitted.Findings, finding => finding.Rule == "privilege-not-allowed").Severity
            );
        }
    }

    [Theory]
    [InlineData("hostNetwork: false")]
    [InlineData("priorityClassName: important")]
    [InlineData("volumes: [{name: own, emptyDir: {}}]")]
    [InlineData("securityContext: {seccompProfile: {type: RuntimeDefault}, sysctls: [{name: net.ipv4.tcp_syncookies, value: '1'}]}")]
    [InlineData(Container + "securityContext: {privileged: false, procMount: Default, capabilities: {add: [CHOWN], drop: [ALL]}}}]")]
    [InlineData(Container + "ports: [{containerPort: 80, hostPort: 0}], livenessProbe: {httpGet: {port: 80}}}]")]
    public void Unprivileged_pod_settings_produce_no_privilege_finding(string fields)
    {
        foreach (var (text, _) in Documents(fields))
        {
            Assert.DoesNotContain(Read(text, new() { Privileges = [] }).Findings, finding => finding.Rule == "privilege-not-allowed");
        }
    }

    [Fact]
    public void Every_privilege_has_a_test_case() =>
        Assert.Equal(PodPrivileges.Names.Keys, Asked.Select(row => row.Data.Item1).Distinct().Order(StringComparer.Ordinal));

    [Theory]
    [InlineData("", "default")]
    [InlineData("serviceAccountName: cluster-admin", "cluster-admin")]
    public void Service_account_is_rejected_unless_the_repository_allows_it(string field, string name)
    {
        foreach (var (text, path) in Documents(field))
        {
            var refused = Assert.Single(Read(text, new() { ServiceAccounts = ["team-*"] }).Findings, finding =>
                finding.Severity == FindingSeverity.Error
            );
            Assert.Equal(("service-account-not-allowed", $"{path}serviceAccountName"), (refused.Rule, refused.Field));
            Assert.Contains($"\"{name}\"", refused.Message, StringComparison.Ordinal);
            Assert.Single(Read(text, new() { ServiceAccounts = ["team-*", name] }).Manifests);
        }
    }

    /// <summary>
    /// Returns a Prometheus and an etcd manifest with the given fields. The etcd manifest is omitted for <c>hostNetwork</c>, which it does
    /// not support.
    /// </summary>
    private static IEnumerable<(string Text, string Path)> Documents(string fields)
    {
        yield return (
            $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main, namespace: shop}
            spec:
              replicas: 1
              {{fields}}

            """,
            "spec."
        );
        if (!fields.StartsWith("hostNetwork", StringComparison.Ordinal))
        {
            yield return (
                $"""
                {GitOpsOperator.TestKit.Manifests.SpecManifests.Minimal("orders").TrimEnd('\n')}
                  podTemplate:
                    spec:
                      enableServiceLinks: false
                      {fields}

                """,
                "spec.podTemplate.spec."
            );
        }
    }

    private static DesiredState Read(string text, ManifestPolicy policy) =>
        new ManifestReader(ManifestKinds.All, policy: policy).Read([
            GitOpsOperator.TestKit.Manifests.SpecManifests.File("clusters/input.yaml", text),
        ]);
}
