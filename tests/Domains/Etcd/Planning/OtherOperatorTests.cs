using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning;

/// <summary>A document of another operator makes no cluster beside the one that this operator has made of it.</summary>
public sealed class OtherOperatorTests
{
    private static readonly EtcdDesired Theirs = Scene.Desired(3) with { WrittenFor = "another operator" };

    private static readonly EtcdLive WithTheirs = Scene.Nothing with { Namesake = "Service/orders" };

    [Theory]
    [InlineData("Service/orders")]
    [InlineData("StatefulSet/orders")]
    public void Cluster_is_not_created_while_the_cluster_of_the_other_operator_exists(string namesake)
    {
        // CoreOS' has a Service for clients besides, which has the name of ours: what is said is the same.
        foreach (var live in new[] { WithTheirs, WithTheirs with { Foreign = ["Service/orders-client"] } })
        {
            var (decision, rule) = EtcdPlanner.Decide(Theirs, live with { Namesake = namesake }, Scene.Hashes);

            Assert.Equal("cluster-of-other-operator", rule);
            var refused = Assert.IsType<Decision<EtcdStep>.Refused>(decision).By;
            Assert.Contains(namesake, refused.Reason, StringComparison.Ordinal);
            Assert.Contains("alsoRead", refused.Remediation, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Cluster_is_created_after_the_cluster_of_the_other_operator_is_gone() =>
        Assert.Equal(3, Scene.AtRest(Theirs, Scene.Nothing).Members.Length);

    /// <summary>Clients that know the old name keep it by a Service that people make.</summary>
    [Fact]
    public void Service_with_the_cluster_name_is_ignored_once_the_cluster_exists() =>
        Assert.IsType<Decision<EtcdStep>.Converged>(Scene.Next(Theirs, Scene.Running(3) with { Namesake = "Service/orders" }));

    /// <summary>Whoever has written the document for this operator knows what it does.</summary>
    [Fact]
    public void Native_manifest_is_applied_alongside_the_cluster_of_the_other_operator() =>
        Assert.Equal("new-cluster", EtcdPlanner.Decide(Scene.Desired(3), WithTheirs, Scene.Hashes).Rule);
}
