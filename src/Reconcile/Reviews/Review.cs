using System.Collections.Immutable;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Steps;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Reconcile.Reviews;

/// <summary>The result of a review: what merging a pull request would do to the clusters as they are now.</summary>
public sealed record Review
{
    /// <summary>The reviewed commit.</summary>
    public required string Head { get; init; }

    /// <summary>The number of clusters in the documents before or after the merge.</summary>
    public required int ClustersInAll { get; init; }

    /// <summary>The changed clusters, ordered by key.</summary>
    public required ImmutableArray<ClusterReview> Clusters { get; init; }

    /// <summary>Findings that the pull request introduces, with file and line.</summary>
    public ImmutableArray<Finding> Findings { get; init; } = [];

    /// <summary>The number of errors that the target branch has already.</summary>
    public int ErrorsBefore { get; init; }

    /// <summary>Why the merge result could not be read, such as a conflict. Null if it could.</summary>
    public ReviewBlocker? Blocker { get; init; }

    /// <summary>Why no cluster would follow the merge without an approval, as a sentence without a full stop. Null if they would.</summary>
    public string? Held { get; init; }

    /// <summary>The order in which clusters follow the merge, as sentences without a full stop. Empty if all follow at once.</summary>
    public ImmutableArray<string> Waves { get; init; } = [];

    /// <summary>What the review could not check, as sentences without a full stop.</summary>
    public ImmutableArray<string> NotChecked { get; init; } = [];

    /// <summary>When the live state was observed. Null if it was not.</summary>
    public DateTimeOffset? AsOf { get; init; }

    /// <summary>Why the review was made without live state. Null if it was made with it.</summary>
    public string? WithoutLiveState { get; init; }

    /// <summary>Monitors, rules and AlertmanagerConfigs that clusters would go on without because of the pull request.</summary>
    public ImmutableArray<string> LeftOut => [.. Clusters.SelectMany(cluster => cluster.LeftOut).Distinct()];

    /// <summary>The steps of all clusters.</summary>
    public IEnumerable<PlannedStep> Steps => Clusters.SelectMany(cluster => cluster.Plan?.Steps ?? []);

    /// <summary>The verdict on the whole pull request. What matters most to a reviewer comes first.</summary>
    public ReviewVerdict Verdict
    {
        get
        {
            if (Blocker is not null || Findings.Any(finding => finding.Severity == FindingSeverity.Error))
            {
                return ReviewVerdict.Invalid;
            }

            if (!LeftOut.IsEmpty || Clusters.Any(cluster => cluster is { Plan.Verdict: PlanVerdict.Refused, NeedsApproval: false }))
            {
                return ReviewVerdict.Refused;
            }

            if (Held is not null || Clusters.Any(cluster => cluster.NeedsApproval))
            {
                return ReviewVerdict.NeedsApproval;
            }

            if (Clusters.Any(cluster => cluster.Error is not null || cluster.Plan is { Verdict: PlanVerdict.Waits }))
            {
                return ReviewVerdict.Waits;
            }

            if (WithoutLiveState is not null && Clusters.Any(cluster => cluster.Change != DocumentChange.Removed))
            {
                return ReviewVerdict.Unplanned;
            }

            return VerdictOfSteps;
        }
    }

    private ReviewVerdict VerdictOfSteps
    {
        get
        {
            if (Steps.Any(step => !step.Reversible))
            {
                return ReviewVerdict.Irreversible;
            }

            if (Steps.Any(step => step.Risk == RiskClass.Outage))
            {
                return ReviewVerdict.Outage;
            }

            if (Clusters.Any(cluster => cluster.Change == DocumentChange.Removed))
            {
                return ReviewVerdict.LetsGo;
            }

            var isUnchanged = Clusters.All(cluster => cluster.Plan is null or { Verdict: PlanVerdict.NothingToDo });
            return isUnchanged ? ReviewVerdict.NothingToDo : ReviewVerdict.Safe;
        }
    }
}

