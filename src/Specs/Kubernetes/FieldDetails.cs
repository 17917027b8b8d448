namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>
/// The description, limits and error messages of a manifest field that this operator defines. The values come from a <c>FieldTable</c>. The
/// header of <c>src/Domains/Etcd/Spec/fields.txt</c> documents each setting.
/// </summary>
public sealed record FieldDetails
{
    public static readonly FieldDetails None = new();

    public string? Description { get; init; }

    public string? Advice { get; init; }

    public string? ErrorText { get; init; }

    public string? RuleId { get; init; }

    public (string Min, string Max)? Range { get; init; }

    public bool ShowsRange { get; init; }

    public int MaxItems { get; init; } = int.MaxValue;

    public (string Value, string Message)? Refused { get; init; }

    public bool RefusesNull { get; init; }

    public bool AllowsNull { get; init; }

    public bool IsSensitive { get; init; }

    public (string Field, ImmutableArray<string> Excepted)? Unless { get; init; }

    public bool IsKubernetes { get; init; }

    public bool IsPatch { get; init; }

    public string? Schema { get; init; }

    public bool IsOptionalInSchema { get; init; }

    internal FieldDetails WithSetting(string line) =>
        line.Split(' ', 2) switch
        {
            ["about", var text] => this with { Description = text },
            ["advice", var text] => this with { Advice = text },
            ["fault", var text] => this with { ErrorText = text },
            ["rule", var id] => this with { RuleId = id },
            ["range", var text] when text.Split("..") is [var min, var max] => this with { Range = (min, max) },
            ["shows-range"] => this with { ShowsRange = true },
            ["most", var count] => this with { MaxItems = int.Parse(count, CultureInfo.InvariantCulture) },
            ["refuses", var text] when text.Split(' ', 2) is [var value, var message] => this with { Refused = (value, message) },
            ["refuses-null"] => this with { RefusesNull = true },
            ["sensitive"] => this with { IsSensitive = true },
            ["takes-null"] => this with { AllowsNull = true },
            ["unless", var text] when text.Split(" but ") is [var otherField, var texts] => this with
            {
                Unless = (otherField, [.. texts.Split('|')]),
            },
            ["unless", var otherField] => this with { Unless = (otherField, []) },
            ["kubernetes"] => this with { IsKubernetes = true },
            ["patch"] => this with { IsPatch = true },
            ["schema", var yaml] => this with { Schema = yaml },
            ["optional-in-schema"] => this with { IsOptionalInSchema = true },
            _ => throw new FormatException($"invalid detail line in the field table: \"{line}\""),
        };
}
