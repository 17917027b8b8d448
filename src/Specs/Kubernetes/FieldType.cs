using System.Collections.Immutable;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>What may stand in a field.</summary>
public abstract record FieldType
{
    private FieldType() { }

    /// <param name="Allowed">The only texts that are taken; empty where any is.</param>
    public sealed record Text(ImmutableArray<string> Allowed) : FieldType;

    /// <summary>Text of a form that the domain's table names, such as a duration.</summary>
    public sealed record Formatted(TextFormat Format) : FieldType;

    /// <summary>A number, a boolean and the like.</summary>
    public sealed record Simple(SimpleType Type) : FieldType;

    public sealed record ListOf(FieldType Item) : FieldType;

    public sealed record MapOf(FieldType Value) : FieldType;

    /// <param name="Name">Of a type in a <see cref="FieldTable"/>.</param>
    public sealed record Structure(string Name) : FieldType;
}

public enum SimpleType
{
    Integer,

    /// <summary>An integer that is not negative.</summary>
    Count,
    Number,
    Boolean,

    /// <summary>Text or an integer, such as a port.</summary>
    Scalar,

    /// <summary>As Kubernetes writes them, zero or more.</summary>
    Quantity,

    /// <summary>Anything; nobody looks inside.</summary>
    Any,

    /// <summary>A <see cref="Specs.Duration"/> within a range. Only in fields of this operator's own.</summary>
    Duration,

    /// <summary>A quantity of bytes above zero. Only in fields of this operator's own.</summary>
    Bytes,
}

/// <summary>A kind of text.</summary>
/// <param name="Name">As tables name it.</param>
/// <param name="IsValid">Whether a text is one.</param>
/// <param name="Allowed">What to give instead, as an imperative: <c>give a duration such as 30s</c>.</param>
public sealed record TextFormat(string Name, Func<string, bool> IsValid, string Allowed)
{
    /// <summary>An empty text is taken for none, as Kubernetes does where a field may be absent.</summary>
    public bool TakesEmpty { get; init; } = true;

    /// <summary>A number is taken as the text that it is written in. Only in fields of this operator's own.</summary>
    public bool TakesNumbers { get; init; }

    /// <summary>Words the finding from the text and the field's advice, where <see cref="FieldDetails.Fault"/> cannot.</summary>
    public Func<string, string, string>? Explain { get; init; }
}

/// <param name="Default">As JSON: what the API server puts where the field is absent.</param>
public sealed record FieldDefinition(string Name, FieldType Type, bool IsRequired, string? Default)
{
    public FieldDetails Details { get; init; } = FieldDetails.None;

    /// <summary>What to give in a field of this operator's own, as an imperative.</summary>
    public string Advice => Details.Advice ?? (Type as FieldType.Formatted)?.Format.Allowed ?? "";
}

/// <summary>What to tell about a field that stands in a document and has no effect.</summary>
/// <param name="Severity">An error where the document must not be carried out without it.</param>
public sealed record FieldAdvice(Rule Rule, string Message, FindingSeverity Severity = FindingSeverity.Warning);
