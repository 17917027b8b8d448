using System.Collections.Immutable;
using System.CommandLine;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Commands.Running;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Outputs.Answers;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Rendering;

namespace GitOpsOperator.Operator.Commands;

/// <summary>Implements <c>plan PATH</c>, which shows the effect of committing a local folder.</summary>
internal static class FolderPlan
{
    /// <summary>Plans each manifest in a folder, using the settings of the operator that manages its cluster.</summary>
    public static async Task<ClusterResults> RunAsync(
        PlanningOptions options,
        ParseResult parsed,
        ImmutableArray<IDomainModule> modules,
        LocalFolder local,
        Loss? loss,
        CancellationToken cancellationToken
    )
    {
        var path = local.Path;
        var answers = new List<CommandResponse>();
        var findings = new List<Finding>();
        var unknown = new List<string>();
        var notChecked = new List<string>();
        var warnings = new List<string>();
        var isEmpty = true;
        var operators = await options.FindAsync(parsed, FolderDocuments.ClustersIn(local.Read(), modules), cancellationToken);
        foreach (var (running, clusters) in operators)
        {
            using var asked = running;
            var configuration = await options.ReadAsync(parsed, running, cancellationToken);
            var statuses = await running.ReadIfAllRespondAsync(cancellationToken);
            var known = OperatorShards.ListClusters(statuses);
            AdoptPlainReadings(configuration, statuses);
            var folder = FolderDocuments.Interpret(local, configuration, known);
            warnings.AddRange(StaleCheckout.FindWarnings(path, folder.Files, folder.Place, statuses));
            answers.AddRange(folder.Gone.Select(Unmanaged));
            findings.AddRange(
                operators.Count == 1
                    ? folder.Findings
                    : folder.Findings.Where(finding => finding.Subject is not { } cluster || clusters.Contains(cluster))
            );
            folder = folder with
            {
                Documents = folder.Documents.RemoveAll(document => operators.Count > 1 && !clusters.Contains(document.Cluster)),
            };
            if (folder.Documents.IsEmpty && folder.Gone.IsEmpty)
            {
                continue;
            }

            isEmpty = false;
            var scopes = new RepositoryScopes(configuration.Repositories.Select(repository => repository.Scope));

            // Plan only the local folder, without the configured repositories.
            configuration.Repositories = [];
            using var loggers = OperatorLogging.ForReading();
            await using var look = await LiveClusterSession.BeginAsync(configuration, loggers, cancellationToken);
            var admission = new FolderAdmission(scopes, look.Domains.Values.SelectMany(domain => domain.ManagedClusters).ToDictionary());
            var ofOthers = admission.FindOfOthers(folder, known);
            folder = folder with
            {
                Documents = folder.Documents.RemoveAll(document => ofOthers.Any(error => error.Subject == document.Cluster)),
            };
            findings.AddRange(ofOthers);
            notChecked.AddRange(admission.ListNotChecked(folder, configuration.Limits.ClustersChangedAtOnce));
            var (plans, unplanned) = await new LivePlans(look, loss).PlanAsync(
                folder.Documents,
                ImmutableDictionary<ClusterKey, ClusterReport>.Empty,
                cancellationToken
            );
            answers.AddRange(plans);
            unknown.AddRange(unplanned);
        }

        if (isEmpty && !findings.Exists(finding => finding.Severity == FindingSeverity.Error))
        {
            unknown.Add($"cannot create a plan: {path} contains no cluster manifests");
        }

        return new(answers, [.. findings.Distinct()])
        {
            Unknown = [.. unknown],
            NotChecked = [.. notChecked.Distinct()],
            Warnings = [.. warnings.Distinct()],
        };
    }

    /// <summary>
    /// Replaces <c>render: auto</c> with <c>plain</c> for each repository that the running operator reads without Kustomize. Only the
    /// running operator knows which render mode it selected for <c>auto</c>.
    /// </summary>
    private static void AdoptPlainReadings(OperatorConfiguration configuration, IEnumerable<OperatorStatusDto> statuses)
    {
        var plain = statuses
            .SelectMany(status => status.Repositories ?? [])
            .Where(one => one.ReadPlain == true)
            .Select(one => one.Name)
            .ToHashSet();
        foreach (var repository in configuration.Repositories.Where(one => one.Render == RenderMode.Auto && plain.Contains(one.Name)))
        {
            repository.Render = RenderMode.Plain;
        }
    }

    private static CommandResponse Unmanaged(ClusterKey cluster) =>
        new(PlanVerdict.Changes, UnmanagedText.Write(cluster), UnmanagedText.WriteMarkdown(cluster), PlanJson.WriteUnmanaged(cluster))
        {
            IsUnmanaged = true,
        };
}
