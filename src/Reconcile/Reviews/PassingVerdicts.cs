namespace GitOpsOperator.Reconcile.Reviews;

/// <summary>The names with which the configuration selects the verdicts that pass the check.</summary>
public static class PassingVerdicts
{
    private const string NoChanges = "noChanges";
    private const string PartlyChecked = "partlyChecked";

    private static readonly SortedDictionary<ReviewVerdict, string> NamesByVerdict = new()
    {
        [ReviewVerdict.NothingToDo] = NoChanges,
        [ReviewVerdict.ReportOnly] = "reportOnly",
        [ReviewVerdict.Safe] = "safe",
        [ReviewVerdict.Suspended] = "suspended",
        [ReviewVerdict.LetsGo] = "stopsManaging",
        [ReviewVerdict.Outage] = "outage",
        [ReviewVerdict.AtRisk] = "atRisk",
        [ReviewVerdict.Irreversible] = "cannotBeUndone",
    };

    public static ImmutableArray<string> Names { get; } = [.. NamesByVerdict.Values, PartlyChecked];

    /// <summary>The verdicts that need a person's consent.</summary>
    public static ImmutableArray<string> Harmful { get; } =
    [NamesByVerdict[ReviewVerdict.Outage], NamesByVerdict[ReviewVerdict.AtRisk], NamesByVerdict[ReviewVerdict.Irreversible]];

    /// <summary>Returns true if a check that was skipped, or the harm that it may find, can fail the pull request.</summary>
    public static bool DependOnEveryCheck(IList<string> passingVerdicts) => Harmful.Append(PartlyChecked).Except(passingVerdicts).Any();

    /// <summary>Limits a review to the verdicts that pass for its author.</summary>
    /// <param name="retriedChecks">The skipped checks that may still run. They decide nothing if the review fails anyway.</param>
    public static Review Apply(Review review, IList<string> passingVerdicts, ImmutableArray<string> retriedChecks)
    {
        ImmutableArray<string> disallowedVerdicts = [.. ListRequired(review).Except(passingVerdicts)];
        var mayPass = review.Verdict.AllowsMerge() && disallowedVerdicts is [] or [PartlyChecked];
        return mayPass && !retriedChecks.IsEmpty
            ? review with
            {
                AwaitedChecks = retriedChecks,
            }
            : review with
            {
                DisallowedVerdicts = disallowedVerdicts,
            };
    }

    /// <summary>Lists every name that a review needs in order to pass. A more severe verdict must not hide another risk.</summary>
    public static IEnumerable<string> ListRequired(Review review)
    {
        if (!review.Verdict.AllowsMerge())
        {
            return [];
        }

        // A partly checked change needs both safe and partlyChecked.
        var names = review
            .Clusters.Select(cluster => cluster.Verdict == ReviewVerdict.PartlyChecked ? ReviewVerdict.Safe : cluster.Verdict)
            .Concat(review.Effects.Select(VerdictRules.Decide))
            .Select(verdict => NamesByVerdict[verdict]);
        return names.Concat(review.NotChecked.Select(_ => PartlyChecked)).Except([NoChanges]);
    }
}
