using System.Net;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>Validates selectors and scheduling constraints as the API server does.</summary>
internal static class SchedulingValidator
{
    /// <returns>The validation errors, or null if this class does not handle the type.</returns>
    public static IEnumerable<StructureError>? ValidateIfSchedulingType(string type, YamlMapping structure, string path) =>
        type switch
        {
            "MatchExpression" => ValidateRequirement(structure, path),
            "LabelSelector" when IsKubernetesSelector(path) => ValidateSelector(structure),
            "NetworkPolicyPeer" => ValidatePeer(structure),
            "IPBlock" => ValidateExceptRanges(structure),
            "PodAffinityTerm" => ValidateMatchLabelKeys(structure).Concat(StructureValidator.ValidateFieldsNotEmpty(type, structure)),
            "RequiredDuringSchedulingIgnoredDuringExecution" => StructureValidator.ValidateFieldsNotEmpty(type, structure),
            "PreferredDuringSchedulingIgnoredDuringExecution" or "PreferredDuringSchedulingIgnoredDuringExecution2" =>
                StructureValidator.ValidateNumbers(structure, min: 1, max: 100, "weight"),
            "Toleration" => ValidateToleration(structure),
            "TopologySpreadConstraint" => ValidateMatchLabelKeys(structure)
                .Concat(StructureValidator.ValidateFieldsNotEmpty(type, structure))
                .Concat(StructureValidator.ValidateNumbers(structure, min: 1, max: int.MaxValue, "maxSkew", "minDomains")),
            _ => null,
        };

    /// <summary>
    /// Returns true if the API server validates the selector at this path. Selectors such as <c>serviceMonitorSelector</c> and
    /// <c>ruleSelector</c> never reach the API server, because the operator evaluates them.
    /// </summary>
    private static bool IsKubernetesSelector(string path) =>
        IsInAffinity(path)
        || path.Contains("volumeClaimTemplate", StringComparison.Ordinal)
        || path.Contains("networkPolicy", StringComparison.Ordinal)
        || path.Contains("topologySpreadConstraints", StringComparison.Ordinal);

    private static bool IsInAffinity(string path)
    {
        const string AffinityWithoutInitial = "ffinity";
        return path.Contains(AffinityWithoutInitial, StringComparison.Ordinal);
    }

    private static List<StructureError> ValidateRequirement(YamlMapping requirement, string path)
    {
        if (requirement["operator"].GetText() is not { } operatorName)
        {
            return [];
        }

        var isNodeAffinity = path.Contains("nodeAffinity", StringComparison.Ordinal);
        var isFieldSelector = path.Contains("matchFields", StringComparison.Ordinal);
        var values = GetItems(requirement["values"]);
        var operatorError = isFieldSelector
            ? FindFieldSelectorError(requirement, operatorName, values.Count)
            : FindOperatorError(requirement, operatorName, values.Count, isNodeAffinity);

        List<StructureError> errors = operatorError is { } error ? [error] : [];
        if (IsKubernetesSelector(path) && requirement["key"] is { } key)
        {
            errors.AddRange(ValidateLabelKeys("key", [key]));
        }

        if (isNodeAffinity)
        {
            errors.AddRange(ValidateLabelValues("values", values));
        }

        return errors;
    }

    private static StructureError? FindFieldSelectorError(YamlMapping requirement, string operatorName, int valueCount)
    {
        const string Message = "matchFields supports only the key metadata.name, with the operator In or NotIn and exactly one value";
        var isSupported = operatorName is "In" or "NotIn" && valueCount == 1 && requirement["key"].GetText() == "metadata.name";
        return isSupported ? null : StructureError.ForValue(requirement, "key", Message);
    }

    private static StructureError? FindOperatorError(YamlMapping requirement, string operatorName, int valueCount, bool isNodeAffinity) =>
        operatorName switch
        {
            "In" or "NotIn" when valueCount == 0 => StructureError.ForValue(
                requirement,
                "values",
                $"operator {operatorName} requires at least one value. To check only whether the label is set, use Exists or DoesNotExist"
            ),
            "Exists" or "DoesNotExist" when valueCount > 0 => StructureError.ForValue(
                requirement,
                "values",
                $"must be empty if operator is {operatorName}. To match specific values, use In or NotIn"
            ),
            "Gt" or "Lt" when !isNodeAffinity => StructureError.ForValue(
                requirement,
                "operator",
                $"{operatorName} is valid only for node labels. Use one of In, NotIn, Exists, DoesNotExist"
            ),
            "Gt" or "Lt" when valueCount != 1 => StructureError.ForValue(
                requirement,
                "values",
                $"operator {operatorName} requires a list with exactly one number, such as [\"4\"]"
            ),
            _ => null,
        };

    private static IEnumerable<StructureError> ValidateSelector(YamlMapping selector)
    {
        var values = GetItems(selector["matchExpressions"])
            .OfType<YamlMapping>()
            .SelectMany(requirement => GetItems(requirement["values"]));
        return ValidateLabels("matchLabels", selector["matchLabels"]).Concat(ValidateLabelValues("matchExpressions", values));
    }

    public static IEnumerable<StructureError> ValidateLabels(string field, YamlNode? map)
    {
        var labels = map.GetNonNullEntries().ToList();
        return ValidateLabelKeys(field, labels.Select(label => label.Key))
            .Concat(ValidateLabelValues(field, labels.Select(label => label.Value)));
    }

