using System.Numerics;

namespace GitOpsOperator.Specs.Yaml;

public enum ScalarType
{
    Text,
    Null,
    Boolean,
    Integer,
    Number,
}

/// <summary>The YAML 1.2 core schema (https://yaml.org/spec/1.2.2/#1032-tag-resolution).</summary>
public static partial class CoreSchema
{
    public static ScalarType ResolveType(string text) =>
        text switch
        {
            "" or "~" or "null" or "Null" or "NULL" => ScalarType.Null,
            "true" or "True" or "TRUE" or "false" or "False" or "FALSE" => ScalarType.Boolean,
            _ when text.Length > 100 => ScalarType.Text,
            _ when IntegerPattern().IsMatch(text) => ScalarType.Integer,
            _ when NumberPattern().IsMatch(text) => ScalarType.Number,
            _ => ScalarType.Text,
        };

    /// <summary>
    /// Returns true if the scalar has different meanings in YAML 1.2 and in YAML 1.1, which kubectl uses. Examples are <c>on</c> and
    /// <c>010</c>. Times such as <c>08:00</c> are not ambiguous, because both kubectl and the operator read them as strings.
    /// </summary>
    public static bool IsAmbiguous(string text) => text.Length <= 100 && AmbiguousPattern().IsMatch(text);

    /// <summary>
    /// Rewrites a YAML 1.1 boolean or integer, such as <c>yes</c> or <c>0440</c>, to the value that kubectl sends. Any other node is
    /// returned unchanged. Use this method only for fields of the given type, because the same text is a valid string elsewhere.
    /// </summary>
    public static YamlNode ConvertFromYaml11(YamlNode node, ScalarType type)
    {
        if (node is not YamlScalar { Plain: true } scalar || !IsAmbiguous(scalar.Text))
        {
            return node;
        }

        var text = scalar.Text.Replace("_", "", StringComparison.Ordinal).ToLowerInvariant();
        var digits = text.TrimStart('+', '-');
        var converted = (type, digits) switch
        {
            (ScalarType.Boolean, "y" or "yes" or "on") => "true",
            (ScalarType.Boolean, "n" or "no" or "off") => "false",
            (ScalarType.Integer, ['0', ..]) when !digits.AsSpan().ContainsAny('8', '9') => $"{ParseInteger($"0o{digits}")}",
            (ScalarType.Integer, [>= '1' and <= '9', ..]) => digits,
            _ => null,
        };
        return converted is null ? node : new YamlScalar(node.Location, text[..^digits.Length] + converted, plain: true);
    }

    public static BigInteger ParseInteger(string text) =>
        text switch
        {
            ['0', 'x', .. var digits] => BigInteger.Parse("0" + digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture),
            ['0', 'o', .. var digits] => digits.Aggregate(BigInteger.Zero, (value, digit) => (value * 8) + (digit - '0')),
            _ => BigInteger.Parse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture),
        };

    [GeneratedRegex(@"\A(?:[-+]?[0-9]+|0o[0-7]+|0x[0-9a-fA-F]+)\z", RegexOptions.CultureInvariant)]
    private static partial Regex IntegerPattern();

    [GeneratedRegex(
        @"\A(?:[-+]?(?:\.[0-9]+|[0-9]+(?:\.[0-9]*)?)(?:[eE][-+]?[0-9]+)?|[-+]?\.(?:inf|Inf|INF)|\.(?:nan|NaN|NAN))\z",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex NumberPattern();

    [GeneratedRegex(
        @"\A(?:y|Y|yes|Yes|YES|n|N|no|No|NO|on|On|ON|off|Off|OFF|[-+]?0[0-9]+|[-+]?[0-9][0-9_]*_[0-9_]*)\z",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex AmbiguousPattern();
}
