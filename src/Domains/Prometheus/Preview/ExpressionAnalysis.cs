using GitOpsOperator.Domains.Prometheus.Preview.Impact;
using static GitOpsOperator.Domains.Prometheus.Preview.ExpressionTokens;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>
/// Finds the metrics that a PromQL expression reads and the labels that it returns
/// (https://prometheus.io/docs/prometheus/latest/querying/operators/). Validation is left to promtool. Prometheus 2 has no API for parsing.
/// </summary>
internal sealed class ExpressionAnalysis
{
    /// <summary>The nesting limit, which prevents a stack overflow.</summary>
    private const int MaxDepth = 100;
    private const int MaxOffsetDays = 3650;
    private const string EndOfExpression = "";

    public static readonly HashSet<string> Aggregations =
    [
        .. "sum avg min max count group stddev stdvar quantile count_values topk bottomk limitk limit_ratio".Split(' '),
    ];

    private static readonly HashSet<string> TwoSampleFunctions =
    [
        .. "rate irate increase delta idelta deriv predict_linear changes resets holt_winters double_exponential_smoothing".Split(' '),
    ];

    private static readonly Operand Scalar = new(AlertLabels.None, SeriesFlows.Constant) { IsScalar = true };

    private readonly ExpressionTokens _tokens;
    private readonly ExpressionInputs _inputs = new();
    private readonly HashSet<string> _functions = [];
    private readonly HashSet<string> _namedLabels = [];
    private readonly HashSet<string> _linkedLabels = [];
    private int _depth;

    private ExpressionAnalysis(string expression) => _tokens = new(expression);

    /// <summary>Returns null if the expression is malformed or uses unknown syntax.</summary>
    public static ExpressionFacts? Analyze(string expression)
    {
        var analysis = new ExpressionAnalysis(expression);
        try
        {
            var rootOperand = analysis.ReadExpression();
            analysis._tokens.Expect(EndOfExpression);
            return new(rootOperand.Labels, [.. analysis._inputs.Selectors], [.. analysis._namedLabels], [.. analysis._functions])
            {
                Flow = rootOperand.Flow,
                IsScalar = rootOperand.IsScalar,
                LinkedLabels = [.. analysis._linkedLabels],
                Conditions = [.. analysis._inputs.Conditions],
                RateRanges = [.. analysis._inputs.RateRanges.Distinct()],
            };
        }
        catch (FormatException)
        {
            return null;
        }
    }

    /// <summary>Returns the precedence of a binary operator, or 0 for any other token.</summary>
    private static int GetPrecedence(string token) =>
        token switch
        {
            "or" => 1,
            "and" or "unless" => 2,
            "==" or "!=" or "<" or "<=" or ">" or ">=" or "</" or ">/" => 3,
            "+" or "-" => 4,
            "*" or "/" or "%" or "atan2" => 5,
            "^" => 6,
            _ => 0,
        };

    private Operand ReadExpression() => ReadExpression(minPrecedence: 1);

    private Operand ReadExpression(int minPrecedence)
    {
        _depth++;
        if (_depth > MaxDepth)
        {
            throw new FormatException("The expression is nested too deeply");
        }

        var firstTokenIndex = _tokens.Position;
        var inputsStart = _inputs.End;
        var left = ReadOperandWithModifiers();
        while (GetPrecedence(_tokens.Keyword) >= minPrecedence)
        {
            left = ReadBinaryOperation(left, _tokens.SliceFrom(firstTokenIndex), inputsStart);
        }

        _depth--;
        return left;
    }

