using GitOpsOperator.Reconcile.Preflight.Restarts;

namespace GitOpsOperator.Reconcile.Tests.Preflight;

public sealed class VolumeOwnershipTests
{
    private const string Claim = "persistentVolumeClaim: {claimName: data}";
    private const string EmptyDir = "emptyDir: {}";

    [Theory]
    [InlineData(Claim, "", true)]
    [InlineData("ephemeral: {}", "runAsUser: 1000", true)]
    [InlineData(Claim, "fsGroup: 2000", false)]
    [InlineData(Claim, "runAsUser: 0", false)]
    [InlineData("persistentVolumeClaim: {claimName: data, readOnly: true}", "", false)]
    [InlineData(EmptyDir, "runAsUser: 1000", false)]
    public void New_PVC_needs_fsGroup(string volume, string context, bool mayFail) =>
        AssertVerdict(mayFail, CreatePod(volume, context), CreatePod(EmptyDir));

    [Theory]
    [InlineData("", "", false)]
    [InlineData("", "runAsUser: 65534, runAsGroup: 65534", false)]
    [InlineData("", "runAsUser: 1000", true)]
    [InlineData("runAsUser: 1000", "runAsUser: 0", true)]
    [InlineData("runAsUser: 1000", "runAsUser: 999, fsGroup: 999", false)]
    [InlineData("fsGroup: 2000", "", true)]
    [InlineData("fsGroup: 2000", "supplementalGroups: [2000]", false)]
    public void Existing_PVC_needs_the_same_IDs_or_fsGroup(string current, string next, bool mayFail) =>
        AssertVerdict(mayFail, CreatePod(Claim, next), CreatePod(Claim, current));

    [Fact]
    public void Container_can_change_its_user_after_root_prepares_the_volume()
    {
        var pod = CreatePod(Claim);
        var server = pod.Spec.Containers[0];
        server.SecurityContext = new() { RunAsUser = 1000 };
        AssertVerdict(mayFail: true, pod, CreatePod(Claim));

        pod.Spec.InitContainers =
        [
            new()
            {
                SecurityContext = new() { RunAsUser = 0 },
                VolumeMounts = server.VolumeMounts,
            },
        ];
        AssertVerdict(mayFail: false, pod, CreatePod(Claim));
    }

    [Fact]
    public void First_pod_is_not_checked() => AssertVerdict(mayFail: false, CreatePod(Claim), current: null);

    private static void AssertVerdict(bool mayFail, V1Pod next, V1Pod? current) =>
        Assert.Equal(mayFail ? PodVerdict.MayFail : null, VolumeOwnership.FindProblem(next, current)?.Verdict);

    private static V1Pod CreatePod(string volume, string context = "") =>
        KubernetesYaml.Deserialize<V1Pod>(
            $$"""
            spec:
              securityContext: { {{context}} }
              containers: [{name: db, volumeMounts: [{name: data, mountPath: /data}]}]
              volumes: [{name: data, {{volume}} }]
            """
        );
}
