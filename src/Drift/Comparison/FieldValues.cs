using System.Collections.Frozen;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// Compares field values by meaning rather than by text. The comparison understands quantities, durations, ports, numbers and defaults. A
/// field's type is inferred from its name, based on the Kubernetes OpenAPI schemas.
/// </summary>
public static class FieldValues
{
    /// <summary>The maps from text to text. The API server stores their entries unchanged, even if a value is empty.</summary>
    private static readonly FrozenSet<string> TextMaps = FrozenSet.Create(
        "labels",
        "annotations",
        "nodeSelector",
        "selector",
        "matchLabels",
        "data",
        "volumeAttributes"
    );

    private static readonly FrozenSet<string> QuantityMaps = FrozenSet.Create("requests", "limits", "capacity", "hard", "overhead");
    private static readonly FrozenSet<string> QuantityFields = FrozenSet.Create("sizeLimit", "divisor");

    private static readonly FrozenSet<string> DurationFields = FrozenSet.Create(
        "interval",
        "timeout",
        "duration",
        "for",
        "keepFiringFor",
        "scrapeInterval",
        "scrapeTimeout",
        "evaluationInterval",
        "retention",
        "scrape_interval",
        "scrape_timeout",
        "evaluation_interval",
        "keep_firing_for"
    );

    private static readonly FrozenSet<string> IntOrStringFields = FrozenSet.Create("port", "targetPort", "minAvailable", "maxUnavailable");

    /// <summary>
    /// The defaults that the API server adds, taken from the Kubernetes SetDefaults functions. A missing field equals its default.
    /// </summary>
    private static readonly FrozenDictionary<string, string> DefaultsByField = new Dictionary<string, string>
    {
        ["protocol"] = "TCP",
        ["scheme"] = "HTTP",
        ["restartPolicy"] = "Always",
        ["dnsPolicy"] = "ClusterFirst",
        ["schedulerName"] = "default-scheduler",
        ["terminationGracePeriodSeconds"] = "30",
        ["terminationMessagePath"] = "/dev/termination-log",
        ["terminationMessagePolicy"] = "File",
        ["successThreshold"] = "1",
        ["failureThreshold"] = "3",
        ["periodSeconds"] = "10",
        ["timeoutSeconds"] = "1",
        ["initialDelaySeconds"] = "0",
        ["sessionAffinity"] = "None",
        ["volumeMode"] = "Filesystem",
        ["revisionHistoryLimit"] = "10",
        ["replicas"] = "1",
        ["podManagementPolicy"] = "OrderedReady",
        ["defaultMode"] = "420",
        ["automountServiceAccountToken"] = "true",
        ["enableServiceLinks"] = "true",
        ["allowPrivilegeEscalation"] = "true",
        ["allocateLoadBalancerNodePorts"] = "true",
        ["hostUsers"] = "true",
        ["minReadySeconds"] = "0",
        ["hostPort"] = "0",
        ["nodePort"] = "0",
        ["apiVersion"] = "v1",
        ["divisor"] = "0",
        ["expirationSeconds"] = "3600",
        ["whenDeleted"] = "Retain",
        ["whenScaled"] = "Retain",
        ["internalTrafficPolicy"] = "Cluster",
        ["externalTrafficPolicy"] = "Cluster",
    }.ToFrozenDictionary();

    /// <summary>The probe settings for which the API server replaces 0 with the default.</summary>
    private static readonly FrozenSet<string> FieldsWhereZeroMeansDefault = FrozenSet.Create(
        "successThreshold",
        "failureThreshold",
        "periodSeconds",
        "timeoutSeconds"
    );

    public static bool AreEquivalent(FieldPath path, JsonValue git, JsonValue? live)
    {
        if (TextMaps.Contains(path.Parent))
        {
            return git.ToString() == live?.ToString();
        }

        if (live is null)
        {
            return IsDefault(path.Field, git);
        }

        var isDefaultedZero = FieldsWhereZeroMeansDefault.Contains(path.Field) && git.ToString() == "0";
        var gitText = isDefaultedZero ? DefaultsByField[path.Field] : git.ToString();
        var liveText = live.ToString();
        return gitText == liveText || AreEqualWhenParsed(path, gitText, liveText, areBothNumbers: IsNumber(git) && IsNumber(live));
    }

    private static bool IsNumber(JsonValue value) => value.GetValueKind() == JsonValueKind.Number;

    private static bool AreEqualWhenParsed(FieldPath path, string gitText, string liveText, bool areBothNumbers)
    {
        var isQuantity = QuantityMaps.Contains(path.Parent) || QuantityFields.Contains(path.Field);
        if (isQuantity)
        {
            return AreEqualQuantities(gitText, liveText);
        }

        if (DurationFields.Contains(path.Field))
        {
            return AreEqualDurations(gitText, liveText);
        }

        var isNumeric = areBothNumbers || IntOrStringFields.Contains(path.Field);
        return isNumeric && AreEqualNumbers(gitText, liveText);
    }

    private static bool AreEqualQuantities(string gitText, string liveText) =>
        Quantity.TryParse(gitText, out var gitSize) && Quantity.TryParse(liveText, out var liveSize) && gitSize == liveSize;

    private static bool AreEqualDurations(string gitText, string liveText) =>
        KubernetesDuration.Parse(gitText) is { } gitDuration && KubernetesDuration.Parse(liveText) == gitDuration;

    private static bool AreEqualNumbers(string gitText, string liveText) =>
        ParseNumber(gitText) is { } gitNumber && ParseNumber(liveText) == gitNumber;

    private static decimal? ParseNumber(string text) =>
        decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <summary>
    /// Returns whether a value equals the default that the API server uses for a missing field. An entry of a map has no default.
    /// </summary>
    public static bool IsDefault(FieldPath path, JsonNode? value) =>
        value switch
        {
            null => true,
            JsonValue scalar => !TextMaps.Contains(path.Parent) && IsDefault(path.Field, scalar),
            JsonArray items => items.Count == 0,
            JsonObject fields => fields.Count > 0 && fields.All(field => IsDefault(path.WithField(field.Key), field.Value)),
            _ => false,
        };

    private static bool IsDefault(string fieldName, JsonValue value)
    {
        if (DefaultsByField.TryGetValue(fieldName, out var defaultText))
        {
            return value.ToString() == defaultText;
        }

        return value.GetValueKind() == JsonValueKind.False || value.ToString().Length == 0;
    }
}
