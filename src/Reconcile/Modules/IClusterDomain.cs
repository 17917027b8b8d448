using System.Collections.Immutable;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>A kind of stateful system that the operator manages, such as a database.</summary>
public interface IClusterDomain
{
    /// <summary>First part of the clusters' keys.</summary>
    string Domain { get; }

    /// <summary>Waits until the watches have listed the domain's objects. Clusters can be controlled afterwards.</summary>
    Task WaitSyncedAsync(CancellationToken cancellationToken);

    /// <summary>Tasks of the domain that belong to no cluster. They run as long as the process, also on a standby.</summary>
    ImmutableArray<Func<CancellationToken, Task>> BackgroundTasks => [];

    /// <summary>The part of the live state that is too old to decide on. Null if all of it is fresh.</summary>
    ViewAge? Stale { get; }

    /// <param name="changed">Called from any thread when the cluster's report may have changed.</param>
    IClusterControl Control(ClusterKey cluster, Action changed);

    /// <summary>
    /// The running clusters that this operator has made, with their origins, whether a document still defines them or not.
    /// </summary>
    IReadOnlyDictionary<ClusterKey, ClusterOrigin> ManagedClusters { get; }

    /// <summary>As <see cref="ManagedClusters"/>, and the clusters of which only some objects are left.</summary>
    IReadOnlyDictionary<ClusterKey, ClusterOrigin> KnownOrigins { get; }

    /// <summary>Writes another origin to the objects of a cluster. Retries until it succeeds.</summary>
    Task TakeOverAsync(ClusterKey cluster, ClusterOrigin origin, CancellationToken cancellationToken);

    /// <summary>
    /// Renews the certificates of a cluster that no document defines any more, and changes nothing else. The last accepted document says
    /// how.
    /// </summary>
    /// <returns>The cluster's certificates. Empty if it has none.</returns>
    Task<ImmutableArray<CertificateReport>> RenewAsync(ClusterKey cluster, CancellationToken cancellationToken) =>
        Task.FromResult(ImmutableArray<CertificateReport>.Empty);

    /// <summary>
    /// Returns whether the document changes the spec that was last accepted for a live cluster. False if the domain does not store it.
    /// </summary>
    bool IsChange(ClusterDocument document) => false;

    /// <summary>Returns how the live cluster differs from a document. Changes nothing.</summary>
    Task<ImmutableArray<DriftEntry>> DriftsAsync(ClusterDocument document, DocumentSource source, CancellationToken cancellationToken);

    /// <summary>Plans how the live cluster would be changed to what a document describes. Changes nothing.</summary>
    Task<PlanView> PlanAsync(ClusterDocument document, DocumentSource source, CancellationToken cancellationToken);

    /// <summary>
    /// Plans what would follow the loss of a part of the live cluster, with a plan for each part. Empty if the domain does not support it.
    /// </summary>
    Task<ImmutableArray<PlanView>> PlanAfterAsync(
        Loss loss,
        ClusterDocument document,
        DocumentSource source,
        CancellationToken cancellationToken
    ) => Task.FromResult(ImmutableArray<PlanView>.Empty);

    /// <summary>Explains the state of the live cluster to people. By default this is its plan. Changes nothing.</summary>
    async Task<string> ExplainAsync(ClusterDocument document, DocumentSource source, CancellationToken cancellationToken) =>
        (await PlanAsync(document, source, cancellationToken)).Text;

    /// <summary>As <see cref="ExplainAsync"/>, from the last pass of the cluster's loop. Null if there is none.</summary>
    string? Explain(ClusterKey cluster) => null;

    /// <summary>Plans what the cluster's loop has left to do, from its last pass. Null if there is none.</summary>
    PlanView? Plan(ClusterKey cluster) => null;
}

/// <summary>Controls one cluster: brings it to its desired state and keeps it there.</summary>
public interface IClusterControl
{
    /// <summary>The cluster's last report. Null before the first pass.</summary>
    ClusterReport? Report { get; }

    /// <summary>Whether <see cref="Report"/> is about the document that is in force now.</summary>
    bool IsCurrent { get; }

    /// <summary>
    /// Requests a pass now, even while the loop waits after a failure. Completes when that pass or the loop has ended; never if nothing is
    /// desired of the cluster.
    /// </summary>
    Task LookAgainAsync();

    /// <summary>Sets the desired state. It takes effect between two steps, and the newest one wins.</summary>
    /// <returns>False if the document says nothing new and the cluster was observed since. Then no pass is requested.</returns>
    bool Desire(ClusterDocument document, DocumentSource source);

    /// <summary>Keeps the cluster as its last valid document describes it, since the current one cannot be used.</summary>
    /// <param name="source">The revision with the document that cannot be used; its <see cref="DocumentSource.Held"/> says why.</param>
    /// <returns>False if no valid document is known, so that there is nothing to do.</returns>
    bool KeepAccepted(DocumentSource source);

