namespace GitOpsOperator.Sync.Rendering.Flux;

internal abstract record TemplatePart;

/// <summary>Text whose escape sequences are already resolved.</summary>
internal sealed record LiteralPart(string Text) : TemplatePart;

/// <summary>The text of an invalid expression, from its start to the position of the syntax error.</summary>
internal sealed record InvalidPart(string Text, VariableProblem Problem) : TemplatePart;

/// <param name="Operator">The symbol after the name, such as <c>:=</c> or <c>//</c>. Empty for a plain <c>${NAME}</c>.</param>
/// <param name="Source">The location of the whole expression in the manifest.</param>
internal sealed record VariablePart(string Name, string Operator, ImmutableArray<TemplatePart> Arguments, Range Source) : TemplatePart
{
    /// <summary>
    /// The operator name for <c>${#NAME}</c>. The symbol <c>#</c> cannot be used, because it already denotes prefix removal.
    /// </summary>
    public const string LengthOperator = "length";

    /// <summary>Unlike Bash, Flux also treats <c>:+</c> and <c>:?</c> as default value operators.</summary>
    public static readonly string[] DefaultOperators = ["=", ":=", ":-", ":+", ":?"];

    public bool HasDefault => DefaultOperators.Contains(Operator);
}
