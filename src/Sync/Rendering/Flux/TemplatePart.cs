using System.Collections.Immutable;

namespace GitOpsOperator.Sync.Rendering.Flux;

/// <summary>A piece of a manifest, or an argument of an expression.</summary>
internal abstract record TemplatePart;

/// <summary>Text whose escape sequences are already resolved.</summary>
internal sealed record LiteralPart(string Text) : TemplatePart;

/// <summary>An expression with a syntax error, up to the position of the error.</summary>
internal sealed record InvalidPart(string Text, VariableProblem Problem) : TemplatePart;

/// <param name="Operator">The symbol after the name, such as <c>:=</c> or <c>//</c>. Empty for a plain <c>${NAME}</c>.</param>
/// <param name="Source">The location of the whole expression in the manifest.</param>
internal sealed record VariablePart(string Name, string Operator, ImmutableArray<TemplatePart> Arguments, Range Source) : TemplatePart
{
    /// <summary>Represents <c>${#NAME}</c>, because <c>#</c> is also the operator that removes a prefix.</summary>
    public const string LengthOperator = "length";

    /// <summary>Unlike Bash, Flux also treats <c>:+</c> and <c>:?</c> as defaults.</summary>
    public static readonly string[] DefaultOperators = ["=", ":=", ":-", ":+", ":?"];

    public bool HasDefault => DefaultOperators.Contains(Operator);
}
