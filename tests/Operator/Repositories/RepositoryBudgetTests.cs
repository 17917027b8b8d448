using System.Text;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Hosting;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Operator.Tests.Tenants;
using GitOpsOperator.Specs;
using GitOpsOperator.TestKit;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Operator.Tests.Repositories;

public sealed class RepositoryBudgetTests : IAsyncDisposable
{
    private const long Mebibyte = 1024 * 1024;
    private const string Revision = "0123456789abcdef";

    private readonly ClusterSupervisor _clusters = new([new RecordingDomain()], new(), new());

    public ValueTask DisposeAsync() => _clusters.DisposeAsync();

    /// <summary>The sizes are those of docs/sizing.md. All other repositories are empty.</summary>
    [Theory]
    [Tier(Tier.Long)]
    [InlineData(512, 50, 1_500)]
    [InlineData(2048, 10, 10_000)]
    public void One_repository_may_have_all_clusters_that_the_memory_is_documented_for(int mebibytes, int repositories, int clusters)
    {
        var memory = Open(mebibytes, repositories, TimeSpan.FromHours(1));

        Assert.Equal(clusters, Read(memory, Clusters(clusters)).Documents.Length);
    }

    [Fact]
    public void More_clusters_than_the_container_holds_are_refused()
    {
        var error = Assert.Throws<OverBudgetException>(() => Read(Open(512, 2, TimeSpan.FromHours(1)), Clusters(3_000)));

        Assert.StartsWith("Revision 0123456789ab (clusters: 3000,", error.Message, StringComparison.Ordinal);
        Assert.Contains("limits.memoryBytes", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Findings_count_and_end_the_reading()
    {
        var unknown = string.Join(", ", Enumerable.Range(0, 40).Select(number => $"x{number}: 1"));

        var error = Assert.Throws<OverBudgetException>(() => Read(Open(4, 2, TimeSpan.FromHours(1)), Clusters(1_000, unknown)));

        Assert.StartsWith("Revision 0123456789ab is too large", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_reading_ends_when_its_time_is_over()
    {
        var error = Assert.Throws<OverBudgetException>(() => Read(Open(512, 2, TimeSpan.FromTicks(1)), Clusters(1_000)));

        Assert.Contains("limits.maxReadSeconds", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_repository_without_any_room_still_follows_a_commit_that_makes_it_smaller()
    {
        var budgets = new RepositoryBudgets(["a", "b"], 64 * Mebibyte);
        var memory = new RepositoryMemory("a", budgets.Memory["a"], TimeSpan.FromHours(1), _clusters);
        Read(memory, Clusters(100));
        budgets.Memory["b"].Claim().GrowUpTo(long.MaxValue);

        Assert.Throws<OverBudgetException>(() => Read(memory, Clusters(101)));
        Assert.Equal(99, Read(memory, Clusters(99)).Documents.Length);
    }

    [Fact]
    public async Task After_a_restart_a_repository_has_the_room_of_its_documents_whoever_is_read_first()
    {
        var token = TestContext.Current.CancellationToken;
        await using var records = await KeptRecords.StartAsync();
        var documents = Clusters(1_000);
        var (before, _) = Start();
        Read(before, documents);
        await before.RememberDocumentsAsync(token);

        var (after, budgets) = Start();
        var room = budgets.Memory["b"].Room;
        await after.RecallDocumentsAsync(token);

        Assert.InRange(room - budgets.Memory["b"].Room, Mebibyte, 64 * Mebibyte);

        (RepositoryMemory, RepositoryBudgets) Start()
        {
            // The share of a is taken, so that all that it claims is missing from the pool.
            var started = new RepositoryBudgets(["a", "b"], 1024 * Mebibyte);
            started.Memory["a"].Claim().Set(started.Memory.Share);
            return (new("a", started.Memory["a"], TimeSpan.FromHours(1), _clusters, records.Open()), started);
        }
    }

    [Fact]
    public async Task A_repository_without_any_room_still_reads_the_status_files_of_its_clusters()
    {
        var budgets = new RepositoryBudgets(["a", "b"], 64 * Mebibyte);
        var memory = new RepositoryMemory("a", budgets.Memory["a"], TimeSpan.FromHours(1), _clusters);
        Read(memory, Clusters(100));
        budgets.Memory["b"].Claim().GrowUpTo(long.MaxValue);

        await ReadFilesAsync(Mebibyte);
        await Assert.ThrowsAsync<OverBudgetException>(() => ReadFilesAsync(4 * Mebibyte));

        Task ReadFilesAsync(long bytes) => memory.ReadEarlierFilesAsync(spend => Task.Run(() => spend(bytes)));
    }

    [Theory]
    [InlineData("/var/lib/gitops-operator", 2048 * Mebibyte)]
    [InlineData("/tmp/state", 1024 * Mebibyte)]
    [InlineData("/var/lib/gitops-operator-2", null)]
    public void The_disk_is_what_the_pod_of_deploy_is_evicted_at(string stateDirectory, long? expected)
    {
        var deployment = KubernetesYaml.Deserialize<V1Deployment>(File.ReadAllText(Checkout.File("deploy", "deployment.yaml")));

        Assert.Equal(expected, BudgetStart.FindSizeLimit(new() { Spec = deployment.Spec.Template.Spec }, stateDirectory));
    }

    private static SourceFile[] Clusters(int count, string more = "") =>
        [
            .. Enumerable
                .Range(0, count)
                .Select(number => new SourceFile(
                    $"{number}.yaml",
                    $"{number}",
                    Encoding.UTF8.GetBytes(TenantWorld.Cluster($"c{number}", "default", more))
                )),
        ];

    private static DesiredState Read(RepositoryMemory memory, SourceFile[] files)
    {
        using var meter = memory.BeginReading(Revision);
        return new DocumentReader(Modules.AllKinds).Read(files, meter: meter);
    }

    private RepositoryMemory Open(int mebibytes, int repositories, TimeSpan maxReadTime)
    {
        var budgets = new RepositoryBudgets([.. Enumerable.Range(0, repositories).Select(number => $"r{number}")], mebibytes * Mebibyte);
        return new("r0", budgets.Memory["r0"], maxReadTime, _clusters);
    }
}