    private static IEnumerable<StructureError> ValidateLabelKeys(string field, IEnumerable<YamlNode> keys)
    {
        foreach (var keyNode in keys)
        {
            if (keyNode.GetText() is { } labelKey && !KubernetesText.IsLabelKey(labelKey))
            {
                var message = $"invalid label key {DisplayText.Quote(labelKey)}. Use a key such as disk or example.com/disk";
                yield return new(field, keyNode, message, ManifestRules.FieldValue);
            }
        }
    }

    private static IEnumerable<StructureError> ValidateLabelValues(string field, IEnumerable<YamlNode> values)
    {
        foreach (var valueNode in values)
        {
            if (valueNode.GetText() is { } labelValue && !KubernetesText.IsLabelValue(labelValue))
            {
                var message =
                    $"invalid label value {DisplayText.Quote(labelValue)}. Use at most 63 letters, digits, '-', '_' and '.', "
                    + "starting and ending with a letter or digit";
                yield return new(field, valueNode, message, ManifestRules.FieldValue);
            }
        }
    }

    private static List<YamlNode> GetItems(YamlNode? list) => (list as YamlSequence)?.Items ?? [];

    private static IEnumerable<StructureError> ValidatePeer(YamlMapping peer)
    {
        var fieldCount = peer.GetNonNullEntries().Count();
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

    private static IEnumerable<StructureError> ValidateExceptRanges(YamlMapping ipBlock)
    {
        var cidr = ipBlock["cidr"].GetText() ?? "";
        if (!KubernetesText.TryParseCidr(cidr, out var network, out var prefixLength))
        {
            yield break;
        }

        foreach (var exceptNode in GetItems(ipBlock["except"]))
        {
            var exceptCidr = exceptNode.GetText() ?? "";
            if (!KubernetesText.TryParseCidr(exceptCidr, out var exceptNetwork, out var exceptPrefixLength))
            {
                continue;
            }

            var isStrictSubset = exceptPrefixLength > prefixLength && IsInNetwork(exceptNetwork, network, prefixLength);
            if (!isStrictSubset)
            {
                var message = $"{DisplayText.Quote(exceptCidr)} must be a strict subset of {cidr}";
                yield return new("except", exceptNode, message, ManifestRules.FieldValue);
            }
        }
    }

    private static bool IsInNetwork(IPAddress address, IPAddress network, int prefixLength)
    {
        var addressBytes = address.GetAddressBytes();
        var networkBytes = network.GetAddressBytes();
        if (addressBytes.Length != networkBytes.Length)
        {
            return false;
        }

        return Enumerable.Range(0, prefixLength).All(bitIndex => IsBitSet(addressBytes, bitIndex) == IsBitSet(networkBytes, bitIndex));
    }

    private static bool IsBitSet(byte[] bytes, int bitIndex) => (bytes[bitIndex / 8] & (0x80 >> (bitIndex % 8))) != 0;

    private static IEnumerable<StructureError> ValidateMatchLabelKeys(YamlMapping term)
    {
        string[] keyListFields = ["matchLabelKeys", "mismatchLabelKeys"];
        var usedFields = keyListFields.Where(field => term[field].HasItems());
        if (term["labelSelector"] is not YamlMapping)
        {
            return usedFields.Select(field => StructureError.ForValue(term, field, "requires labelSelector, which is not set"));
        }

        var syntaxErrors = usedFields.SelectMany(field => ValidateLabelKeys(field, GetItems(term[field])));
        return syntaxErrors.Concat(FindContradictoryLabelKeys(term));
    }

    private static IEnumerable<StructureError> FindContradictoryLabelKeys(YamlMapping term)
    {
        var matchKeys = GetItems(term["matchLabelKeys"]).Select(key => key.GetText());
        foreach (var keyNode in GetItems(term["mismatchLabelKeys"]))
        {
            if (keyNode.GetText() is { } mismatchKey && matchKeys.Contains(mismatchKey))
            {
                var message = $"{DisplayText.Quote(mismatchKey)} is also in matchLabelKeys. Remove the key from one of the two lists";
                yield return new("mismatchLabelKeys", keyNode, message, ManifestRules.FieldValue);
            }
        }
    }

    private static IEnumerable<StructureError> ValidateToleration(YamlMapping toleration)
    {
        var operatorName = toleration["operator"].GetText();
        var taintValue = toleration["value"].GetText() ?? "";
        var hasKey = !string.IsNullOrEmpty(toleration["key"].GetText());
        if (!hasKey && operatorName != "Exists")
        {
            yield return StructureError.ForValue(
                toleration,
                "operator",
                "must be Exists if the toleration has no key. Set key, or set operator: Exists to tolerate every taint"
            );
        }

        if (operatorName == "Exists" && taintValue.Length > 0)
        {
            yield return StructureError.ForValue(
                toleration,
                "value",
                "must be empty if operator is Exists. To match a value, set operator: Equal"
            );
        }

        if (!KubernetesText.IsLabelValue(taintValue))
        {
            yield return StructureError.ForValue(toleration, "value", $"invalid taint value {DisplayText.Quote(taintValue)}");
        }

        if (toleration["tolerationSeconds"].GetText() is not null && toleration["effect"].GetText() != "NoExecute")
        {
            yield return StructureError.ForValue(toleration, "tolerationSeconds", "can be set only if effect is NoExecute");
        }
    }
}
