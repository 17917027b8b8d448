using System.Net;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>Validates selectors and scheduling constraints as the API server does.</summary>
internal static class SchedulingValidator
{
    /// <returns>The validation errors, or null if this class does not handle the type.</returns>
    public static IEnumerable<StructureError>? Validate(string type, YamlMapping structure, string path) =>
        type switch
        {
            "MatchExpression" => ValidateRequirement(structure, path),
            "LabelSelector" when IsKubernetesSelector(path) => ValidateSelector(structure),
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
    private static bool IsKubernetesSelector(string path) =>
        path.Contains("ffinity", StringComparison.Ordinal)
        || path.Contains("volumeClaimTemplate", StringComparison.Ordinal)
        || path.Contains("networkPolicy", StringComparison.Ordinal)
        || path.Contains("topologySpreadConstraints", StringComparison.Ordinal);

    private static IEnumerable<StructureError> ValidateRequirement(YamlMapping condition, string path)
    {
        if (condition["operator"].GetText() is not { } comparison)
        {
            yield break;
        }

        var isNodeAffinity = path.Contains("nodeAffinity", StringComparison.Ordinal);
        var values = GetItems(condition["values"]);
        var isFieldSelector = path.Contains("matchFields", StringComparison.Ordinal);
        var operatorError = isFieldSelector
            ? FindFieldSelectorError(condition, comparison, values.Count)
            : FindOperatorError(condition, comparison, values.Count, isNodeAffinity);
        if (operatorError is { } failure)
        {
            yield return failure;
        }

        var keyErrors = IsKubernetesSelector(path) && condition["key"] is { } key ? ValidateKeys("key", [key]) : [];
        var valueErrors = isNodeAffinity ? ValidateValues("values", values) : [];
        foreach (var error in keyErrors.Concat(valueErrors))
        {
            yield return error;
        }
    }

    private static StructureError? FindFieldSelectorError(YamlMapping condition, string comparison, int valueCount)
    {
        const string Message = "matchFields supports only the key metadata.name, with the operator In or NotIn and exactly one value";
        var isSupported = comparison is "In" or "NotIn" && valueCount == 1 && condition["key"].GetText() == "metadata.name";
        return isSupported ? null : StructureError.ForValue(condition, "key", Message);
    }

    private static StructureError? FindOperatorError(YamlMapping condition, string comparison, int valueCount, bool isNodeAffinity) =>
        comparison switch
        {
            "In" or "NotIn" when valueCount == 0 => StructureError.ForValue(
                condition,
                "values",
                $"operator {comparison} requires at least one value. To check only whether the label is set, use Exists or DoesNotExist"
            ),
            "Exists" or "DoesNotExist" when valueCount > 0 => StructureError.ForValue(
                condition,
                "values",
                $"must be empty if operator is {comparison}. To match specific values, use In or NotIn"
            ),
            "Gt" or "Lt" when !isNodeAffinity => StructureError.ForValue(
                condition,
                "operator",
                $"{comparison} is valid only for node labels. Use one of In, NotIn, Exists, DoesNotExist"
            ),
            "Gt" or "Lt" when valueCount != 1 => StructureError.ForValue(
                condition,
                "values",
                $"operator {comparison} requires a list with exactly one number, such as [\"4\"]"
            ),
            _ => null,
        };

    private static IEnumerable<StructureError> ValidateSelector(YamlMapping selector)
    {
        var values = GetItems(selector["matchExpressions"]).OfType<YamlMapping>().SelectMany(condition => GetItems(condition["values"]));
        return ValidateLabels("matchLabels", selector["matchLabels"]).Concat(ValidateValues("matchExpressions", values));
    }

    public static IEnumerable<StructureError> ValidateLabels(string field, YamlNode? map)
    {
        var labels = map.GetSetEntries().ToList();
        return ValidateKeys(field, labels.Select(label => label.Key)).Concat(ValidateValues(field, labels.Select(label => label.Value)));
    }

    private static IEnumerable<StructureError> ValidateKeys(string field, IEnumerable<YamlNode> keys) =>
        keys.Where(key => key.GetText() is { } text && !KubernetesText.IsLabelKey(text))
            .Select(key => new StructureError(
                field,
                key,
                $"invalid label key {DisplayText.Quote(key.GetText()!)}. Use a key such as disk or example.com/disk",
                ManifestRules.FieldValue
            ));

    private static IEnumerable<StructureError> ValidateValues(string field, IEnumerable<YamlNode> values) =>
        values
            .Where(value => value.GetText() is { } text && !KubernetesText.IsLabelValue(text))
            .Select(value => new StructureError(
                field,
                value,
                $"invalid label value {DisplayText.Quote(value.GetText()!)}. Use at most 63 letters, digits, '-', '_' and '.', "
                    + "starting and ending with a letter or digit",
                ManifestRules.FieldValue
            ));

    private static List<YamlNode> GetItems(YamlNode? list) => (list as YamlSequence)?.Items ?? [];

    private static IEnumerable<StructureError> ValidatePeer(YamlMapping peer)
    {
        var fieldCount = peer.GetSetEntries().Count();
        if (fieldCount == 0)
        {
            return
            [
                StructureError.ForValue(peer, "podSelector", "the peer is empty. Specify a selector ({} matches all pods) or an ipBlock"),
            ];
        }

        return peer["ipBlock"] is YamlMapping && fieldCount > 1
            ? [StructureError.ForValue(peer, "ipBlock", "cannot be combined with a selector. Move the selector to a separate list item")]
            : [];
    }

    private static IEnumerable<StructureError> ValidateExceptRanges(YamlMapping block)
    {
        if (block["cidr"].GetText() is not { } cidr || !KubernetesText.TryParseCidr(cidr, out var address, out var bits))
        {
            return [];
        }

        bool IsStrictSubset(IPAddress subnet, int subnetBits) => subnetBits > bits && IsWithin(subnet, address, bits);
        return GetItems(block["except"])
            .Where(item =>
                item.GetText() is { } text
                && KubernetesText.TryParseCidr(text, out var except, out var exceptBits)
                && !IsStrictSubset(except, exceptBits)
            )
            .Select(item => new StructureError(
                "except",
                item,
                $"{DisplayText.Quote(item.GetText()!)} must be a strict subset of {cidr}",
                ManifestRules.FieldValue
            ));
    }

    private static bool IsWithin(IPAddress address, IPAddress network, int bits)
    {
        var addressBytes = address.GetAddressBytes();
        var networkBytes = network.GetAddressBytes();
        bool IsSameBit(int bit) => ((addressBytes[bit / 8] ^ networkBytes[bit / 8]) & (0x80 >> (bit % 8))) == 0;
        return addressBytes.Length == networkBytes.Length && Enumerable.Range(0, bits).All(IsSameBit);
    }

    private static IEnumerable<StructureError> ValidateLabelKeys(YamlMapping term)
    {
        var fields = ((string[])["matchLabelKeys", "mismatchLabelKeys"]).Where(field => term[field].HasItems());
        if (term["labelSelector"] is not YamlMapping)
        {
            return fields.Select(field => StructureError.ForValue(term, field, "requires labelSelector, which is not set"));
        }

        var matchKeys = GetItems(term["matchLabelKeys"]).Select(key => key.GetText());
        var contradictions = GetItems(term["mismatchLabelKeys"])
            .Where(key => key.GetText() is { } text && matchKeys.Contains(text))
            .Select(key => new StructureError(
                "mismatchLabelKeys",
                key,
                $"{DisplayText.Quote(key.GetText()!)} is also in matchLabelKeys. Remove the key from one of the two lists",
                ManifestRules.FieldValue
            ));
        return fields.SelectMany(field => ValidateKeys(field, GetItems(term[field]))).Concat(contradictions);
    }

    private static IEnumerable<StructureError> ValidateToleration(YamlMapping toleration)
    {
        var comparison = toleration["operator"].GetText();
        var value = toleration["value"].GetText() ?? "";
        if (toleration["key"].GetText() is null or "" && comparison != "Exists")
        {
            yield return StructureError.ForValue(
                toleration,
                "operator",
                "must be Exists if the toleration has no key. Set key, or set operator: Exists to tolerate every taint"
            );
        }

        if (comparison == "Exists" && value.Length > 0)
        {
            yield return StructureError.ForValue(
                toleration,
                "value",
                "must be empty if operator is Exists. To match a value, set operator: Equal"
            );
        }

        if (!KubernetesText.IsLabelValue(value))
        {
            yield return StructureError.ForValue(toleration, "value", $"invalid taint value {DisplayText.Quote(value)}");
        }

        if (toleration["tolerationSeconds"].GetText() is not null && toleration["effect"].GetText() != "NoExecute")
        {
            yield return StructureError.ForValue(toleration, "tolerationSeconds", "can be set only if effect is NoExecute");
        }
    }
}
