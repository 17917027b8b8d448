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
