using System.Net;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>Validates selectors and scheduling constraints as the API server does.</summary>
internal static class SchedulingFaults
{
    /// <returns>The validation errors, or null if this class does not handle the type.</returns>
    public static IEnumerable<StructureFault>? Find(string type, YamlMapping structure, string path) =>
        type switch
        {
            "MatchExpression" => OfCondition(structure, path),
            "LabelSelector" when IsOfKubernetes(path) => OfLabels(structure),
            "NetworkPolicyPeer" => OfPeer(structure),
            "IPBlock" => OfExceptions(structure),
            "PodAffinityTerm" => OfLabelKeys(structure).Concat(StructureFaults.OfEmptyFields(type, structure)),
            "RequiredDuringSchedulingIgnoredDuringExecution" => StructureFaults.OfEmptyFields(type, structure),
            "PreferredDuringSchedulingIgnoredDuringExecution" or "PreferredDuringSchedulingIgnoredDuringExecution2" =>
                StructureFaults.OfNumbers(structure, 1, 100, "weight"),
            "Toleration" => OfToleration(structure),
            "TopologySpreadConstraint" => OfLabelKeys(structure)
                .Concat(StructureFaults.OfEmptyFields(type, structure))
                .Concat(StructureFaults.OfNumbers(structure, 1, int.MaxValue, "maxSkew", "minDomains")),
            _ => null,
        };

    /// <summary>
    /// Returns true if the API server validates the selector at this path. The selectors for monitors and rules never reach the API server,
    /// because the operator evaluates them.
    /// </summary>
    private static bool IsOfKubernetes(string path) =>
        path.Contains("ffinity", StringComparison.Ordinal)
        || path.Contains("ephemeral.volumeClaimTemplate", StringComparison.Ordinal)
        || path.Contains("networkPolicy", StringComparison.Ordinal)
        || path.Contains("topologySpreadConstraints", StringComparison.Ordinal);

    private static IEnumerable<StructureFault> OfCondition(YamlMapping condition, string path)
    {
        if (condition["operator"].TextOf() is not { } comparison)
        {
            yield break;
        }

        var isOfNodes = path.Contains("nodeAffinity", StringComparison.Ordinal);
        var values = (condition["values"] as YamlSequence)?.Items ?? [];
        var fault = comparison switch
        {
            _ when path.Contains("matchFields", StringComparison.Ordinal) => comparison is "In" or "NotIn"
            && values.Count == 1
            && condition["key"].TextOf() == "metadata.name"
                ? default(StructureFault?)
                : StructureFault.Value(condition, "key", "the one field is metadata.name; compare it by In or NotIn with one name"),
            "In" or "NotIn" when values.Count == 0 => StructureFault.Value(
                condition,
                "values",
                $"missing; {comparison} compares with a list of values, and for any value it is Exists or DoesNotExist"
            ),
            "Exists" or "DoesNotExist" when values.Count > 0 => StructureFault.Value(
                condition,
                "values",
                $"{comparison} takes none; give In or NotIn to compare with them"
            ),
            "Gt" or "Lt" when !isOfNodes => StructureFault.Value(
                condition,
                "operator",
                $"{comparison} is for labels of nodes alone; give one of In, NotIn, Exists, DoesNotExist"
            ),
            "Gt" or "Lt" when values.Count != 1 => StructureFault.Value(
                condition,
                "values",
                $"{comparison} compares with one number; give a list of one, such as [\"4\"]"
            ),
            _ => null,
        };
        if (fault is { } found)
        {
            yield return found;
        }

        foreach (var value in isOfNodes ? values.Where(IsNoLabel) : [])
        {
            yield return NoLabel("values", value);
        }
    }

