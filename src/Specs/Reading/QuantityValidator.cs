using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Specs.Reading;

internal static class QuantityValidator
{
    public const string Advice = "specify a quantity such as 500m, 2, 512Mi or 1.5Gi";

    private static readonly Quantity Kibibyte = Quantity.TryParse("1Ki", out var quantity) ? quantity : default;

    /// <param name="isBytes">
    /// True if the quantity is a number of bytes. Byte quantities with a fractional suffix, such as <c>100m</c> instead of <c>100Mi</c>,
    /// are reported as typos.
    /// </param>
    /// <returns>The validation error, or null if the quantity is valid.</returns>
    public static (string Message, Rule Rule)? FindError(string text, bool isBytes, bool zeroAllowed, out Quantity quantity)
    {
        if (!Quantity.TryParse(text, out quantity))
        {
            return ($"invalid quantity {DisplayText.Quote(text)}. {DisplayText.AsSentence(Advice)}", ManifestRules.QuantityFormat);
        }

        var isForbiddenZero = !zeroAllowed && !quantity.IsPositive;
        if (quantity < default(Quantity) || isForbiddenZero)
        {
            var range = zeroAllowed ? "zero or greater" : "greater than zero";
            return ($"{text} is too small. The value must be {range}", ManifestRules.QuantityRange);
        }

        if (quantity.Units > long.MaxValue)
        {
            return ($"{text} is too large for Kubernetes. {DisplayText.AsSentence(Advice)}", ManifestRules.QuantityRange);
        }

        return isBytes ? FindByteUnitError(text, quantity) : null;
    }

    private static (string Message, Rule Rule)? FindByteUnitError(string text, Quantity quantity)
    {
        if (text[^1] is 'm' or 'u' or 'n')
        {
            var intendedSuffix = text[^1] == 'm' ? "Mi" : "Ki";
            var intendedQuantity = text[..^1] + intendedSuffix;
            return ($"{text} uses a suffix that means fractions of a byte. Did you mean {intendedQuantity}?", ManifestRules.QuantityUnit);
        }

        if (quantity.IsPositive && quantity < Kibibyte)
        {
            var suggestion = char.IsAsciiDigit(text[^1]) ? $". Did you mean {text}Gi?" : $". {DisplayText.AsSentence(Advice)}";
            return ($"{text} is probably a typo, because it is less than 1024 bytes{suggestion}", ManifestRules.QuantityUnit);
        }

        return null;
    }

    /// <returns>The validation error, or null if the request does not exceed the limit.</returns>
    public static (string Message, Rule Rule)? FindRequestAboveLimitError(string resource, Quantity request, Quantity limit)
    {
        if (request <= limit)
        {
            return null;
        }

        var message = $"the {resource} request of {request} exceeds the limit of {limit}, so Kubernetes would reject the pod";
        return (message, ManifestRules.RequestAboveLimit);
    }
}
