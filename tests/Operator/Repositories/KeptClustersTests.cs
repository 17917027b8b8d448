using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Operator.Tests.Repositories;

/// <summary>Tests the reason and remediation in a cluster's status when the <c>allow</c> policy rejects its manifest.</summary>
public sealed class KeptClustersTests
{
    private static readonly SourceFile Orders = new(
        "orders.yaml",
        "b10b",
        """
        apiVersion: gitops-operator.dev/v1alpha1
        kind: EtcdCluster
        metadata: {name: orders, namespace: team-a}
        spec: {size: 3, version: 3.5.16, storage: {size: 1Gi}}
        """u8.ToArray()
    );

    private static readonly ManifestPolicy OtherImages = new() { Images = ["registry.example.com"] };
    private static readonly ManifestPolicy OtherNamespaces = new() { Namespaces = ["team-a-*"] };

    [Fact]
    public void Remediation_for_a_running_cluster_is_to_allow_its_namespace_again()
    {
        var reason = Refuse(OtherNamespaces, wasAccepted: true);

        Assert.StartsWith("Allow the namespace again", reason.Remediation, StringComparison.Ordinal);
        Assert.Contains("new clusters only", reason.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Remediation_for_a_new_cluster_does_not_mention_a_previous_manifest() =>
        Assert.Equal("Correct the manifest in Git", Refuse(OtherImages, wasAccepted: false).Remediation);

    [Fact]
    public void Remediation_warns_about_repairs_that_the_allow_policy_forbids()
    {
        var stored = Assert.Single(new ManifestReader(Modules.AllKinds).Read([Orders]).Manifests);
        var held = Refuse(OtherImages, wasAccepted: true);

        Assert.Equal(held.Remediation, Advise(ManifestPolicy.Everything));
        Assert.Matches("spec.image.* violates.+ cannot replace lost members.+StatefulSets.+other pods", Advise(OtherImages));
        Assert.Matches("metadata.namespace violates.+ cannot repair", Advise(OtherNamespaces));

        string Advise(ManifestPolicy policy) =>
            ReconcileBlockers.WithForbiddenRepairs(held, new(policy, "EtcdCluster", stored)).Remediation;
    }

    private static Blocker Refuse(ManifestPolicy policy, bool wasAccepted)
    {
        var findings = new ManifestReader(Modules.AllKinds, policy: policy).Read([Orders]).Findings;
        return Assert.Single(KeptClusters.CreateBlockersFromErrors(findings, _ => wasAccepted)).Value;
    }
}
