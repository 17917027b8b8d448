using System.CommandLine;
using GitOpsOperator.Cli.Running;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Sync.Rendering;

namespace GitOpsOperator.Cli;

/// <summary>Implements <c>plan PATH</c>, which shows the effect of committing a local folder.</summary>
/// <param name="loss">The failure to simulate before planning, or null to plan without a simulated failure.</param>
internal sealed class FolderPlan(LocalFolder local, CommandResult result, Loss? loss, Terminal terminal, IChartOutput? chart)
{
    /// <summary>Plans each manifest in the folder, using the settings of the operator that manages its cluster.</summary>
    public async Task AddAsync(PlanningOptions options, ParseResult parsed, CancellationToken cancellationToken)
    {
        var isEmpty = true;
        var operators = await options.GroupByOperatorAsync(parsed, local.ListClusters(), cancellationToken);
        foreach (var (shards, clusters) in operators)
        {
            using var connection = shards;
            var configuration = await options.ReadAsync(parsed, shards, cancellationToken);
            var status = await shards.ReadStatusAsync(cancellationToken).IgnoreFailureAsync();
            AdoptRenderModes(configuration, status);
            var folder = FolderManifests.Interpret(local, configuration, status?.Clusters ?? []);
            folder = ApplyChartOutput(folder);
            result.Warnings.AddRange(StaleCheckout.FindWarnings(local.Path, folder.Files, folder.Location, status));
            result.Findings.AddRange(folder.Findings.Where(finding => finding.Subject is not { } cluster || IsOwned(cluster)));
            folder = folder with { Manifests = folder.Manifests.RemoveAll(manifest => !IsOwned(manifest.Cluster)) };
            if (!folder.Manifests.IsEmpty || !folder.RemovedClusters.IsEmpty)
            {
                isEmpty = false;
                await AddLivePlansAsync(folder, configuration, status, cancellationToken);
            }

            bool IsOwned(ClusterKey cluster) => operators.Count == 1 || clusters.Contains(cluster);
        }

        if (isEmpty && !result.Findings.Exists(finding => finding.Severity == FindingSeverity.Error))
        {
            result.Problems.Add(new(Verdict.Unknown, $"cannot create a plan: {local.Path} contains no cluster manifests"));
        }
    }

    private FolderManifests ApplyChartOutput(FolderManifests folder)
    {
        if (chart is null)
        {
            return folder;
        }

        result.NotChecked.Add("Not checked: objects that the upgrade deletes. The plan assumes that they remain in Kubernetes.");
        result.NotChecked.AddRange(
            chart.Unreadable.Select(location => $"Not checked: the unreadable object at {location}. The plan uses its live version.")
        );
        if (!folder.Manifests.Any(entry => entry.Manifest.AwaitsSpec))
        {
            result.NotChecked.Add("Not checked: the chart's servers, because no manifest in the folder follows a chart.");
        }

        var chartStates = folder.Manifests.Select(entry => (entry.Source, State: chart.AddRenderedSpec(entry.Manifest))).ToList();
        return folder with
        {
            Manifests =
            [
                .. from entry in chartStates from manifest in entry.State.Manifests select new SourcedManifest(manifest, entry.Source),
            ],
            Findings = folder.Findings.AddRange(chartStates.SelectMany(entry => entry.State.Findings)),
        };
    }

    /// <param name="status">The status of the running operator, or null if it does not respond.</param>
    private async Task AddLivePlansAsync(
        FolderManifests folder,
        OperatorConfiguration configuration,
        OperatorStatusDto? status,
        CancellationToken cancellationToken
    )
    {
        if (folder.Location is null && configuration.Repositories.Any(repository => repository.MaintenanceWindows.Count > 0))
        {
            result.NotChecked.Add("Not checked: maintenance windows. The folder is not in a clone of a configured repository.");
        }

        // Plan only the local folder, without the configured repositories.
        var scopes = new RepositoryScopes(configuration.Repositories.Select(repository => repository.Scope));
        configuration.Repositories = [];
        await using var session = await LiveClusterSession.BeginAsync(configuration, terminal, cancellationToken, chart?.Objects);
        var origins = session.Domains.Values.SelectMany(domain => domain.ManagedClusters).ToDictionary();
        var admission = new FolderSyncCheck(scopes, origins);
        var outcome = admission.Evaluate(folder, status?.Clusters ?? [], session.Domains.Values.SelectMany(domain => domain.KnownOrigins));
        var orphanKeys = (status?.Reports ?? []).Where(report => report.Phase == ClusterPhase.Orphaned).Select(report => report.Cluster);
        var replacedKeys = outcome.Renames.Select(rename => rename.Former).Except(orphanKeys);
        outcome.RemovedKeys.Union(replacedKeys).ToList().ForEach(result.AddUnmanaged);
        var hasOtherClusters = origins.Keys.Except(folder.Manifests.Select(entry => entry.Cluster)).Any();
        if (status is null && folder.Location is not null && hasOtherClusters)
        {
            result.NotChecked.Add("Not checked: whether manifests were removed from the folder. The operator does not respond.");
        }

        folder = folder with { Manifests = outcome.SelectForPlans(folder.Manifests) };
        result.Findings.AddRange(outcome.ConflictErrors);
        result.NotChecked.AddRange(admission.ListNotChecked(folder, configuration.Limits.ClustersChangedAtOnce));
        await new LiveResults(session, result, loss).AddAsync(folder.Manifests, status?.Reports ?? [], cancellationToken);
    }

    /// <summary>Only the running operator knows whether it has kept an earlier render mode for a repository.</summary>
    private static void AdoptRenderModes(OperatorConfiguration configuration, OperatorStatusDto? status)
    {
        foreach (var repository in configuration.Repositories)
        {
            var repositoryStatus = status?.Repositories?.FirstOrDefault(report => report.Name == repository.Name);
            repository.Render = (repository.Render, repositoryStatus) switch
            {
                (RenderMode.Auto, { ReadPlain: true }) => RenderMode.Plain,
                (RenderMode.Auto or RenderMode.Kustomize, { ReadAsKustomizeV1: true or null }) => RenderMode.KustomizeV1,
                _ => repository.Render,
            };
        }
    }
}
