namespace GitOpsOperator.Sync.Rendering.Flux;

/// <summary>
/// Expands the <c>${VARIABLE}</c> expressions in one manifest, as Flux's <c>postBuild</c> step does. This class leaves two kinds of
/// expression unchanged: undefined variables, and references to capture groups in Prometheus relabeling rules. Flux would erase or reject
/// both kinds.
/// </summary>
internal static class VariableSubstitution
{
    /// <summary>Returns the expanded text and each distinct problem. If a limit is exceeded, returns the original text.</summary>
    /// <param name="lookup">Returns the value of a variable, or null if the variable is undefined.</param>
    public static SubstitutionResult Apply(string text, Func<string, string?> lookup)
    {
        var limits = new SubstitutionLimits();
        var parser = new VariableParser(text);
        var evaluator = new VariableEvaluator(text, lookup, limits);
        var output = new StringBuilder();
        var outputBytes = 0L;
        try
        {
            while (parser.ReadNext() is { } part)
            {
                var expandedText = evaluator.Expand(part);
                outputBytes += Encoding.UTF8.GetByteCount(expandedText);
                SubstitutionLimits.CheckSize(outputBytes);
                output.Append(expandedText);
            }

            return new(output.ToString(), [.. evaluator.Problems]);
        }
        catch (SubstitutionLimitException)
        {
            return new(text, [.. evaluator.Problems, parser.CreateProblemForCurrentPart(VariableProblemKind.TooLarge)]);
        }
    }
}

internal sealed record SubstitutionResult(string Text, ImmutableArray<VariableProblem> Problems);

/// <param name="Name">The variable's name, or an empty string if the expression has no name.</param>
/// <param name="Expression">The literal text, such as <c>${CLUSTER}</c>. It never contains the value of a variable.</param>
internal sealed record VariableProblem(VariableProblemKind Kind, string Name, string Expression);

internal enum VariableProblemKind
{
    /// <summary>The variable is undefined and has no default. The expression is left unchanged.</summary>
    Undefined,

    /// <summary>The variable is undefined, so its default replaced the expression.</summary>
    DefaultUsed,

    /// <summary>Flux cannot parse or evaluate the expression. The expression is left unchanged.</summary>
    InvalidSyntax,

    /// <summary>The output size, nesting depth or amount of work exceeded <see cref="SubstitutionLimits"/>.</summary>
    TooLarge,
}
