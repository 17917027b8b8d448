using GitOpsOperator.Operator.Repositories.Evaluation;
using GitOpsOperator.Operator.Tests.Tenants;

namespace GitOpsOperator.Operator.Tests.Repositories;

public sealed class RevisionEvaluationTests
{
    private readonly ClusterManifest _orders = TenantWorld.Read(TenantWorld.Cluster("orders", "shop"));
    private readonly ClusterManifest _stock = TenantWorld.Read(TenantWorld.Cluster("stock", "shop"));

    [Fact]
    public void Cluster_of_another_repository_does_not_count_toward_the_limit()
    {
        var revision = new RevisionInput([_orders, _stock], []) { Limit = new(1), ChangesExistingCluster = _ => true };

        var outcome = RevisionEvaluation.Evaluate(
            revision with
            {
                Conflicts = new Dictionary<ClusterKey, string> { [_stock.Key] = "taken" },
            }
        );

        Assert.Empty(RevisionEvaluation.Evaluate(revision).AcceptedKeys);
        Assert.Equal(_orders.Key, Assert.Single(outcome.AcceptedKeys));
        Assert.Equal(_stock.Key, Assert.Single(outcome.ConflictErrors).Subject);
    }

    [Theory]
    [InlineData("main.yaml", 1)]
    [InlineData("other/main.yaml", 0)]
    public void Rename_requires_the_same_file(string formerPath, int renameCount)
    {
        var revision = new RevisionInput([_orders], []) { EntryPaths = new Dictionary<ClusterKey, string> { [_stock.Key] = formerPath } };

        Assert.Equal(renameCount, RevisionEvaluation.Evaluate(revision).Renames.Length);
    }
}
