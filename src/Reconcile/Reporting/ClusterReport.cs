using System.Collections.Immutable;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Reconcile.Reporting;

/// <summary>
/// The status of one cluster. It contains times of changes only and no counters, so that an unchanged cluster gives an unchanged file and
/// no commit.
/// </summary>
public sealed record ClusterReport
{
    public required ClusterKey Cluster { get; init; }

    /// <summary>
    /// Unique id of the cluster's incarnation, of letters and digits. Null if the cluster does not exist, or the domain has no such id.
    /// </summary>
    public string? Uid { get; init; }

    /// <summary>Name for the next new member, since no name is used twice. Null if the domain does not count members.</summary>
    public string? NextMember { get; init; }

    /// <summary>The last commit that changed the cluster's document. Null if none was accepted.</summary>
    public string? Revision { get; init; }

    /// <summary>File that defines the cluster.</summary>
    public string? Path { get; init; }

    /// <summary>The desired state in a few words, such as <c>3 members of 3.6.17</c>.</summary>
    public required string Desired { get; init; }

    /// <summary>
    /// The desired state as JSON, in the fields of the document's <c>spec</c>. Null if the domain does not provide it, or no document
    /// defines the cluster.
    /// </summary>
    public string? Spec { get; init; }

    public required ClusterPhase Phase { get; init; }

    /// <summary>When the phase last changed. This and the other times are set by <see cref="ReportTimes"/>.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>A summary for tables and commit subjects, such as <c>3/3 healthy, scaling 3→5</c>.</summary>
    public required string Summary { get; init; }

    public ImmutableArray<Condition> Conditions { get; init; } = [];

    public ImmutableArray<MemberReport> Members { get; init; } = [];

    /// <summary>Other documents that the cluster is made from, and whether each is in use. Empty if there are none.</summary>
    public ImmutableArray<PartReport> Parts { get; init; } = [];

    /// <summary>
    /// The documents of <see cref="Parts"/> that have a fault, so that the cluster goes on without what they say: the place, the name and
    /// the fault, without a full stop.
    /// </summary>
    public ImmutableArray<string> LeftOut { get; init; } = [];

    /// <summary>The cluster's certificates. Empty if it has none.</summary>
    public ImmutableArray<CertificateReport> Certificates { get; init; } = [];

    /// <summary>The state of scheduled backups. Null if the cluster has none.</summary>
    public BackupReport? Backup { get; init; }

    /// <summary>The current step. Null if there is none.</summary>
    public string? CurrentStep { get; init; }

    /// <summary>When the current step began.</summary>
    public DateTimeOffset? StepSince { get; init; }

    /// <summary>The steps that will follow, as currently planned.</summary>
    public ImmutableArray<string> Remaining { get; init; } = [];

    /// <summary>The steps after the current one. All of them while the first waits for its time.</summary>
    public IEnumerable<string> Following => Remaining.Skip(CurrentStep is null ? 0 : 1);

    /// <summary>Progress of the current change. Null if there is none.</summary>
    public StepProgress? Progress { get; init; }

    /// <summary>Why the desired state is not applied. Null if nothing prevents it.</summary>
    public Blocker? Blocker { get; init; }

    /// <summary>What a person should do, as sentences without the last full stop. Null if the cluster is at rest.</summary>
    public string? Remedy
    {
        get
        {
            if (Blocker is { } blocker)
            {
                return blocker.Remediation;
            }

            return Phase == ClusterPhase.Progressing
                ? "It continues automatically. If something is named that is missing or refused, provide it"
                : null;
        }
    }

    /// <summary>When a blocker of this kind first appeared.</summary>
    public DateTimeOffset? BlockedSince { get; init; }

    /// <summary>The last loss of a member, also after the member has recovered. Null if there was none.</summary>
    public Incident? LastIncident { get; init; }

    /// <summary>The latest events, the newest last.</summary>
    public ImmutableArray<HistoryEntry> History { get; init; } = [];

    /// <summary>
    /// The differences between the live state and git. Their times are those of changes, so they stay the same while nothing changes.
    /// </summary>
    public ImmutableArray<DriftEntry> Drifts { get; init; } = [];

    /// <summary>The current step or blocker as one line. Empty if there is none.</summary>
    public string Doing
    {
        get
        {
            if (Blocker is { } blocker)
            {
                return $"{blocker.Rule}: {blocker.Reason}";
            }

            return CurrentStep is { } step && Progress is { } progress ? $"{progress}: {step}" : CurrentStep ?? "";
        }
    }

    /// <summary><see cref="Doing"/> for a row of a table, which also counts <see cref="LeftOut"/>.</summary>
    public string DoingInTable
    {
        get
        {
            if (LeftOut.IsEmpty)
            {
                return Doing;
            }

            return Doing.Length == 0 ? DescribeLeftOut(LeftOut.Length) : $"{Doing}; {DescribeLeftOut(LeftOut.Length)}";
        }
    }

    /// <summary>Describes a number of documents in <see cref="LeftOut"/>.</summary>
    public static string DescribeLeftOut(int count) => $"{count} {(count == 1 ? "part" : "parts")} refused or left out";

