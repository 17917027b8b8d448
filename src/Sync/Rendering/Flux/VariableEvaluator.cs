using System.Diagnostics;

namespace GitOpsOperator.Sync.Rendering.Flux;

/// <summary>Evaluates the <c>${…}</c> expressions in one manifest, and collects problems such as undefined variables.</summary>
internal sealed partial class VariableEvaluator(string text, Func<string, string?> lookup, SubstitutionLimits limits)
{
    private readonly List<VariableProblem> _problems = [];
    private HashSet<string>? _namedGroups;
    private int _unresolvedCount;

    public IEnumerable<VariableProblem> Problems => _problems.Distinct();

    public string Expand(TemplatePart part)
    {
        switch (part)
        {
            case LiteralPart literal:
                return literal.Text;
            case InvalidPart invalid:
                ReportProblem(invalid.Problem);
                return invalid.Text;
            case VariablePart variable:
                var expandedText = ExpandVariable(variable);
                limits.ChargeSteps(expandedText.Length);
                return expandedText;
            default:
                throw new UnreachableException();
        }
    }

    private string ExpandVariable(VariablePart variable)
    {
        var isPlain = variable.Operator.Length == 0;
        var isNumberedCaptureGroup = isPlain && variable.Name.All(char.IsAsciiDigit);
        if (isNumberedCaptureGroup)
        {
            return text[variable.Source];
        }

        var value = lookup(variable.Name);
        if (variable.HasDefault)
        {
            return ExpandWithDefault(variable, value);
        }

        if (value is not null)
        {
            return isPlain ? value : ApplyOperator(variable, value);
        }

        var isNamedCaptureGroup = isPlain && IsNamedGroup(variable.Name);
        return isNamedCaptureGroup ? text[variable.Source] : KeepUnresolved(variable, VariableProblemKind.Undefined);
    }

    private string ExpandWithDefault(VariablePart variable, string? value)
    {
        if (!string.IsNullOrEmpty(value))
        {
            return value;
        }

        if (value is null)
        {
            ReportProblem(new(VariableProblemKind.DefaultUsed, variable.Name, text[variable.Source]));
        }

        var fallback = new StringBuilder();
        foreach (var argument in variable.Arguments)
        {
            fallback.Append(Expand(argument));
            SubstitutionLimits.CheckSize(fallback.Length);
        }

        return fallback.ToString();
    }

    private string ApplyOperator(VariablePart variable, string value)
    {
        var previousUnresolvedCount = _unresolvedCount;
        string[] arguments = [.. variable.Arguments.Select(Expand)];
        if (_unresolvedCount > previousUnresolvedCount)
        {
            // Leave the expression unchanged, because an argument contains an unresolved variable. Using literal text such as "${OFFSET}"
            // as an offset or a pattern would produce a plausible but wrong value.
            return text[variable.Source];
        }

        return VariableOperators.Apply(variable.Operator, value, arguments, limits)
            ?? KeepUnresolved(variable, VariableProblemKind.InvalidSyntax);
    }

    private string KeepUnresolved(VariablePart variable, VariableProblemKind kind)
    {
        var expression = text[variable.Source];
        _unresolvedCount++;
        ReportProblem(new(kind, variable.Name, expression));
        return expression;
    }

    private void ReportProblem(VariableProblem problem)
    {
        // Count a fixed number of steps against the work limit for each problem. A manifest can therefore produce at most about 30,000
        // problems, even if its expressions are short.
        const int StepsPerProblem = 1000;
        limits.ChargeSteps(StepsPerProblem + problem.Expression.Length);
        _problems.Add(problem);
    }

    private bool IsNamedGroup(string name)
    {
        _namedGroups ??= [.. NamedGroupPattern().Matches(text).Select(match => match.Groups[1].Value)];
        return _namedGroups.Contains(name);
    }

    [GeneratedRegex(@"\(\?P?<(\w+)>")]
    private static partial Regex NamedGroupPattern();
}
