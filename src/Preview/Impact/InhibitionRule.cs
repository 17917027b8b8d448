namespace GitOpsOperator.Preview.Impact;

/// <summary>Suppresses the target alerts while a source alert fires. The methods follow inhibit/inhibit.go in Alertmanager.</summary>
/// <param name="Equal">The labels on which both alerts must agree.</param>
public sealed record InhibitionRule(IReadOnlyList<LabelMatcher> Source, IReadOnlyList<LabelMatcher> Target, IReadOnlyList<string> Equal)
{
    public IEnumerable<string> Labels => Source.Concat(Target).Select(matcher => matcher.Label).Concat(Equal);

    /// <summary>A text that is the same for equal rules. Alertmanager reports the matchers in another order than its file has.</summary>
    public string Key { get; } = $"{JoinSorted(Source)};{JoinSorted(Target)};{JoinSorted(Equal)}";

    public bool MayInvolve(AlertLabels alert) => MayMatch(Source, alert) || MayMatch(Target, alert);

    public bool IsSource(AlertLabels alert) => MayMatch(Source, alert);

    public bool IsTarget(AlertLabels alert) => MayMatch(Target, alert);

    /// <summary>Alerts that match both sides do not inhibit each other.</summary>
    public bool Inhibits(AlertLabels source, AlertLabels target) =>
        source.ToKey(Equal) == target.ToKey(Equal)
        && MayMatch(Source, source)
        && MayMatch(Target, target)
        && !(MayMatch(Target, source) && MayMatch(Source, target));

    /// <summary>Two absent labels count as equal, so a source without the compared labels inhibits unrelated alerts.</summary>
    public bool LacksComparedLabels(AlertLabels source) => Equal.All(name => source.Find(name) == "");

    /// <summary>Returns true if this rule is the other one with fewer labels in <see cref="Equal"/>.</summary>
    public bool Widens(InhibitionRule other) =>
        Source.SequenceEqual(other.Source) && Target.SequenceEqual(other.Target) && other.Equal.Except(Equal).Any();

    private static string JoinSorted<T>(IEnumerable<T> items) =>
        string.Join(',', items.Select(item => $"{item}").Distinct().Order(StringComparer.Ordinal));

    private static bool MayMatch(IReadOnlyList<LabelMatcher> matchers, AlertLabels alert) =>
        matchers.All(matcher => matcher.Matches(alert) != false);
}