    /// <summary>Returns whether two reports are equal, apart from the members' figures, which differ at each observation.</summary>
    public bool EqualsIgnoringFigures(ClusterReport? other) =>
        other is not null
        && Conditions.SequenceEqual(other.Conditions)
        && Members.Select(WithoutFigures).SequenceEqual(other.Members.Select(WithoutFigures))
        && Parts.SequenceEqual(other.Parts)
        && Certificates.SequenceEqual(other.Certificates)
        && Remaining.SequenceEqual(other.Remaining)
        && History.SequenceEqual(other.History)
        && Drifts.SequenceEqual(other.Drifts)
        && Findings.SequenceEqual(other.Findings)
        && LeftOut.SequenceEqual(other.LeftOut)
        // Immutable arrays are compared by reference.
        && this with
        {
            Conditions = other.Conditions,
            Members = other.Members,
            Parts = other.Parts,
            Certificates = other.Certificates,
            Remaining = other.Remaining,
            History = other.History,
            Drifts = other.Drifts,
            Findings = other.Findings,
            LeftOut = other.LeftOut,
        } == other;

    private static MemberReport WithoutFigures(MemberReport member) => member with { Figures = [] };

    /// <summary>Creates the report of a cluster that exists and that no document defines any more.</summary>
    /// <param name="certificates">The certificates that it cannot go on without. None if it uses none.</param>
    public static ClusterReport Orphan(ClusterKey cluster, params ImmutableArray<CertificateReport> certificates) =>
        new()
        {
            Cluster = cluster,
            Desired = "nothing: no document defines it",
            Phase = ClusterPhase.Orphaned,
            Summary = certificates.IsEmpty
                ? "orphaned: it keeps running, and nothing of it is touched"
                : "orphaned: it keeps running, and only its certificates are renewed",
            Certificates = certificates,
            Conditions =
            [
                new(
                    "Accepted",
                    false,
                    "Orphaned",
                    "Its document has gone from git; put it back, and the cluster is taken over again as it is found"
                ),
                .. CertificateValidity.ConditionsOf(certificates),
            ],
        };

    /// <summary>Creates the report of a cluster before its first successful pass.</summary>
    public static ClusterReport Unseen(ClusterKey cluster, string? revision) =>
        new()
        {
            Cluster = cluster,
            Revision = revision,
            Desired = "as its document says",
            Phase = ClusterPhase.Blocked,
            Summary = "not seen yet",
            Conditions = [new("Ready", null, "NotSeen", "The cluster could not be looked at yet")],
        };

    /// <summary>Returns the report after a failed pass. It keeps what was last observed, and says that nothing is being done.</summary>
    public ClusterReport AfterFailure(Exception error) =>
        Stopped(new(ReconcileBlockers.PassFailed, error.Message, "It is tried again automatically, less and less often"));

    /// <summary>Returns the report of a cluster that is not looked at. It keeps what was last observed.</summary>
    public ClusterReport Stopped(Blocker why) =>
        AfterRefusal(why) with
        {
            Phase = ClusterPhase.Blocked,
            CurrentStep = null,
            Remaining = [],
            Conditions = AfterRefusal(why).ConditionsAtRest,
            Blocker = why,
        };

    /// <summary>
    /// Returns the report of a cluster that matches an older commit while the newest one is postponed. Problems of the cluster itself come
    /// first.
    /// </summary>
    public ClusterReport NotNewest(Blocker held)
    {
        var report = AfterRefusal(held);
        return Phase == ClusterPhase.Converged
            ? report with
            {
                Phase = ClusterPhase.Blocked,
                Conditions = report.ConditionsAtRest,
                Blocker = held,
            }
            : report;
    }

    /// <summary>Returns the report with the condition <c>Accepted</c> that says why the newest document is refused, if it is.</summary>
    private ClusterReport AfterRefusal(Blocker why) =>
        why.RefusesDocument
            ? this with
            {
                Conditions =
                [
                    .. Conditions.Where(condition => condition.Type != "Accepted"),
                    new("Accepted", false, why.Rule, $"{why.Reason}. {why.Remediation}"),
                ],
            }
            : this;

    private ImmutableArray<Condition> ConditionsAtRest =>
        [
            .. Conditions.Select(condition =>
                condition.Type == "Progressing"
                    ? condition with
                    {
                        Status = false,
                        Reason = nameof(ClusterPhase.Blocked),
                        Message = "Nothing is being changed",
                    }
                    : condition
            ),
        ];

    /// <summary>Says of each difference that it is not reverted, if the mode or a pause prevents it.</summary>
    /// <param name="paused">Why the cluster is not changed at all. Null if it is.</param>
    public static ImmutableArray<DriftEntry> ExplainDrift(ImmutableArray<DriftEntry> entries, DriftMode mode, string? paused)
    {
        var why = paused ?? (mode == DriftMode.Report ? "nothing: the mode is report" : null);
        return why is null
            ? entries
            :
            [
                .. entries.Select(entry =>
                    entry is { CuredAt: null, Fact.Class: DriftClass.Drift or DriftClass.Domain }
                        ? entry with
                        {
                            Action = why,
                            When = null,
                        }
                        : entry
                ),
            ];
    }

    /// <summary>Findings in the document and its parts, as <c>path:line:column: …</c>.</summary>
    public ImmutableArray<string> Findings { get; init; } = [];
}
