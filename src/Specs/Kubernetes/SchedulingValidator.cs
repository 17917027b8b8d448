using System.Net;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>Validates selectors and scheduling constraints as the API server does.</summary>
internal static class SchedulingValidator
{
    /// <returns>The validation errors, or null if this class does not handle the type.</returns>
    public static IEnumerable<StructureError>? Find(string type, YamlMapping structure, string path) =>
        type switch
        {
            "MatchExpression" => ValidateRequirement(structure, path),
            "LabelSelector" when IsOfKubernetes(path) => ValidateSelector(structure),
            "NetworkPolicyPeer" => ValidatePeer(structure),
            "IPBlock" => ValidateExceptRanges(structure),
            "PodAffinityTerm" => ValidateLabelKeys(structure).Concat(StructureValidator.ValidateFieldsNotEmpty(type, structure)),
            "RequiredDuringSchedulingIgnoredDuringExecution" => StructureValidator.ValidateFieldsNotEmpty(type, structure),
            "PreferredDuringSchedulingIgnoredDuringExecution" or "PreferredDuringSchedulingIgnoredDuringExecution2" =>
                StructureValidator.ValidateNumbers(structure, 1, 100, "weight"),
            "Toleration" => ValidateToleration(structure),
            "TopologySpreadConstraint" => ValidateLabelKeys(structure)
                .Concat(StructureValidator.ValidateFieldsNotEmpty(type, structure))
                .Concat(StructureValidator.ValidateNumbers(structure, 1, int.MaxValue, "maxSkew", "minDomains")),
            _ => null,
        };

    /// <summary>
    /// Returns true if the API server validates the selector at this path. Selectors such as <c>serviceMonitorSelector</c> and
    /// <c>ruleSelector</c> never reach the API server, because the operator evaluates them.
    /// </summary>
    private static bool IsOfKubernetes(string path) =>
        path.Contains("ffinity", StringComparison.Ordinal)
        || path.Contains("volumeClaimTemplate", StringComparison.Ordinal)
        || path.Contains("networkPolicy", StringComparison.Ordinal)
        || path.Contains("topologySpreadConstraints", StringComparison.Ordinal);

    private static IEnumerable<StructureError> ValidateRequirement(YamlMapping condition, string path)
    {
        if (condition["operator"].TextOf() is not { } comparison)
        {
            yield break;
        }

        var isOfNodes = path.Contains("nodeAffinity", StringComparison.Ordinal);
        var values = ItemsOf(condition["values"]);
        var fault = comparison switch
        {
            _ when path.Contains("matchFields", StringComparison.Ordinal) => comparison is "In" or "NotIn"
            && values.Count == 1
            && condition["key"].TextOf() == "metadata.name"
                ? default(StructureError?)
                : StructureError.Value(
                    condition,
                    "key",
                    "matchFields supports only the key metadata.name, with the operator In or NotIn and exactly one value"
                ),
            "In" or "NotIn" when values.Count == 0 => StructureError.Value(
                condition,
                "values",
                $"operator {comparison} requires at least one value. To check only whether the label is set, use Exists or DoesNotExist"
            ),
            "Exists" or "DoesNotExist" when values.Count > 0 => StructureError.Value(
                condition,
                "values",
                $"must be empty if operator is {comparison}. To match specific values, use In or NotIn"
            ),
            "Gt" or "Lt" when !isOfNodes => StructureError.Value(
                condition,
                "operator",
                $"{comparison} is valid only for node labels. Use one of In, NotIn, Exists, DoesNotExist"
            ),
            "Gt" or "Lt" when values.Count != 1 => StructureError.Value(
                condition,
                "values",
                $"operator {comparison} requires a list with exactly one number, such as [\"4\"]"
            ),
            _ => null,
        };
        if (fault is { } found)
        {
            yield return found;
        }

        var keys = IsOfKubernetes(path) && condition["key"] is { } key ? ValidateKeys("key", [key]) : [];
        foreach (var error in keys.Concat(ValidateValues("values", isOfNodes ? values : [])))
        {
            yield return error;
        }
    }

    private static IEnumerable<StructureError> ValidateSelector(YamlMapping selector)
    {
        var compared = ItemsOf(selector["matchExpressions"]).OfType<YamlMapping>().SelectMany(condition => ItemsOf(condition["values"]));
        return ValidateLabels("matchLabels", selector["matchLabels"]).Concat(ValidateValues("matchExpressions", compared));
    }

    /// <summary>Validates a field that maps label keys to label values.</summary>
    public static IEnumerable<StructureError> ValidateLabels(string field, YamlNode? map)
    {
        var labels = map.GetSetEntries().ToList();
        return ValidateKeys(field, labels.Select(label => label.Key)).Concat(ValidateValues(field, labels.Select(label => label.Value)));
    }