    private static IEnumerable<StructureFault> OfLabels(YamlMapping selector)
    {
        var equal = ((selector["matchLabels"] as YamlMapping)?.Entries ?? []).Select(pair => pair.Value);
        var compared = ((selector["matchExpressions"] as YamlSequence)?.Items ?? [])
            .OfType<YamlMapping>()
            .SelectMany(condition => (condition["values"] as YamlSequence)?.Items ?? []);
        return equal
            .Where(IsNoLabel)
            .Select(value => NoLabel("matchLabels", value))
            .Concat(compared.Where(IsNoLabel).Select(value => NoLabel("matchExpressions", value)));
    }

    private static bool IsNoLabel(YamlNode value) => value.TextOf() is { } text && !KubernetesText.IsLabelValue(text);

    private static StructureFault NoLabel(string field, YamlNode value) =>
        new(
            field,
            value,
            $"{Shown.Quoted(value.TextOf()!)} is no value of a label; give at most 63 letters, digits, '-', '_' and '.', a letter or digit "
                + "at both ends",
            DocumentRules.FieldValue
        );

    private static IEnumerable<StructureFault> OfPeer(YamlMapping peer)
    {
        var fields = peer.GetSetEntries().Count();
        if (fields == 0)
        {
            return [StructureFault.Value(peer, "podSelector", "nobody is named; give a selector, {} for all, or an ipBlock")];
        }

        return peer["ipBlock"] is YamlMapping && fields > 1
            ? [StructureFault.Value(peer, "ipBlock", "stands alone; give pods as an entry of their own")]
            : [];
    }

    /// <summary>Checks that each <c>except</c> range of an IP block is inside the block's CIDR range.</summary>
    private static IEnumerable<StructureFault> OfExceptions(YamlMapping block)
    {
        if (block["cidr"].TextOf() is not { } cidr || !KubernetesText.TryReadRange(cidr, out var address, out var bits))
        {
            return [];
        }

        return ((block["except"] as YamlSequence)?.Items ?? [])
            .Where(item =>
                item.TextOf() is { } text
                && KubernetesText.TryReadRange(text, out var except, out var narrower)
                && (narrower <= bits || !IsWithin(except, address, bits))
            )
            .Select(item => new StructureFault(
                "except",
                item,
                $"{Shown.Quoted(item.TextOf()!)} is no part of {cidr}",
                DocumentRules.FieldValue
            ));
    }

    private static bool IsWithin(IPAddress address, IPAddress of, int bits)
    {
        var left = address.GetAddressBytes();
        var right = of.GetAddressBytes();
        return left.Length == right.Length
            && Enumerable.Range(0, bits).All(bit => ((left[bit / 8] ^ right[bit / 8]) & (0x80 >> (bit % 8))) == 0);
    }

    private static IEnumerable<StructureFault> OfLabelKeys(YamlMapping term) =>
        term["labelSelector"] is YamlMapping
            ? []
            : ((string[])["matchLabelKeys", "mismatchLabelKeys"])
                .Where(field => term[field].HasItems())
                .Select(field => StructureFault.Value(term, field, "narrows down labelSelector, which is missing"));

    private static IEnumerable<StructureFault> OfToleration(YamlMapping toleration)
    {
        var comparison = toleration["operator"].TextOf();
        var value = toleration["value"].TextOf() ?? "";
        if (toleration["key"].TextOf() is null or "" && comparison != "Exists")
        {
            yield return StructureFault.Value(
                toleration,
                "operator",
                "must be Exists if the toleration has no key. Set key, or set operator: Exists to tolerate every taint"
            );
        }

        if (comparison == "Exists" && value.Length > 0)
        {
            yield return StructureFault.Value(toleration, "value", "Exists takes none; give Equal to compare with it");
        }

        if (!KubernetesText.IsLabelValue(value))
        {
            yield return StructureFault.Value(toleration, "value", $"{Shown.Quoted(value)} is no value that a taint can have");
        }

        if (toleration["tolerationSeconds"].TextOf() is not null && toleration["effect"].TextOf() != "NoExecute")
        {
            yield return StructureFault.Value(toleration, "tolerationSeconds", "is for the effect NoExecute");
        }
    }
}
