using System.Diagnostics.CodeAnalysis;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace GitOpsOperator.Specs.Values;

/// <summary>
/// A Kubernetes quantity, such as <c>1Gi</c>, <c>500m</c> or <c>1e3</c>. Quantities are compared by value (<c>1000m</c> equals <c>1</c>)
/// and printed as written. See https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/quantity/.
/// </summary>
[JsonConverter(typeof(QuantityJsonConverter))]
public readonly partial record struct Quantity : IComparable<Quantity>
{
    private static readonly BigInteger NanosPerUnit = 1_000_000_000;

    private readonly string? _text;
    private readonly BigInteger _nanos;

    private Quantity(string text, BigInteger nanos)
    {
        _text = text;
        _nanos = nanos;
    }

    /// <summary>The value in whole units (bytes for storage), rounded away from zero as Kubernetes does.</summary>
    public BigInteger Units => (_nanos + ((NanosPerUnit - 1) * _nanos.Sign)) / NanosPerUnit;

    public bool IsPositive => _nanos.Sign > 0;

    /// <summary>The nearest floating-point value.</summary>
    public double Approximate => (double)_nanos / 1e9;

    public static Quantity FromMebibytes(long count) =>
        new(string.Create(CultureInfo.InvariantCulture, $"{count}Mi"), count * (BigInteger)(1 << 20) * NanosPerUnit);

    public static bool TryParse([NotNullWhen(true)] string? text, out Quantity quantity)
    {
        const int MaxTextLength = 32;
        quantity = default;
        if (text is null || text.Length > MaxTextLength)
        {
            return false;
        }

        var match = QuantityRegex().Match(text);
        var integerDigits = match.Groups["whole"].Value;
        var fractionDigits = match.Groups["fraction"].Value;
        var hasDigits = integerDigits.Length + fractionDigits.Length > 0;
        if (!match.Success || !hasDigits)
        {
            return false;
        }

        var (suffixFactor, suffixDivisor) = GetScale(match.Groups["suffix"].Value);
        var significand = BigInteger.Parse(integerDigits + fractionDigits, CultureInfo.InvariantCulture);
        var divisor = suffixDivisor * BigInteger.Pow(10, fractionDigits.Length);
        var nanos = DivideRoundingUp(significand * suffixFactor * NanosPerUnit, divisor);
        var isNegative = match.Groups["sign"].Value == "-";
        quantity = new(text, isNegative ? -nanos : nanos);
        return true;
    }

    public override string ToString() => _text ?? "0";

    public bool Equals(Quantity other) => _nanos == other._nanos;

    public override int GetHashCode() => _nanos.GetHashCode();

    public int CompareTo(Quantity other) => _nanos.CompareTo(other._nanos);

    public static bool operator <(Quantity left, Quantity right) => left.CompareTo(right) < 0;

    public static bool operator <=(Quantity left, Quantity right) => left.CompareTo(right) <= 0;

    public static bool operator >(Quantity left, Quantity right) => left.CompareTo(right) > 0;

    public static bool operator >=(Quantity left, Quantity right) => left.CompareTo(right) >= 0;

    private static (BigInteger Factor, BigInteger Divisor) GetScale(string suffix) =>
        suffix switch
        {
            "" => (1, 1),
            "n" => (1, BigInteger.Pow(10, 9)),
            "u" => (1, BigInteger.Pow(10, 6)),
            "m" => (1, 1000),
            "k" => (1000, 1),
            "Ki" => (1024, 1),
            [var letter] => (BigInteger.Pow(1000, "kMGTPE".IndexOf(letter, StringComparison.Ordinal) + 1), 1),
            [var letter, 'i'] => (BigInteger.Pow(1024, "KMGTPE".IndexOf(letter, StringComparison.Ordinal) + 1), 1),
            ['e' or 'E', .. var exponent] => GetExponentScale(int.Parse(exponent, CultureInfo.InvariantCulture)),
            _ => throw new InvalidOperationException($"Unexpected quantity suffix '{suffix}'"),
        };

    private static (BigInteger Factor, BigInteger Divisor) GetExponentScale(int exponent) =>
        exponent >= 0 ? (BigInteger.Pow(10, exponent), 1) : (1, BigInteger.Pow(10, -exponent));

    private static BigInteger DivideRoundingUp(BigInteger dividend, BigInteger divisor)
    {
        var quotient = BigInteger.DivRem(dividend, divisor, out var remainder);
        return remainder.IsZero ? quotient : quotient + 1;
    }

    [GeneratedRegex(
        @"\A(?<sign>[+-]?)(?<whole>[0-9]*)(?:\.(?<fraction>[0-9]*))?(?<suffix>[numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9]{1,2})?\z",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex QuantityRegex();
}

public sealed class QuantityJsonConverter : JsonConverter<Quantity>
{
    public override Quantity Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Quantity.TryParse(reader.GetString(), out var quantity)
            ? quantity
            : throw new JsonException("Invalid quantity. Use a value such as 1Gi or 500m");

    public override void Write(Utf8JsonWriter writer, Quantity value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString());
}
