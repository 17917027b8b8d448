using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Preview;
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

    private static readonly HashSet<string> Aggregations =
    [
        .. "sum avg min max count group stddev stdvar quantile count_values topk bottomk limitk limit_ratio".Split(' '),
    ];

    private static readonly HashSet<string> RateFunctions =
    [
        .. "rate irate increase delta idelta deriv predict_linear changes resets holt_winters double_exponential_smoothing".Split(' '),
    ];

    private static readonly Operand Scalar = new(AlertLabels.None) { IsScalar = true };

    private readonly ExpressionTokens _tokens;
    private readonly ExpressionInputs _inputs = new();
    private readonly HashSet<string> _functions = [];
    private readonly HashSet<string> _namedLabels = [];
    private int _depth;

    private ExpressionAnalysis(string expression) => _tokens = new(expression);

    /// <summary>Returns null if the expression is malformed or uses unknown syntax.</summary>
    public static ExpressionFacts? Analyze(string expression)
    {
        var analysis = new ExpressionAnalysis(expression);
        try
        {
            var result = analysis.ReadExpression();
            analysis._tokens.Expect("");
            return new(result.Labels, [.. analysis._inputs.Selectors], [.. analysis._namedLabels], [.. analysis._functions])
            {
                Joins = [.. analysis._inputs.Joins],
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
        if (++_depth > MaxDepth)
        {
            throw new FormatException("The expression is nested too deeply");
        }

        var firstToken = _tokens.Position;
        var firstInput = _inputs.End;
        var left = ReadOperandWithModifiers();
        while (GetPrecedence(_tokens.Keyword) >= minPrecedence)
        {
            left = ReadOperation(left, _tokens.SliceFrom(firstToken), firstInput);
        }

        _depth--;
        return left;
    }

    private Operand ReadOperation(Operand left, ArraySegment<string> leftTokens, ExpressionInputs.Position leftInputs)
    {
        var operation = _tokens.Take().ToLowerInvariant();
        _functions.Add(operation);
        var isFilter = !_tokens.TryTake("bool") && IsComparison(operation);
        var matchingStart = _tokens.Position;
        var isOn = _tokens.Keyword == "on";
        var matchLabels = _tokens.TryTake("on", "ignoring") ? ReadLabelNames() : [];
        var matching = _tokens.SliceFrom(matchingStart);
        var grouping = _tokens.Keyword;
        var isGrouped = _tokens.TryTake("group_left", "group_right");
        var groupLabels = isGrouped && _tokens.Next == "(" ? ReadLabelNames() : [];
        var rightStart = _tokens.Position;
        var rightInputs = _inputs.End;
        var right = ReadExpression(GetPrecedence(operation) + (operation == "^" ? 0 : 1));
        if (left.IsScalar || right.IsScalar)
        {
            return (left.IsScalar ? right : left) with { IsSelector = false, IsCondition = isFilter };
        }

        var join = new VectorJoin(leftTokens, operation, matching, _tokens.SliceFrom(rightStart));
        _inputs.AddOperation(join, leftInputs, rightInputs, left.IsCondition && right.IsCondition);
        return new(
            (operation, grouping) switch
            {
                ("or", _) => left.Labels.MergeAlternative(right.Labels),
                ("and" or "unless", _) => left.Labels,
                (_, "group_left") => groupLabels.Aggregate(left.Labels, (labels, name) => labels.CopyFrom(right.Labels, name)),
                (_, "group_right") => groupLabels.Aggregate(right.Labels, (labels, name) => labels.CopyFrom(left.Labels, name)),
                _ => isOn ? left.Labels.KeepOnly(matchLabels) : left.Labels.Without(matchLabels),
            }
        )
        {
            IsCondition = isFilter || left.IsCondition || right.IsCondition,
        };
    }

    /// <summary>Reads an operand together with its range, subquery, <c>offset</c> and <c>@</c> modifiers.</summary>
    private Operand ReadOperandWithModifiers()
    {
        var firstToken = _tokens.Position;
        var firstInput = _inputs.End;
        var operand = ReadOperand();
        while (true)
        {
            if (operand.Range is null && _tokens.Next is ['[', _, ..])
            {
                var input = operand.IsSelector
                    ? _inputs.Selectors[^1].Text
                    : string.Join(' ', _tokens.SliceFrom(firstToken).AsEnumerable());
                var brackets = _tokens.Take();
                var durations = brackets[1..^1].Split(':', StringSplitOptions.TrimEntries);
                var range = new RateRange(input, brackets, ParseDuration(durations[0]));
                _inputs.UpdateSelectors(firstInput, selector => selector with { Window = selector.Window + range.Length });
                operand = operand with { IsSelector = operand.IsSelector && durations.Length == 1, Range = range };
            }
            else if (_tokens.TryTake("offset"))
            {
                var offset = ParseDuration(_tokens.Next);
                _inputs.UpdateSelectors(firstInput, selector => selector with { Offset = selector.Offset + offset });
                ReadOperand();
            }
            else if (_tokens.TryTake("@"))
            {
                ReadOperand();
            }
            else if (!_tokens.TryTake("anchored", "smoothed"))
            {
                return operand;
            }
        }
    }

    private static TimeSpan ParseDuration(string text) =>
        PrometheusDuration.TryParse(text, out var duration) && duration.TotalDays < MaxOffsetDays ? duration : TimeSpan.Zero;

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

        if (_tokens.Next == "{")
        {
            return ReadSelector(metric: null);
        }

        var keyword = _tokens.Keyword;
        var token = _tokens.Take();
        if (IsString(token))
        {
            return Scalar with { Text = GetValue(token) };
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
        var text = metric + _tokens.JoinFrom(start);
        var labels = AlertLabels.Any;
        foreach (var labelMatchers in matchers.GroupBy(matcher => matcher.Label))
        {
            if (labelMatchers.ToList() is not [(var label, "=", { } value)])
            {
                continue;
            }

            if (label == Selector.NameLabel)
            {
                metric = value;
            }
            else
            {
                labels = labels.With(label, value);
            }
        }

        _inputs.Selectors.Add(new(text, metric is "" ? null : metric, matchers));

        return new(labels) { IsSelector = true };
    }

    /// <summary>Reads a label matcher. A string without an operator is a metric name.</summary>
    private SelectorMatcher ReadMatcher()
    {
        var name = _tokens.Take();
        return _tokens.Next is "," or "}"
            ? new(Selector.NameLabel, "=", GetValue(name))
            : new(ParseLabelName(name), _tokens.Take(), GetValue(_tokens.Take()));
    }

    private Operand ReadAggregation(string operation)
    {
        var grouping = ReadGrouping();
        var arguments = _tokens.TakeList("(", ")", ReadExpression);
        var (isWithout, names) = grouping ?? ReadGrouping() ?? (IsWithout: false, Names: []);
        var input = arguments is [.., var last] ? last.Labels : throw new FormatException("Expected an argument");
        if (operation is "topk" or "bottomk" or "limitk" or "limit_ratio")
        {
            return new(input);
        }

        var labels = isWithout ? input.Without(names) : input.KeepOnly(names);
        return new(operation == "count_values" ? WithComputedLabel(labels, arguments[0]) : labels);
    }

    private (bool IsWithout, List<string> Names)? ReadGrouping()
    {
        var isWithout = _tokens.Keyword == "without";
        return _tokens.TryTake("by", "without") ? (isWithout, ReadLabelNames()) : null;
    }

    private Operand ReadCall(string function)
    {
        _functions.Add(function);
        var firstInput = _inputs.End;
        var arguments = _tokens.TakeList("(", ")", ReadExpression);
        var input = arguments.Find(argument => !argument.IsScalar) ?? Scalar;
        if (function is "absent" or "absent_over_time")
        {
            _inputs.UpdateSelectors(firstInput, selector => selector.IsRequired ? selector with { Role = SelectorRole.Watched } : selector);
            return new(input.IsSelector ? input.Labels.KeepOnly(input.Labels.Known.Keys) : AlertLabels.None) { IsCondition = true };
        }

        if (RateFunctions.Contains(function) && input.Range is { } range)
        {
            _inputs.RateRanges.Add(range);
        }

        return function switch
        {
            "scalar" or "time" or "pi" => Scalar,
            "label_replace" or "label_join" when arguments.Count > 1 => new(WithComputedLabel(input.Labels, arguments[1])),
            "histogram_quantile" or "histogram_fraction" => new(input.Labels.Without(["le"])),
            "info" => new(AlertLabels.Any),
            _ => new(input.Labels),
        };
    }

    private List<string> ReadLabelNames() => _tokens.TakeList("(", ")", () => ParseLabelName(_tokens.Take()));

    private string ParseLabelName(string token) =>
        RecordLabel((IsWord(token) || IsString(token) ? GetValue(token) : null) ?? throw new FormatException("Expected a label name"));

    private AlertLabels WithComputedLabel(AlertLabels labels, Operand name) =>
        name.Text is { } label ? labels.WithUnknown(RecordLabel(label)) : AlertLabels.Any;

    private string RecordLabel(string name)
    {
        _namedLabels.Add(name);
        return name;
    }

    private sealed record Operand(AlertLabels Labels)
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