    private static IEnumerable<StructureError> ValidateKeys(string field, IEnumerable<YamlNode> keys) =>
        keys.Where(key => key.TextOf() is { } text && !KubernetesText.IsLabelKey(text))
            .Select(key => new StructureError(
                field,
                key,
                $"invalid label key {DisplayText.Quoted(key.TextOf()!)}. Use a key such as disk or example.com/disk",
                DocumentRules.FieldValue
            ));

    private static IEnumerable<StructureError> ValidateValues(string field, IEnumerable<YamlNode> values) =>
        values
            .Where(value => value.TextOf() is { } text && !KubernetesText.IsLabelValue(text))
            .Select(value => new StructureError(
                field,
                value,
                $"invalid label value {DisplayText.Quoted(value.TextOf()!)}. Use at most 63 letters, digits, '-', '_' and '.', "
                    + "starting and ending with a letter or digit",
                DocumentRules.FieldValue
            ));

    private static List<YamlNode> ItemsOf(YamlNode? list) => (list as YamlSequence)?.Items ?? [];

    private static IEnumerable<StructureError> ValidatePeer(YamlMapping peer)
    {
        var fields = peer.GetSetEntries().Count();
        if (fields == 0)
        {
            return [StructureError.Value(peer, "podSelector", "the peer is empty. Specify a selector ({} matches all pods) or an ipBlock")];
        }

        return peer["ipBlock"] is YamlMapping && fields > 1
            ? [StructureError.Value(peer, "ipBlock", "cannot be combined with a selector. Move the selector to a separate list item")]
            : [];
    }

    /// <summary>Checks that each <c>except</c> range of an IP block is inside the block's CIDR range.</summary>
    private static IEnumerable<StructureError> ValidateExceptRanges(YamlMapping block)
    {
        if (block["cidr"].TextOf() is not { } cidr || !KubernetesText.TryReadRange(cidr, out var address, out var bits))
        {
            return [];
        }

        return ItemsOf(block["except"])
            .Where(item =>
                item.TextOf() is { } text
                && KubernetesText.TryReadRange(text, out var except, out var narrower)
                && (narrower <= bits || !IsWithin(except, address, bits))
            )
            .Select(item => new StructureError(
                "except",
                item,
                $"{DisplayText.Quoted(item.TextOf()!)} must be a strict subset of {cidr}",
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

    private static IEnumerable<StructureError> ValidateLabelKeys(YamlMapping term)
    {
        var fields = ((string[])["matchLabelKeys", "mismatchLabelKeys"]).Where(field => term[field].HasItems());
        if (term["labelSelector"] is not YamlMapping)
        {
            return fields.Select(field => StructureError.Value(term, field, "requires labelSelector, which is not set"));
        }

        var matched = ItemsOf(term["matchLabelKeys"]).Select(key => key.TextOf());
        var contradictions = ItemsOf(term["mismatchLabelKeys"])
            .Where(key => key.TextOf() is { } text && matched.Contains(text))
            .Select(key => new StructureError(
                "mismatchLabelKeys",
                key,
                $"{DisplayText.Quoted(key.TextOf()!)} is also in matchLabelKeys. Remove the key from one of the two lists",
                DocumentRules.FieldValue
            ));
        return fields.SelectMany(field => ValidateKeys(field, ItemsOf(term[field]))).Concat(contradictions);
    }

    private static IEnumerable<StructureError> ValidateToleration(YamlMapping toleration)
    {
        var comparison = toleration["operator"].TextOf();
        var value = toleration["value"].TextOf() ?? "";
        if (toleration["key"].TextOf() is null or "" && comparison != "Exists")
        {
            yield return StructureError.Value(
                toleration,
                "operator",
                "must be Exists if the toleration has no key. Set key, or set operator: Exists to tolerate every taint"
            );
        }

        if (comparison == "Exists" && value.Length > 0)
        {
            yield return StructureError.Value(
                toleration,
                "value",
                "must be empty if operator is Exists. To match a value, set operator: Equal"
            );
        }

        if (!KubernetesText.IsLabelValue(value))
        {
            yield return StructureError.Value(toleration, "value", $"invalid taint value {DisplayText.Quoted(value)}");
        }

        if (toleration["tolerationSeconds"].TextOf() is not null && toleration["effect"].TextOf() != "NoExecute")
        {
            yield return StructureError.Value(toleration, "tolerationSeconds", "can be set only if effect is NoExecute");
        }
    }
}