    /// <summary>Runs passes until cancelled. A step that has begun runs to its end.</summary>
    Task RunAsync(CancellationToken cancellationToken);
}

/// <summary>The origin of a document, and what else its revision says about the cluster.</summary>
/// <param name="Commit">The last commit that changed the document.</param>
/// <param name="Mode">How drift is treated if the document does not say.</param>
public sealed record DocumentSource(string Repository, string Commit, DriftMode Mode = DriftMode.Correct)
{
    private static readonly Func<ClusterReport?> Nothing = () => null;

    /// <summary>
    /// Whether the document is not committed yet. Then a cluster that is as the document says needs no step to record the commit.
    /// </summary>
    public bool IsDraft { get; init; }

    /// <summary>
    /// Whether it is only proposed, by a pull request. Then nobody is called for it whom the configuration does not name.
    /// </summary>
    public bool IsProposal { get; init; }

    /// <summary>What the repository may decide on. It also holds for a document that is recalled from the cluster.</summary>
    public DocumentPolicy Policy { get; init; } = DocumentPolicy.Everything;

    /// <summary>The reviewed plan of the change. Null if it was not reviewed.</summary>
    public ReviewedPlan? Reviewed { get; init; }

    /// <summary>The cluster's identity, as its last status in git says. Null if it says none.</summary>
    public RecordedClusterStatus? Known { get; init; }

    /// <summary>Reads the cluster's last status in git. Returns null if there is none.</summary>
    public Func<ClusterReport?> Written { get; init; } = Nothing;

    /// <summary>Why the status in git could not be read. Null if it was.</summary>
    public string? StatusUnread { get; init; }

    /// <summary>Digests that any document of the revision approves.</summary>
    public ImmutableArray<string> Approvals { get; init; } = [];

    /// <summary>The last commit of each file that contains a part of the cluster, by path.</summary>
    public ImmutableDictionary<string, string> PartCommits { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>Why a newer document in git is not in force yet. Null if this is the newest.</summary>
    public Blocker? Held { get; init; }

    /// <summary>A note for readers of the plan, as a sentence without a full stop. Null if there is none.</summary>
    public string? Note { get; init; }

    /// <summary>The source without what changes with each status that is written, and no decision on a document depends on.</summary>
    internal DocumentSource Decisive => this with { Written = Nothing, Known = Known is null ? null : new(Known.Uid, Known.NextMember) };

    /// <summary>Returns whether two sources lead to the same decisions. Their lists are compared by content.</summary>
    internal bool LeadsToSameDecisions(DocumentSource other) =>
        Decisive == other.Decisive with { Approvals = Approvals, PartCommits = PartCommits }
        && Approvals.SequenceEqual(other.Approvals)
        && PartCommits.Count == other.PartCommits.Count
        && PartCommits.All(part => other.PartCommits.GetValueOrDefault(part.Key) == part.Value);
}

/// <summary>The identity of a cluster as its status in git says.</summary>
/// <param name="Uid">Unique id of the cluster's incarnation.</param>
/// <param name="NextMember">Name for the next new member. Null if the status does not contain it.</param>
public sealed record RecordedClusterStatus(string Uid, string? NextMember)
{
    /// <summary>The last commit that changed the document which the cluster followed.</summary>
    public string? Revision { get; init; }

    /// <summary>Whether the document said that nothing may be changed.</summary>
    public bool IsSuspended { get; init; }
}

/// <summary>A plan as text, Markdown and JSON.</summary>
/// <param name="Forecast">The plan itself.</param>
public sealed record PlanView(PlanForecast Forecast, string Text, string Markdown, string Json)
{
    /// <summary>Renders a plan, with the note of its source.</summary>
    public static PlanView Create(PlanForecast plan, DocumentSource source)
    {
        var noted = source.Note is { } note && !plan.Steps.IsEmpty ? plan with { Assumptions = plan.Assumptions.Add(note) } : plan;
        return new(noted, PlanText.Write(noted), PlanMarkdown.Write(noted), PlanJson.Write(noted));
    }

    /// <summary>
    /// Replaces the steps by the reason why the running operator does nothing. It has observed the cluster for longer than a single look.
    /// </summary>
    public PlanView StoppedBy(Blocker blocker, PlanVerdict verdict)
    {
        var stopped = Forecast with { Steps = [], Summary = default, Assumptions = [], Verdict = verdict, Stop = blocker };
        return new(stopped, PlanText.Write(stopped), PlanMarkdown.Write(stopped), PlanJson.Write(stopped));
    }

    public ClusterKey Cluster => Forecast.Cluster;

    public PlanVerdict Verdict => Forecast.Verdict;
}