    private Operand ReadBinaryOperation(Operand left, ArraySegment<string> leftTokens, ExpressionInputs.Position leftInputsStart)
    {
        var operation = _tokens.Take().ToLowerInvariant();
        _functions.Add(operation);
        var hasBoolModifier = _tokens.TryTake("bool");
        var isFilter = !hasBoolModifier && IsComparison(operation);
        var matching = ReadVectorMatching();

        var rightTokensStart = _tokens.Position;
        var rightInputsStart = _inputs.End;
        var isRightAssociative = operation == "^";
        var minRightPrecedence = isRightAssociative ? GetPrecedence(operation) : GetPrecedence(operation) + 1;
        var right = ReadExpression(minRightPrecedence);
        if (left.IsScalar || right.IsScalar)
        {
            var (vector, scalar) = left.IsScalar ? (right, left) : (left, right);
            return vector with { Flow = SeriesFlows.JoinScalar(vector.Flow, scalar.Flow), IsSelector = false, IsCondition = isFilter };
        }

        IEnumerable<string>[] conditions = left.IsCondition && right.IsCondition ? [leftTokens, _tokens.SliceFrom(rightTokensStart)] : [];
        _inputs.AddOperation(operation, leftInputsStart, rightInputsStart, conditions);
        var labels = matching.PredictLabels(operation, left.Labels, right.Labels);
        return new(labels, SeriesFlows.Join(operation, matching, left.Flow, right.Flow))
        {
            IsCondition = isFilter || left.IsCondition || right.IsCondition,
        };
    }

    private VectorMatching ReadVectorMatching()
    {
        var isOn = _tokens.Keyword == "on";
        var hasMatchClause = _tokens.TryTake("on", "ignoring");
        var matchLabels = hasMatchClause ? ReadLabelNames() : [];

        var groupKeyword = _tokens.Keyword;
        var hasGroupClause = _tokens.TryTake("group_left", "group_right");
        var groupLabels = hasGroupClause && _tokens.Next == "(" ? ReadLabelNames() : [];
        _linkedLabels.UnionWith(isOn ? matchLabels : []);
        return new(isOn, matchLabels, groupKeyword, groupLabels);
    }

    /// <summary>Reads an operand together with its range, subquery, <c>offset</c> and <c>@</c> modifiers.</summary>
    private Operand ReadOperandWithModifiers()
    {
        var firstTokenIndex = _tokens.Position;
        var inputsStart = _inputs.End;
        var operand = ReadOperand();
        while (true)
        {
            var isRangeNext = _tokens.Next is ['[', _, ..];
            if (operand.Range is null && isRangeNext)
            {
                operand = ReadRangeModifier(operand, firstTokenIndex, inputsStart);
            }
            else if (_tokens.TryTake("offset"))
            {
                var offset = ParseDurationOrZero(_tokens.Next);
                _inputs.UpdateSelectors(inputsStart, selector => selector with { Offset = selector.Offset + offset });
                SkipModifierArgument();
            }
            else if (_tokens.TryTake("@"))
            {
                SkipModifierArgument();
            }
            else if (_tokens.Keyword is "anchored" or "smoothed")
            {
                _tokens.Take();
            }
            else
            {
                return operand;
            }
        }
    }

    private void SkipModifierArgument() => ReadOperand();

    private Operand ReadRangeModifier(Operand operand, int firstTokenIndex, ExpressionInputs.Position inputsStart)
    {
        var operandText = operand.IsSelector
            ? _inputs.Selectors[^1].Text
            : string.Join(' ', _tokens.SliceFrom(firstTokenIndex).AsEnumerable());
        var brackets = _tokens.Take();
        var durations = brackets[1..^1].Split(':');
        var isSubquery = durations.Length > 1;
        var range = new RateRange(operandText, brackets, ParseDurationOrZero(durations[0]));
        _inputs.UpdateSelectors(inputsStart, selector => selector with { Window = selector.Window + range.Length });
        return operand with { IsSelector = operand.IsSelector && !isSubquery, Range = range };
    }

    /// <summary>A number without a unit counts seconds.</summary>
    private static TimeSpan ParseDurationOrZero(string text)
    {
        var isNumber = double.TryParse(text.Replace("_", "", StringComparison.Ordinal), CultureInfo.InvariantCulture, out var seconds);
        if (!isNumber && PrometheusDuration.TryParse(text, out var duration))
        {
            seconds = duration.TotalSeconds;
        }

        return seconds is > 0 and < MaxOffsetDays * TimeSpan.SecondsPerDay ? TimeSpan.FromSeconds(seconds) : TimeSpan.Zero;
    }

    private Operand ReadOperand()
    {
        while (_tokens.Next is "+" or "-")
        {
            _tokens.Take();
        }

        if (_tokens.TryTake("("))
        {
            var inner = ReadExpression();
            _tokens.Expect(")");
            return inner;
        }

        return _tokens.Next == "{" ? ReadSelector(metric: null) : ReadLiteralOrNamedOperand();
    }

