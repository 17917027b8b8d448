using System.Collections.Immutable;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Commands.Running;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Outputs.Answers;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands;

/// <summary>Plans manifests against live clusters that the command observes directly.</summary>
/// <param name="loss">The failure to simulate before planning, or null to plan without a simulated failure.</param>
internal sealed class LivePlans(LiveClusterSession look, Loss? loss)
{
    /// <summary>Plans the current manifests of the configured repositories.</summary>
    public static async Task<ClusterResults> PlanRepositoriesAsync(
        OperatorConfiguration configuration,
        OperatorShards running,
        Loss? loss,
        CancellationToken cancellationToken
    )
    {
        using var loggers = OperatorLogging.ForReading();
        await using var look = await LiveClusterSession.BeginAsync(configuration, loggers, cancellationToken);
        var read = await look.ReadRepositoriesAsync(cancellationToken);
        var stopped = await FindStoppedAsync(running, cancellationToken);
        var (answers, unknown) = await new LivePlans(look, loss).PlanAsync(read.Documents, stopped, cancellationToken);
        return new(answers, read.Findings)
        {
            Commits = look.Commits,
            Unknown = read.Documents.IsEmpty && read.Findings.IsEmpty ? [LiveClusterSession.NothingDefined] : unknown,
        };
    }

    /// <param name="stopped">The running operator's reports for clusters that cannot make progress.</param>
    /// <returns>The plans, and a reason for each cluster that could not be planned.</returns>
    public async Task<(ImmutableArray<CommandResponse> Answers, ImmutableArray<string> Unknown)> PlanAsync(
        ImmutableArray<SourcedDocument> documents,
        IReadOnlyDictionary<ClusterKey, ClusterReport> stopped,
        CancellationToken cancellationToken
    )
    {
        var answers = ImmutableArray.CreateBuilder<CommandResponse>();
        var unknown = ImmutableArray.CreateBuilder<string>();
        var defined = documents.Select(entry => entry.Cluster).ToHashSet();
        foreach (var (document, known) in documents.OrderBy(entry => entry.Document.Key))
        {
            try
            {
                var views = await PlanAsync(document, WithRenaming(document, known, defined), stopped, cancellationToken);
                answers.AddRange(views.Select(CommandResponse.FromPlan));
            }
            catch (SecretsDeniedException denied)
            {
                unknown.Add(denied.Message);
            }
        }

        return (answers.ToImmutable(), unknown.ToImmutable());
    }

    private async Task<IEnumerable<PlanView>> PlanAsync(
        ClusterDocument document,
        DocumentSource source,
        IReadOnlyDictionary<ClusterKey, ClusterReport> stopped,
        CancellationToken cancellationToken
    )
    {
        var domain = look.Domains[document.Key.Domain];
        IEnumerable<PlanView> views = loss is { } lost
            ? await domain.PlanAfterAsync(lost, document, source, cancellationToken)
            : [Stopped(await domain.PlanAsync(document, source, cancellationToken), source, stopped)];
        return source.IsDraft ? views.Select(view => Named(view, document, source)) : views;
    }

    private DocumentSource WithRenaming(ClusterDocument document, DocumentSource source, HashSet<ClusterKey> defined) =>
        RenamedClusters.FormerOf(document, defined, look.Domains[document.Key.Domain].KnownOrigins) is { } former
            ? source with
            {
                Note = RenamedClusters.Explain(document.Key, former),
            }
            : source;

    /// <summary>
    /// Labels the plan with the path of the local manifest file. The local path is used even if an identical manifest is already committed
    /// and applied.
    /// </summary>
    private static PlanView Named(PlanView view, ClusterDocument document, DocumentSource source) =>
        PlanView.Create(view.Forecast with { Source = $"{document.Entry.Path}:{document.Entry.Line}", Commit = source.Commit }, source);

    private static PlanView Stopped(PlanView view, DocumentSource source, IReadOnlyDictionary<ClusterKey, ClusterReport> stopped) =>
        stopped.GetValueOrDefault(view.Cluster) is { Blocker: { } blocker } report && report.Revision == source.Commit
            ? view.StoppedBy(
                Since(blocker, report.BlockedSince),
                report.Phase == ClusterPhase.Refused ? PlanVerdict.Refused : PlanVerdict.Waits
            )
            : view;

    private static Blocker Since(Blocker blocker, DateTimeOffset? since) =>
        since is { } then ? blocker with { Reason = $"{blocker.Reason} (since {DriftTime.Shown(then)})" } : blocker;

    /// <summary>
    /// Returns the clusters that the running operator reports as blocked or refused. The operator observes clusters continuously, so it
    /// detects blockers that this command would miss. Temporary blockers, such as a maintenance window, are excluded because they do not
    /// change the plan.
    /// </summary>
    private static async Task<IReadOnlyDictionary<ClusterKey, ClusterReport>> FindStoppedAsync(
        OperatorShards running,
        CancellationToken cancellationToken
    ) =>
        (await running.ReadClustersAsync(cancellationToken))
            .Select(cluster => cluster.Read())
            .OfType<ClusterReport>()
            .Where(report => report.Phase is ClusterPhase.Blocked or ClusterPhase.Refused && !AdmissionBlockers.IsOne(report.Blocker?.Rule))
            .DistinctBy(report => report.Cluster)
            .ToDictionary(report => report.Cluster);
}
