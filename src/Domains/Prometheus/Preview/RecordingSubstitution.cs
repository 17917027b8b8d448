using System.Text.Json;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>
/// Replaces each selector of an edited recording rule with that rule's expression, because the stored samples show only the old version.
/// </summary>
/// <param name="restrictToTenant">Restricts an expression to the series that a rule may read.</param>
internal sealed partial class RecordingSubstitution(AlertRuleSet ruleSet, Func<AlertRule, string, string> restrictToTenant)
{
    public const int MaxLength = 32 << 10;

    /// <summary>A rule that reads its own metric would be substituted forever.</summary>
    private const int MaxDepth = 10;

    /// <summary>Unlike <c>vector()</c>, this function does not mark an expression as one that fires without data.</summary>
    private const string OneSeries = "year()";

    private const string EmptyVector = $"({OneSeries} and on(a) label_replace({OneSeries}, 'a', 'b', '', ''))";

    /// <summary>PromQL cannot filter an expression by labels, so matching series get this label for a join.</summary>
    private const string Marker = "__matches__";

    /// <exception cref="QueryException">No expression can replace one of the recording rules.</exception>
    public string Apply(AlertRule rule) => Apply(rule, depth: 0);

    private string Apply(AlertRule rule, int depth)
    {
        if (!ruleSet.EditedRecordings.Any(rule.Reads))
        {
            return rule.Expression;
        }

        var facts = ExpressionAnalysis.Analyze(rule.Expression) ?? throw CreateRefusal(rule);
        var tokens = ExpressionTokens.Split(rule.Expression).ToList();

        // The selectors are replaced from the last to the first, so that the earlier positions remain valid.
        foreach (var selector in facts.Selectors.Reverse().Where(selector => ruleSet.EditedRecordings.Any(selector.MayRead)))
        {
            if (selector.Metric is null || depth >= MaxDepth || tokens.Sum(token => token.Length) > MaxLength)
            {
                throw CreateRefusal(rule);
            }

            Replace(tokens, selector, rule, depth);
        }

        // absent() copies labels only from a plain selector.
        var copiedLabels = facts.MayFireWithoutData ? facts.Labels.KnownValues : [];
        return copiedLabels.Aggregate(string.Join(' ', tokens), (input, label) => SetLabel(input, label.Key, label.Value));
    }

    private void Replace(List<string> tokens, Selector selector, AlertRule reader, int depth)
    {
        // A query offset backdates the recorded samples, so that they can be older than the selector reaches.
        var reach = selector.Offset + (selector.Window > TimeSpan.Zero ? selector.Window : selector.MaxInterval);

        // Environments record the same series, and "or" keeps the first of them.
        var recordings = ruleSet
            .Recordings.Where(selector.MayRead)
            .Where(recording => (recording.Rule.Environment ?? reader.Environment) == (reader.Environment ?? recording.Rule.Environment))
            .Where(recording => recording.Rule.Evaluation.QueryOffset - reader.Evaluation.QueryOffset < reach)
            .OrderByDescending(ruleSet.EditedRecordings.Contains)
            .ToList();
        var union = string.Join(" or ", recordings.Select(recording => Render(recording, selector, depth)).DefaultIfEmpty(EmptyVector));
        var interval = recordings.Select(recording => recording.Rule.Evaluation.Interval).DefaultIfEmpty(reader.Evaluation.Interval).Min();
        var step = Duration.Format(interval);

        var (start, end) = selector.Position;
        var modifiers = tokens[end..FindEndOfModifiers(tokens, end)];
        var range = tokens.ElementAtOrDefault(end) is ['[', .. var length, ']'] && !length.Contains(':') ? length : null;
        var readsEarlierSample = modifiers.Count > 0 || interval > reader.Evaluation.Interval;
        var replacement = (range, readsEarlierSample) switch
        {
            (not null, _) => $"({union})[{range}:{step}]",
            (null, true) => $"last_over_time(({union})[{step}:{step}] {string.Join(' ', modifiers)})",
            _ => $"({union})",
        };
        tokens.RemoveRange(start, end - start + (range is null ? modifiers.Count : 1));
        tokens.Insert(start, replacement);
    }

    private static int FindEndOfModifiers(List<string> tokens, int position)
    {
        while (tokens.ElementAtOrDefault(position)?.ToLowerInvariant() is "offset" or "@")
        {
            position += tokens[position + 1] is "-" or "+" ? 3 : 2;
        }

        return position;
    }

    /// <summary>Returns an expression for those series of one recording rule that the selector matches.</summary>
    private string Render(RecordingRule recording, Selector selector, int depth)
    {
        var rule = recording.Rule;
        var expression = restrictToTenant(rule, ExpressionTokens.Normalize(Apply(rule, depth + 1)));
        expression = ExpressionAnalysis.Analyze(rule.Expression) is { IsScalar: true } ? $"vector({expression})" : $"({expression})";
        if (rule.Evaluation.Limit > 0)
        {
            // A rule that exceeds its group's limit records nothing.
            expression = $"({expression} and on() (count({expression}) <= {rule.Evaluation.Limit}))";
        }

        expression = rule.LabelTemplates.Aggregate(expression, (input, label) => SetLabel(input, label.Key, label.Value));
        var openMatchers = selector.Matchers.Where(matcher =>
            matcher.Label != Selector.NameLabel && matcher.Matches(recording.FixedLabels.GetValueOrDefault(matcher.Label)) is null
        );
        return openMatchers.Aggregate(expression, (input, matcher) => Filter(input, matcher, rule));
    }

    private string Filter(string expression, LabelMatcher matcher, AlertRule rule)
    {
        var value = matcher.Value ?? throw CreateRefusal(rule);
        var pattern = matcher.Operation.EndsWith('~') ? value : PunctuationRegex().Replace(value, @"\$0");
        var marked = matcher.Operation.StartsWith('!')
            ? SetLabel(SetLabel(expression, Marker, "1"), Marker, "", matcher.Label, pattern)
            : SetLabel(expression, Marker, "1", matcher.Label, pattern);
        return SetLabel($"{marked} and on({Marker}) {SetLabel(OneSeries, Marker, "1")}", Marker, "");
    }

    /// <summary>Sets the label on each series whose source label matches the pattern. An empty value removes the label.</summary>
    private static string SetLabel(string expression, string label, string value, string source = "", string pattern = "")
    {
        string[] arguments = [label, value.Replace("$", "$$", StringComparison.Ordinal), source, pattern];
        return $"label_replace({expression}, {string.Join(", ", arguments.Select(argument => JsonSerializer.Serialize(argument)))})";
    }

    private QueryException CreateRefusal(AlertRule rule)
    {
        var metric = (ruleSet.EditedRecordings.FirstOrDefault(rule.Reads) ?? ruleSet.EditedRecordings[0]).Metric;
        return new(ReplayFailureKind.NotReplayed, $"the changed recording rule {metric} cannot be evaluated on the stored samples");
    }

    [GeneratedRegex(@"[\\.+*?()|\[\]{}^$]")]
    private static partial Regex PunctuationRegex();
}
