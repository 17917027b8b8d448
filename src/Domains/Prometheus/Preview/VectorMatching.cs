namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>The clauses that decide which series a binary operation pairs, and which labels its result has.</summary>
/// <param name="GroupKeyword">The token after <c>on</c> or <c>ignoring</c>, which may be <c>group_left</c> or <c>group_right</c>.</param>
internal sealed record VectorMatching(bool IsOn, List<string> MatchLabels, string GroupKeyword, List<string> GroupLabels)
{
    /// <summary>Returns the labels on which two series must agree.</summary>
    public AlertLabels SelectMatchLabels(AlertLabels labels) => IsOn ? labels.KeepOnly(MatchLabels) : labels.Without(MatchLabels);

    public AlertLabels PredictLabels(string operation, AlertLabels left, AlertLabels right) =>
        (operation, GroupKeyword) switch
        {
            ("or", _) => left.MergeAlternative(right),
            ("and" or "unless", _) => left,
            (_, "group_left") => GroupLabels.Aggregate(left, (labels, name) => labels.CopyFrom(right, name)),
            (_, "group_right") => GroupLabels.Aggregate(right, (labels, name) => labels.CopyFrom(left, name)),
            _ => SelectMatchLabels(left),
        };
}
