using System.Text.RegularExpressions;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// Recognizes the fields that Git does not declare, but that control a server's configuration, scheduling, routing or volume retention.
/// They count as drift. The operator never removes them, because it promises to keep undeclared fields.
/// </summary>
public static partial class AddedSettings
{
    public const string RetentionPolicy = "spec.persistentVolumeClaimRetentionPolicy";

    /// <summary>The keys of list items in a strategic merge patch. An item's key is the first of these fields that it has.</summary>
    private static readonly string[] MergeKeys = ["containerPort", "mountPath", "devicePath", "ip", "topologyKey", "name"];

    /// <summary>
    /// A manager that replaces an object, such as a backup tool, also owns the defaults that the API server has filled in.
    /// </summary>
    internal static bool ChangesBehavior(string kind, FieldPath path, JsonNode value) =>
        BehaviorFieldRegex().IsMatch($"{kind} {path}")
        && !HarmlessFieldRegex().IsMatch(path.ToString())
        && value is not JsonObject { Count: 0 }
        && !FieldValues.IsDefault(path, value);

    /// <summary>The value is omitted, because it may be a credential.</summary>
    internal static DriftFact CreateFact(IKubernetesObject<V1ObjectMeta> kubernetesObject, FieldPath path, FieldActor actor)
    {
        // The JSON encoder escapes single quotes, so a field name cannot end the shell's quoting.
        var patch = BuildRemovalPatch(path.Segments.AsSpan())!.ToJsonString();
        var target = $"{kubernetesObject.Kind}/{kubernetesObject.Name()}";
        var action =
            "kept, because the manifest does not declare it. To remove it, run: "
            + $"kubectl -n {kubernetesObject.Namespace()} patch {target} -p '{patch}'";
        return new(target, path.ToString(), DriftClass.Drift, Git: null, Live: "set", actor, Reverts: false, action) { IsAddition = true };
    }

    private static JsonNode? BuildRemovalPatch(ReadOnlySpan<FieldPath.Segment> path)
    {
        if (path.IsEmpty)
        {
            return null;
        }

        var segment = path[0];
        var childPatch = BuildRemovalPatch(path[1..]);
        if (segment.Item is { } listItem)
        {
            var itemPatch = childPatch ?? new JsonObject { ["$patch"] = "delete" };
            var mergeKey = MergeKeys.FirstOrDefault(candidate => listItem[candidate] is not null, defaultValue: "name");
            itemPatch[mergeKey] = listItem[mergeKey]?.DeepClone();
            return new JsonArray(itemPatch);
        }

        if (segment.Name == "serviceAccountName")
        {
            // Kubernetes would restore the field from its deprecated alias.
            return new JsonObject { [segment.Name] = null, ["serviceAccount"] = null };
        }

        return new JsonObject { [segment.Name] = childPatch };
    }

    /// <summary>A ConfigMap that is compared key by key holds a server's environment variables.</summary>
    [GeneratedRegex(
        """
            \A( (StatefulSet|DaemonSet)\ spec\.(template\.spec\.|persistentVolumeClaimRetentionPolicy|ordinals)
              | Service\ spec\.(publishNotReadyAddresses|external|internalTrafficPolicy|trafficDistribution)
              | Service\ spec\.(sessionAffinity\z|loadBalancerSource)
              | PodDisruptionBudget\ spec\.(maxUnavailable|minAvailable)
              | NetworkPolicy\ spec\.
              | ConfigMap\ data\.(GO|\w+_) )
            """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture
    )]
    private static partial Regex BehaviorFieldRegex();

    /// <summary>Matches sidecars, their volumes, the settings for pulling images, and the alias of <c>serviceAccountName</c>.</summary>
    [GeneratedRegex(@"\.((containers|volumes|imagePullSecrets)\[[^\]]*\]|imagePullPolicy|serviceAccount)\z", RegexOptions.ExplicitCapture)]
    private static partial Regex HarmlessFieldRegex();
}
