using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Values;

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
            if (
                limits.TryGetValue(name, out var limit)
                && QuantityValidator.FindRequestAboveLimitError(name, request, limit) is var (message, rule)
            )
            {
                resources.AddError("requests", message, rule);
            }
        }

        return new(requests, limits);
    }

    private static ImmutableSortedDictionary<string, Quantity> ReadQuantities(SpecSection resources, string field)
    {
        var quantitiesByResource = ImmutableSortedDictionary.CreateBuilder<string, Quantity>(StringComparer.Ordinal);
        if (resources.GetEntries(field) is not { } resourceMap)
        {
            return quantitiesByResource.ToImmutable();
        }

        foreach (var resourceName in resourceMap.Mapping.Entries.Select(entry => entry.Key.Text))
        {
            if (!IsValidResourceName(resourceName))
            {
                var hint = NearestName.FormatHint(resourceName, StandardResources);
                var message = $"unknown container resource. {DisplayText.AsSentence(hint)}";
                resourceMap.Findings.AddError(
                    resourceMap.GetLocation(resourceName),
                    resourceMap.GetPath(resourceName),
                    message,
                    ManifestRules.ResourceName
                );
                continue;
            }

            var isBytes = resourceName is "memory" or "ephemeral-storage";
            if (ReadQuantity(resourceMap, resourceName, isBytes, zeroAllowed: true) is { } quantity)
            {
                quantitiesByResource[resourceName] = quantity;
            }
        }

        return quantitiesByResource.ToImmutable();
    }

    private static bool IsValidResourceName(string name) =>
        StandardResources.Contains(name)
        || name.Contains('/', StringComparison.Ordinal)
        || name.StartsWith("hugepages-", StringComparison.Ordinal);
}
