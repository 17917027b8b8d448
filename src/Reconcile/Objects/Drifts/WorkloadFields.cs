using System.Text.RegularExpressions;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Comparison.Adoption;

namespace GitOpsOperator.Reconcile.Objects.Drifts;

/// <summary>Translates manual edits of a workload's containers into manifest lines. The server must be the first container.</summary>
public sealed partial record WorkloadFields
{
    /// <summary>Returns the field with a container's resources, or null if there is none.</summary>
    public required Func<string, string?> FindResourcesField { get; init; }

    /// <summary>Returns the lines for one of the server's flags. The second argument has the values of all live flags.</summary>
    public Func<string, IReadOnlyDictionary<string, string>, IEnumerable<ManifestLine>> ListFlagLines { get; init; } = (_, _) => [];

    internal DriftFact AddLinesToKeep(DriftFact fact, V1PodSpec rendered, V1PodSpec live)
    {
        foreach (var container in live.Containers)
        {
            var path = $"spec.template.spec.containers[{container.Name}]";
            if (fact.IsWithin($"{path}.resources") && FindResourcesField(container.Name) is { } field)
            {
                ManifestLine[] lines =
                [
                    RenderAmounts($"{field}.limits", container.Resources?.Limits),
                    RenderAmounts($"{field}.requests", container.Resources?.Requests),
                ];
                var isRemoval = fact.Live is null;
                return fact with { LinesToKeep = [.. lines.Where(line => isRemoval || line.Value != "{}")] };
            }

            if (fact.Path == $"{path}.args" && container.Name == rendered.Containers[0].Name)
            {
                var flags = ServerFlags.Parse(container.Args).Where(flag => HarmlessValueRegex().IsMatch(flag.Value)).ToDictionary();
                var editedFlags = flags.Except(ServerFlags.Parse(rendered.Containers[0].Args));
                return fact with { LinesToKeep = [.. editedFlags.SelectMany(flag => ListFlagLines(flag.Key, flags))] };
            }
        }

        return fact;
    }

    private static ManifestLine RenderAmounts(string field, IDictionary<string, ResourceQuantity>? amounts)
    {
        var entries = amounts?.Select(amount => $"{amount.Key}: {amount.Value}").Order(StringComparer.Ordinal).ToList() ?? [];
        return new(field, $"{{{string.Join(", ", entries)}}}");
    }

    /// <summary>Matches numbers, sizes, durations and known keywords. Any other value may be a credential.</summary>
    [GeneratedRegex(@"\A(([0-9.]+(ms|[smhdwy]|[KMGTPE]?i?B))+|[0-9.]+|true|false|debug|info|warn|error|json|periodic|revision)\z")]
    private static partial Regex HarmlessValueRegex();
}
