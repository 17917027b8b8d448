namespace GitOpsOperator.Operator.Tests.Clusters;

public sealed class BranchScopeTests
{
    private const string Url = "https://git.example/clusters.git";

    [Theory]
    [InlineData("staging", "staging")]
    [InlineData("production", "production")]
    [InlineData("elsewhere", "staging")]
    public void Cluster_belongs_to_the_branch_that_is_allowed_to_use_its_namespace(string @namespace, string owner)
    {
        var scopes = new RepositoryScopes(Branch("staging").Scope, Branch("production").Scope);

        Assert.Equal(owner, scopes.FindOwningScope(new(Url, "orders.yaml"), new ClusterKey("etcd", @namespace, "orders"))?.Name);
    }

    private static RepositoryConfiguration Branch(string name) =>
        new()
        {
            Name = name,
            Url = Url,
            Ref = name,
            Allow = new() { Namespaces = [name] },
        };
}
