using System.Text.Json;
using GitOpsOperator.Operator.Outputs.Reports;

namespace GitOpsOperator.Operator.Tests.Outputs;

/// <summary>Reads <c>/api/status</c> while reconcile passes finish. <c>wait --revision</c> needs consistent responses.</summary>
[Tier(Tier.Long)]
public sealed class StatusRaceTests
{
    private const int Fleet = 500;
    private const int Rounds = 10;

    [Fact]
    public async Task Outdated_report_is_always_marked_as_pending_and_no_cluster_is_omitted()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await world.StartOperatorAsync("operator");
        var store = host.Services.GetRequiredService<OperatorState>().Clusters;
        ClusterKey[] fleet = [.. Enumerable.Range(0, Fleet).Select(number => new ClusterKey("etcd", "fleet", $"c{number}"))];
        for (var round = 0; round < Rounds; round++)
        {
            var revision = $"commit-{round}";
            foreach (var cluster in fleet)
            {
                if (round == 0)
                {
                    store.MarkManagedAndRemoveOldReports("platform", cluster);
                }

                store.MarkReportPending(cluster);
            }

            var response = OperatorWorld.QueryAsync(host, ReportRoutes.Status);
            foreach (var cluster in fleet)
            {
                store.StoreReport("platform", ClusterReport.CreateUnobserved(cluster, revision) with { Phase = ClusterPhase.Converged });

                // Spread the reports over the time that the operator needs to respond.
                Thread.SpinWait(response.IsCompleted ? 0 : 2_000);
            }

            var status = JsonSerializer.Deserialize<OperatorStatusDto>((await response).Text, OperatorStatusDto.Json)!;
            var listed = status.Clusters!.FindAll(cluster => cluster.Cluster!.Contains("fleet", StringComparison.Ordinal));
            Assert.Equal(Fleet, listed.Count);
            Assert.DoesNotContain(listed, cluster => cluster.Pending != true && cluster.Revision != revision);
        }
    }
}
