namespace GitOpsOperator.Domains.Etcd.Tests.Rendering;

public sealed class BackupPodTests
{
    [Fact]
    public void Backup_pod_has_no_service_account_token_and_reads_credentials_from_a_Secret()
    {
        var desired = EtcdTestStates
            .Desired(3)
            .Changed(spec => spec with { Backup = new(new("0 3 * * *"), Keep: 7) { Store = new("backups") { Secret = "store" } } });
        var prover = new SnapshotVerifierSettings("operator", desired.Spec.Image, "incarnation-1");

        var pod = EtcdRendering.RenderSnapshotPod(
            desired.ToTarget(),
            "why",
            "snapshot-1.db",
            0,
            desired.Spec.Version,
            desired.Spec.Image,
            verifier: prover
        );

        Assert.Equal(desired.Cluster.Namespace, pod.Metadata.NamespaceProperty);
        Assert.False(pod.Spec.AutomountServiceAccountToken);
        var uploading = Assert.Single(pod.Spec.Containers, container => container.Image == prover.Image);
        Assert.Equal("store", Assert.Single(uploading.EnvFrom).SecretRef.Name);
    }
}
