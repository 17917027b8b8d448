using System.Collections.Immutable;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>Reads Kubernetes quantities and the <c>resources</c> field of a container.</summary>
public static class ResourcesReader
{
    private static readonly string[] Known = ["cpu", "memory", "ephemeral-storage"];

    /// <param name="ofBytes">
    /// True if the quantity is a number of bytes. Byte quantities with a fractional suffix, such as <c>100m</c> instead of <c>100Mi</c>,
    /// are reported as typos.
    /// </param>
    internal static Quantity? ReadQuantity(Fields fields, string name, bool ofBytes, bool zeroAllowed)
    {
        if (fields.NumberOrText(name, QuantityValidator.Allowed) is not { } text)
        {
            return null;
        }

        if (QuantityValidator.Find(text, ofBytes, zeroAllowed, out var quantity) is var (message, rule))
        {
            fields.Error(name, message, rule);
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

        var requests = ReadList(resources, "requests");
        var limits = ReadList(resources, "limits");
        foreach (var (name, request) in requests)
        {
            if (limits.TryGetValue(name, out var limit) && QuantityValidator.ValidateRequest(name, request, limit) is var (message, rule))
            {
                resources.Error("requests", message, rule);
            }
        }

        return new(requests, limits);
    }

    private static ImmutableSortedDictionary<string, Quantity> ReadList(SpecSection resources, string field)
    {
        var read = ImmutableSortedDictionary.CreateBuilder<string, Quantity>(StringComparer.Ordinal);
        if (resources.GetEntries(field) is { } list)
        {
            foreach (var name in list.Mapping.Entries.Select(entry => entry.Key.Text))
            {
                if (!IsResource(name))
                {
                    list.Findings.Error(
                        list.LocationOf(name),
                        list.PathOf(name),
                        $"unknown container resource. {DisplayText.AsSentence(NearestName.Hint(name, Known))}",
                        DocumentRules.ResourceName
                    );
                }
                else if (ReadQuantity(list, name, ofBytes: name is "memory" or "ephemeral-storage", zeroAllowed: true) is { } quantity)
                {
                    read[name] = quantity;
                }
            }
        }

        return read.ToImmutable();
    }

    /// <summary>
    /// Returns true for a valid resource name, including device plugin resources (<c>vendor.example/device</c>) and huge pages
    /// (<c>hugepages-SIZE</c>).
    /// </summary>
    private static bool IsResource(string name) =>
        Known.Contains(name) || name.Contains('/', StringComparison.Ordinal) || name.StartsWith("hugepages-", StringComparison.Ordinal);
}