    private Operand ReadLiteralOrNamedOperand()
    {
        var keyword = _tokens.Keyword;
        var token = _tokens.Take();
        if (IsString(token))
        {
            return Scalar with { Text = Unquote(token) };
        }

        var isNumber = char.IsAsciiDigit(token[0]) || token is ['.', _, ..] || keyword is "inf" or "nan";
        if (isNumber)
        {
            return Scalar;
        }

        if (!IsWord(token))
        {
            throw new FormatException("Expected an operand");
        }

        if (Aggregations.Contains(keyword) && _tokens.Keyword is "(" or "by" or "without")
        {
            return ReadAggregation(keyword);
        }

        return _tokens.Next == "(" ? ReadCall(token) : ReadSelector(token);
    }

    private Operand ReadSelector(string? metric)
    {
        var start = _tokens.Position;
        var matchers = _tokens.Next == "{" ? _tokens.TakeList("{", "}", ReadMatcher) : [];
        var position = (metric is null ? start : start - 1, _tokens.Position);
        var selectorText = metric + _tokens.JoinFrom(start);
        var labels = AlertLabels.Any;
        foreach (var labelMatchers in matchers.GroupBy(matcher => matcher.Label))
        {
            var requiredValue = labelMatchers.ToList() is [{ Operation: "=" } onlyMatcher] ? onlyMatcher.Value : null;
            if (requiredValue is null)
            {
                continue;
            }

            if (labelMatchers.Key == Selector.NameLabel)
            {
                metric = requiredValue;
            }
            else
            {
                labels = labels.With(labelMatchers.Key, requiredValue);
            }
        }

        var metricName = string.IsNullOrEmpty(metric) ? null : metric;
        var index = _inputs.Selectors.Count;
        _inputs.Selectors.Add(new(selectorText, metricName, matchers) { Position = position });
        return new(labels, input => input.Select(index)) { IsSelector = true };
    }

    /// <summary>Reads a label matcher. A string without an operator is a metric name.</summary>
    private LabelMatcher ReadMatcher()
    {
        var nameToken = _tokens.Take();
        var isBareMetricName = _tokens.Next is "," or "}";
        if (isBareMetricName)
        {
            return new(Selector.NameLabel, "=", Unquote(nameToken));
        }

        var labelName = ParseAndRecordLabelName(nameToken);
        var matchOperator = _tokens.Take();
        var valueToken = _tokens.Take();
        return new(labelName, matchOperator, Unquote(valueToken));
    }

    private Operand ReadAggregation(string operation)
    {
        _functions.Add(operation);
        var groupingBeforeArguments = ReadGrouping();
        var arguments = _tokens.TakeList("(", ")", ReadExpression);
        var grouping = groupingBeforeArguments ?? ReadGrouping();
        if (arguments.Count == 0)
        {
            throw new FormatException("Expected an argument");
        }

        var input = arguments[^1];
        if (operation is "topk" or "bottomk" or "limitk" or "limit_ratio")
        {
            return new(input.Labels, SeriesFlows.Rank(input.Flow));
        }

        var labelNames = grouping?.LabelNames ?? [];
        var groups = Regroup(input, labels => grouping is { IsWithout: true } ? labels.Without(labelNames) : labels.KeepOnly(labelNames));
        return operation == "count_values" ? groups with { Labels = WithComputedLabel(groups.Labels, arguments[0]) } : groups;
    }

    private static Operand Regroup(Operand input, Func<AlertLabels, AlertLabels> getGroup) =>
        new(getGroup(input.Labels), SeriesFlows.Group(input.Flow, getGroup));

    private GroupingClause? ReadGrouping()
    {
        var isWithout = _tokens.Keyword == "without";
        return _tokens.TryTake("by", "without") ? new(isWithout, ReadLabelNames()) : null;
    }

