using GitOpsOperator.Operator.Hosting;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Operator.Tests.Tenants;

namespace GitOpsOperator.Operator.Tests.Repositories;

public sealed class RepositoryBudgetTests : IAsyncDisposable
{
    private const long Mebibyte = 1024 * 1024;
    private const string Revision = "0123456789abcdef";

    private readonly ClusterSupervisor _clusters = new([new RecordingDomain()], new(), new(), Shard.Unsharded, _ => { });

    public ValueTask DisposeAsync() => _clusters.DisposeAsync();

    /// <summary>The budget must not reject a fleet that fits in memory. All other repositories are empty.</summary>
    [Theory]
    [Tier(Tier.Long)]
    [InlineData(512, 50, 1_500)]
    [InlineData(2048, 10, 10_000)]
    public void Single_repository_can_hold_the_documented_number_of_clusters(int mebibytes, int repositories, int clusters)
    {
        var memory = Open(mebibytes, repositories, TimeSpan.FromHours(1));

        Assert.Equal(clusters, Read(memory, Clusters(clusters)).Manifests.Length);
    }

    [Fact]
    [Tier(Tier.Long)]
    public void Revision_with_more_clusters_than_fit_in_memory_is_rejected()
    {
        var error = Assert.Throws<OverBudgetException>(() => Read(Open(512, 2, TimeSpan.FromHours(1)), Clusters(3_000)));

        Assert.StartsWith("Revision 0123456789ab (clusters: 3000,", error.Message, StringComparison.Ordinal);
        Assert.Contains("limits.memoryBytes", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Findings_count_toward_the_memory_budget_and_abort_the_read()
    {
        var unknown = string.Join(", ", Enumerable.Range(0, 40).Select(number => $"x{number}: 1"));

        var error = Assert.Throws<OverBudgetException>(() => Read(Open(4, 2, TimeSpan.FromHours(1)), Clusters(1_000, unknown)));

        Assert.StartsWith("Revision 0123456789ab is too large", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_is_aborted_at_the_time_limit()
    {
        var error = Assert.Throws<OverBudgetException>(() => Read(Open(512, 2, TimeSpan.FromTicks(1)), Clusters(1_000)));

        Assert.Contains("limits.maxReadSeconds", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Repository_with_an_exhausted_budget_still_accepts_a_smaller_revision()
    {
        var budgets = new RepositoryBudgets(["a", "b"], 64 * Mebibyte);
        var memory = new RepositoryMemory(
            "a",
            budgets.Memory["a"],
            TimeSpan.FromHours(1),
            _clusters,
            RepositoryRecordsFixture.OpenDenied()
        );
        Read(memory, Clusters(100));
        budgets.Memory["b"].CreateClaim().GrowUpTo(long.MaxValue);

        Assert.Throws<OverBudgetException>(() => Read(memory, Clusters(101)));
        Assert.Equal(99, Read(memory, Clusters(99)).Manifests.Length);
    }

    [Fact]
    public async Task Restart_reserves_the_previous_memory_of_a_repository_before_it_is_read()
    {
        var token = TestContext.Current.CancellationToken;
        await using var records = await RepositoryRecordsFixture.StartAsync();
        var documents = Clusters(1_000);
        var (before, _) = Start();
        Read(before, documents);
        await before.StoreManifestSizeAsync(token);

        var (after, budgets) = Start();
        var capacity = budgets.Memory["b"].AvailableBytes;
        await after.RestoreReservationAsync(token);

        Assert.InRange(capacity - budgets.Memory["b"].AvailableBytes, Mebibyte, 64 * Mebibyte);

        (RepositoryMemory, RepositoryBudgets) Start()
        {
            // Use up the share of repository a, so that all of its further claims come from the shared pool.
            var started = new RepositoryBudgets(["a", "b"], 1024 * Mebibyte);
            started.Memory["a"].CreateClaim().Set(started.Memory.Share);
            return (new("a", started.Memory["a"], TimeSpan.FromHours(1), _clusters, records.Open()), started);
        }
    }

    [Fact]
    public async Task Repository_with_an_exhausted_budget_can_still_read_its_status_files()
    {
        var budgets = new RepositoryBudgets(["a", "b"], 64 * Mebibyte);
        var memory = new RepositoryMemory(
            "a",
            budgets.Memory["a"],
            TimeSpan.FromHours(1),
            _clusters,
            RepositoryRecordsFixture.OpenDenied()
        );
        Read(memory, Clusters(100));
        budgets.Memory["b"].CreateClaim().GrowUpTo(long.MaxValue);

        await ReadFilesAsync(Mebibyte);
        await Assert.ThrowsAsync<OverBudgetException>(() => ReadFilesAsync(4 * Mebibyte));

        Task ReadFilesAsync(long bytes) => memory.ReadEarlierStatusFilesAsync(spend => Task.Run(() => spend(bytes)));
    }

    [Theory]
    [InlineData("/var/lib/gitops-operator", 2048 * Mebibyte)]
    [InlineData("/tmp/state", 1024 * Mebibyte)]
    [InlineData("/var/lib/gitops-operator-2", null)]
    public void Disk_budget_is_the_size_limit_of_the_state_volume(string stateDirectory, long? expected)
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
        using var meter = memory.CreateMeter(Revision);
        return new ManifestReader(Modules.AllKinds).Read(files, meter: meter);
    }

    private RepositoryMemory Open(int mebibytes, int repositories, TimeSpan maxReadTime)
    {
        var budgets = new RepositoryBudgets([.. Enumerable.Range(0, repositories).Select(number => $"r{number}")], mebibytes * Mebibyte);
        return new("r0", budgets.Memory["r0"], maxReadTime, _clusters, RepositoryRecordsFixture.OpenDenied());
    }
}
