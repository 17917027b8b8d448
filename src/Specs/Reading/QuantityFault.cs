using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Specs.Reading;

/// <summary>Validates quantities in any field.</summary>
internal static class QuantityFault
{
    public const string Allowed = "give a quantity such as 500m, 2, 512Mi or 1.5Gi";

    private static readonly Quantity Kibibyte = Quantity.TryParse("1Ki", out var quantity) ? quantity : default;

    /// <param name="ofBytes">True if the quantity is a number of bytes. A fraction of a byte is then reported as a typo.</param>
    /// <returns>The validation error, or null if the quantity is valid.</returns>
    public static (string Message, Rule Rule)? Find(string text, bool ofBytes, bool zeroAllowed, out Quantity quantity)
    {
        if (!Quantity.TryParse(text, out quantity))
        {
            return ($"{Shown.Quoted(text)} is no quantity; {Allowed}", DocumentRules.QuantityFormat);
        }

        if (quantity < default(Quantity) || (!zeroAllowed && !quantity.IsPositive))
        {
            return ($"{text} is too little; {(zeroAllowed ? "give zero or more" : "give more than zero")}", DocumentRules.QuantityRange);
        }

        if (quantity.Units > long.MaxValue)
        {
            return ($"{text} is more than Kubernetes can count; {Allowed}", DocumentRules.QuantityRange);
        }

        if (ofBytes && text[^1] is 'm' or 'u' or 'n')
        {
            return (
                $"{text} is a fraction of a byte; did you mean {text[..^1]}{(text[^1] == 'm' ? "Mi" : "Ki")}?",
                DocumentRules.QuantityUnit
            );
        }

        if (ofBytes && quantity.IsPositive && quantity < Kibibyte)
        {
            var meant = char.IsAsciiDigit(text[^1]) ? $"; did you mean {text}Gi?" : $"; {Allowed}";
            return ($"{text} is less than 1024 bytes{meant}", DocumentRules.QuantityUnit);
        }

        return null;
    }

    /// <param name="resource">The name of the resource, such as <c>memory</c>.</param>
    /// <returns>The validation error, or null if the request does not exceed the limit.</returns>
    public static (string Message, Rule Rule)? OfRequest(string resource, Quantity request, Quantity limit) =>
        request > limit
            ? ($"{resource} asks for {request}, above its limit of {limit}; Kubernetes takes no such pod", DocumentRules.RequestAboveLimit)
            : null;
}