    private Operand ReadCall(string function)
    {
        _functions.Add(function);
        var inputsStart = _inputs.End;
        var arguments = _tokens.TakeList("(", ")", ReadExpression);
        var vectorArgument = arguments.Find(argument => !argument.IsScalar) ?? Scalar;
        if (vectorArgument is { IsSelector: true, Range.Length: var length } && length > TimeSpan.Zero)
        {
            var maxInterval = TwoSampleFunctions.Contains(function) ? length / 2 : length;
            _inputs.UpdateSelectors(inputsStart, selector =>
                selector.Window == length ? selector with { MaxInterval = maxInterval } : selector
            );
        }

        if (function is "absent" or "absent_over_time")
        {
            _inputs.UpdateSelectors(inputsStart, WatchIfRequired);
            return PredictAbsentResult(vectorArgument);
        }

        if (TwoSampleFunctions.Contains(function) && vectorArgument.Range is { } range)
        {
            _inputs.RateRanges.Add(range);
        }

        return function switch
        {
            "time" or "pi" => Scalar,
            "scalar" => Regroup(vectorArgument, _ => AlertLabels.None) with { IsScalar = true },
            "label_replace" or "label_join" when arguments.Count > 1 => ReadLabelFunction(function, vectorArgument, arguments),
            "histogram_quantile" or "histogram_fraction" => Regroup(vectorArgument, labels => labels.Without(["le"])),
            "info" => new(AlertLabels.Any, vectorArgument.Flow),
            _ => new(vectorArgument.Labels, vectorArgument.Flow),
        };
    }

    /// <summary>Both functions are relabeling rules with their settings in the arguments.</summary>
    private Operand ReadLabelFunction(string function, Operand input, List<Operand> arguments)
    {
        string GetText(int index) => arguments.ElementAtOrDefault(index)?.Text ?? "";

        var isJoin = function == "label_join";
        string[] sourceLabels = isJoin ? [.. Enumerable.Range(3, Math.Max(0, arguments.Count - 3)).Select(GetText)] : [GetText(3)];
        _linkedLabels.UnionWith(sourceLabels);
        var pattern = isJoin ? "(.*)" : GetText(4);
        var ignoresSource = sourceLabels is [""] || (!isJoin && pattern is ".*" or "(.*)" && !GetText(2).Contains('$'));
        var rule = new RelabelRule(
            new()
            {
                { "source_labels", ConfigSequence.FromTexts(ignoresSource ? [] : sourceLabels) },
                { "target_label", GetText(1) },
                { isJoin ? "separator" : "replacement", GetText(2) },
                { "regex", pattern },
            }
        );
        var labels = WithComputedLabel(input.Labels, arguments[1]);
        var isPredictable = rule.SetsTargetLabel && arguments.Skip(1).All(argument => argument.Text is not null);
        try
        {
            labels = isPredictable ? rule.Apply(input.Labels)! : labels;
        }
        catch (RelabelingException)
        {
            // The label remains unknown if .NET cannot evaluate the pattern.
        }

        return new(labels, SeriesFlows.Relabel(input.Flow, rule));
    }

    private static Selector WatchIfRequired(Selector selector) =>
        selector.IsRequired ? selector with { Role = SelectorRole.Watched } : selector;

    private static Operand PredictAbsentResult(Operand argument)
    {
        var copiedLabels = argument.IsSelector ? argument.Labels.KeepOnly(argument.Labels.KnownValues.Keys) : AlertLabels.None;
        return new(copiedLabels, SeriesFlows.Absent(argument.Flow, copiedLabels)) { IsCondition = true };
    }

    private List<string> ReadLabelNames() => _tokens.TakeList("(", ")", () => ParseAndRecordLabelName(_tokens.Take()));

    private string ParseAndRecordLabelName(string token)
    {
        var labelName = IsWord(token) || IsString(token) ? Unquote(token) : null;
        if (labelName is null)
        {
            throw new FormatException("Expected a label name");
        }

        return RecordLabel(labelName);
    }

    private AlertLabels WithComputedLabel(AlertLabels labels, Operand name) =>
        name.Text is { } label ? labels.WithUnknown(RecordLabel(label)) : AlertLabels.Any;

    private string RecordLabel(string name)
    {
        _namedLabels.Add(name);
        return name;
    }

    private sealed record GroupingClause(bool IsWithout, List<string> LabelNames);

    private sealed record Operand(AlertLabels Labels, SeriesFlow Flow)
    {
        /// <summary>True for a number or a string.</summary>
        public bool IsScalar { get; init; }

        /// <summary>True for a plain selector. <c>absent()</c> copies labels only from such an operand.</summary>
        public bool IsSelector { get; init; }

        public bool IsCondition { get; init; }

        public RateRange? Range { get; init; }

        public string? Text { get; init; }
    }
}