/// <param name="Places">The paths concerned, if any.</param>
public sealed record ReviewBlocker(Blocker By, ImmutableArray<string> Places)
{
    public ReviewBlocker(BlockerRule rule, string reason, string remediation, ImmutableArray<string> places)
        : this(new Blocker(rule, reason, remediation), places) { }
}

public enum ReviewVerdict
{
    NothingToDo,

    /// <summary>Every step can be undone, and clients are served throughout.</summary>
    Safe,

    /// <summary>Clusters keep running but are not managed any more.</summary>
    LetsGo,

    /// <summary>Clients are not served during a step. The step can be undone.</summary>
    Outage,

    /// <summary>A step cannot be undone. Merging approves it.</summary>
    Irreversible,

    /// <summary>Something outside has to change first, or the live state could not be observed.</summary>
    Waits,

    /// <summary>The change waits until an annotation in a document approves it.</summary>
    NeedsApproval,

    /// <summary>The documents are valid. They were not planned, since their author may not see live state.</summary>
    Unplanned,

    /// <summary>A rule forbids the change.</summary>
    Refused,

    /// <summary>The documents contain errors or could not be read.</summary>
    Invalid,
}

/// <summary>What a pull request does to one cluster.</summary>
/// <param name="Plan">Null if there is no plan: live state was not available, or the document is removed.</param>
/// <param name="Error">Why the live state could not be observed. Null if it was.</param>
public sealed record ClusterReview(
    ClusterKey Cluster,
    DocumentChange Change,
    ImmutableArray<FieldChange> Fields,
    PlanForecast? Plan = null,
    string? Error = null
)
{
    /// <summary>Drift that exists already, whatever the pull request changes.</summary>
    public ImmutableArray<DriftFact> Drift { get; init; } = [];

    /// <summary>Those of <see cref="PlanForecast.LeftOut"/> that the pull request brings.</summary>
    public ImmutableArray<string> LeftOut { get; init; } = [];

    /// <summary>Location of the planned document. Null if there is none.</summary>
    public SourceLocation? Location { get; init; }

    /// <summary>The plan if the document approved the change. Null if no approval is needed.</summary>
    public PlanForecast? Approved { get; init; }

    public bool NeedsApproval => Plan?.Stop?.Approval is not null;

    public bool CannotBeUndone => Plan?.Steps.Any(step => !step.Reversible) == true;

    public bool DestroysData => Plan?.Steps.Any(step => step.Risk == RiskClass.Data) == true;
}

public enum DocumentChange
{
    Added,
    Changed,

    /// <summary>The document is removed. Its cluster keeps running and is not managed any more.</summary>
    Removed,
}

/// <param name="Was">The former value. Null if the field is new.</param>
/// <param name="Becomes">The new value. Null if the field is removed.</param>
public readonly record struct FieldChange(string Path, string? Was, string? Becomes)
{
    /// <summary>The part of the cluster that has the field, such as <c>PrometheusRule monitoring/main</c>. Null if it is its own.</summary>
    public string? Part
    {
        get
        {
            var isOwn = Path.StartsWith("spec", StringComparison.Ordinal) || Path.StartsWith("metadata", StringComparison.Ordinal);
            return !isOwn && Path.IndexOf(" spec", StringComparison.Ordinal) is > 0 and var end ? Path[..end] : null;
        }
    }

    public static ImmutableArray<FieldChange> Between(
        ImmutableSortedDictionary<string, string> was,
        ImmutableSortedDictionary<string, string> becomes
    ) =>
        [
            .. was
                .Keys.Union(becomes.Keys, StringComparer.Ordinal)
                .Order(StringComparer.Ordinal)
                .Select(path => new FieldChange(path, was.GetValueOrDefault(path), becomes.GetValueOrDefault(path)))
                .Where(field => field.Was != field.Becomes),
        ];
}
