using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Specs.Kubernetes;

public static class ResourcesReader
{
    private static readonly string[] StandardResources = ["cpu", "memory", "ephemeral-storage"];

    /// <param name="isBytes">
    /// True if the quantity is a number of bytes. Byte quantities with a fractional suffix, such as <c>100m</c> instead of <c>100Mi</c>,
    /// are reported as typos.
    /// </param>
    internal static Quantity? ReadQuantity(Fields fields, string name, bool isBytes, bool zeroAllowed)
    {
        if (fields.ReadNumberOrText(name, QuantityValidator.Advice) is not { } text)
        {
            return null;
        }

        if (QuantityValidator.FindError(text, isBytes, zeroAllowed, out var quantity) is var (message, rule))
        {
            fields.AddError(name, message, rule);
            return null;
        }

        return quantity;
    }

    public static ResourceRequirements Read(SpecSection spec)
    {
        if (spec.GetSection("resources") is not { } resources)
        {
            return ResourceRequirements.None;
        }

        var requests = ReadQuantities(resources, "requests");
        var limits = ReadQuantities(resources, "limits");
        foreach (var (name, request) in requests)
        {
            if (limits.TryGetValue(name, out var limit) && QuantityValidator.ValidateRequest(name, request, limit) is var (message, rule))
            {
                resources.AddError("requests", message, rule);
            }
        }

        return new(requests, limits);
    }

    private static ImmutableSortedDictionary<string, Quantity> ReadQuantities(SpecSection resources, string field)
    {
        var quantities = ImmutableSortedDictionary.CreateBuilder<string, Quantity>(StringComparer.Ordinal);
        if (resources.GetEntries(field) is { } list)
        {
            foreach (var name in list.Mapping.Entries.Select(entry => entry.Key.Text))
            {
                if (!IsResource(name))
                {
                    var message = $"unknown container resource. {DisplayText.AsSentence(NearestName.FormatHint(name, StandardResources))}";
                    list.Findings.AddError(list.GetLocation(name), list.GetPath(name), message, ManifestRules.ResourceName);
                }
                else if (ReadQuantity(list, name, isBytes: name is "memory" or "ephemeral-storage", zeroAllowed: true) is { } quantity)
                {
                    quantities[name] = quantity;
                }
            }
        }

        return quantities.ToImmutable();
    }

    private static bool IsResource(string name) =>
        StandardResources.Contains(name)
        || name.Contains('/', StringComparison.Ordinal)
        || name.StartsWith("hugepages-", StringComparison.Ordinal);
}
