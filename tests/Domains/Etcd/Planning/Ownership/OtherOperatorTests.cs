using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Ownership;

/// <summary>A manifest written for another operator must not create a second cluster while that operator's cluster still exists.</summary>
public sealed class OtherOperatorTests
{
    private static readonly EtcdDesired Foreign = EtcdTestStates.Desired(3) with { ThirdPartyOperatorName = "another operator" };

    private static readonly EtcdLive WithForeignService = EtcdTestStates.Nothing with { SameNamedObject = "Service/orders" };

    [Theory]
    [InlineData("Service/orders")]
    [InlineData("StatefulSet/orders")]
    public void Cluster_is_not_created_while_the_cluster_of_the_other_operator_exists(string namesake)
    {
        // The CoreOS operator also creates a client Service with the same name as this operator's Service. The decision must not change.
        foreach (var live in new[] { WithForeignService, WithForeignService with { ForeignObjects = ["Service/orders-client"] } })
        {
            var (decision, rule) = EtcdPlanner.Decide(Foreign, live with { SameNamedObject = namesake }, EtcdTestStates.Hashes);

            Assert.Equal("cluster-of-other-operator", rule);
            var refused = Assert.IsType<Decision<EtcdStep>.Refused>(decision).Cause;
            Assert.Contains(namesake, refused.Reason, StringComparison.Ordinal);
            Assert.Contains("alsoRead", refused.Remediation, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Cluster_is_created_after_the_cluster_of_the_other_operator_is_gone() =>
        Assert.Equal(3, EtcdTestStates.AtRest(Foreign, EtcdTestStates.Nothing).Members.Length);

    /// <summary>Users can create this Service so that existing clients can keep using the old name.</summary>
    [Fact]
    public void Service_with_the_cluster_name_is_ignored_once_the_cluster_exists() =>
        Assert.IsType<Decision<EtcdStep>.Converged>(
            EtcdTestStates.Next(Foreign, EtcdTestStates.Running(3) with { SameNamedObject = "Service/orders" })
        );

    /// <summary>A manifest in this operator's own format shows that the user intends to create a separate cluster.</summary>
    [Fact]
    public void Native_manifest_is_applied_alongside_the_cluster_of_the_other_operator() =>
        Assert.Equal("new-cluster", EtcdPlanner.Decide(EtcdTestStates.Desired(3), WithForeignService, EtcdTestStates.Hashes).Rule);
}
