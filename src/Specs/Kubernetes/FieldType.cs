namespace GitOpsOperator.Specs.Kubernetes;

public closed record FieldType
{
    /// <param name="Allowed">The accepted values. If the list is empty, any string is accepted.</param>
    public sealed record Text(ImmutableArray<string> Allowed) : FieldType;

    /// <summary>A string in a named format, such as a duration.</summary>
    public sealed record Formatted(TextFormat Format) : FieldType;

    /// <summary>A primitive value, such as a number or a boolean.</summary>
    public sealed record Simple(SimpleType Type) : FieldType;

    public sealed record ListType(FieldType Item) : FieldType;

    public sealed record MapType(FieldType Value) : FieldType;

    /// <param name="Name">The name of a type in a <see cref="FieldTable"/>.</param>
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

    /// <summary>A Kubernetes quantity that is not negative.</summary>
    Quantity,

    /// <summary>Any value. Its content is not validated.</summary>
    Any,

    /// <summary>
    /// A <see cref="Values.Duration"/> that has a minimum and a maximum. Supported only in fields that this operator defines.
    /// </summary>
    Duration,

    /// <summary>A positive quantity of bytes. Supported only in fields that this operator defines.</summary>
    Bytes,
}

/// <summary>A string format that field tables can use as a type.</summary>
/// <param name="Advice">The fix for an invalid value, as an imperative: <c>give a duration such as 30s</c>.</param>
public sealed record TextFormat(string Name, Func<string, bool> IsValid, string Advice)
{
    /// <summary>True if an empty string is accepted. Kubernetes treats an empty string in an optional field as absent.</summary>
    public bool AllowsEmpty { get; init; } = true;

    /// <summary>
    /// True if an unquoted number is also accepted. The number is read as a string, exactly as written. Supported only in fields that this
    /// operator defines.
    /// </summary>
    public bool AllowsNumbers { get; init; }

    /// <summary>
    /// Builds the error message from the invalid value and the suggested fix. If null, <see cref="FieldDetails.ErrorText"/> is used.
    /// </summary>
    public Func<string, string, string>? Explain { get; init; }
}

/// <param name="Default">The API server's default value as JSON, or null if the field has no default.</param>
public sealed record FieldDefinition(string Name, FieldType Type, bool IsRequired, string? Default)
{
    public FieldDetails Details { get; init; } = FieldDetails.None;

    /// <summary>
    /// The fix to suggest for an invalid value, phrased as an instruction. Only fields that this operator defines use this text.
    /// </summary>
    public string Advice => Details.Advice ?? (Type as FieldType.Formatted)?.Format.Advice ?? "";
}

/// <summary>The warning or error to report when a manifest sets a field that the operator ignores.</summary>
/// <param name="Severity">Use <c>Error</c> if the manifest must be rejected rather than applied without the field.</param>
public sealed record FieldAdvice(Rule Rule, string Message, FindingSeverity Severity = FindingSeverity.Warning);
