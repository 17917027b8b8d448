using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Reconcile.Reporting;

/// <summary>
/// Renders a cluster as a custom resource, with the spec from Git and the status from the operator. The resource is for display only, so
/// the resource and its CRD can be deleted at any time. All methods are pure.
/// </summary>
public static class CustomResourceRenderer
{
    /// <summary>Renders the object with the spec from Git. Returns null if the report does not contain the spec.</summary>
    public static CustomObject? Render(ClusterReport report, ProjectedKind kind, OwnerId owner, string repository)
    {
        if (report.Spec is not { } spec)
        {
            return null;
        }

        return new()
        {
            ApiVersion = ProjectedKind.ApiVersion,
            Kind = kind.Name,
            Metadata = new()
            {
                Name = report.Cluster.Name,
                NamespaceProperty = report.Cluster.Namespace,
                Labels = new Dictionary<string, string> { [ObjectLabels.Owner] = owner.Label },
                Annotations = new Dictionary<string, string>
                {
                    [ObjectLabels.RepositoryAnnotation] = repository,
                    [ObjectLabels.PathAnnotation] = report.Path ?? "",
                },
            },
            Spec = JsonNode.Parse(spec)!.AsObject(),
        };
    }

    /// <summary>Renders the status. The conditions follow "Typical status properties" in the Kubernetes API conventions.</summary>
    /// <param name="before">The live object, which provides the previous transition times of the conditions.</param>
    public static JsonObject RenderStatus(ClusterReport report, CustomObject before, DateTimeOffset now)
    {
        var status = new JsonObject
        {
            ["observedGeneration"] = before.Metadata.Generation ?? 0,
            ["phase"] = report.Phase.ToString(),
            ["summary"] = report.Summary,
            ["headline"] = report.Summary,
            ["ready"] = report.Members.Count(member => member is { Healthy: true, Role: not "learner" }),
            ["members"] = new JsonArray([.. report.Members.Select(RenderMember)]),
            ["conditions"] = new JsonArray([.. ListConditions(report).Select(condition => RenderCondition(condition, before, now))]),
        };
        var versions = report.Members.Select(member => member.Version).Where(version => version is not ("" or "unknown")).Distinct();
        AddText(status, "version", string.Join(", ", versions.Order(StringComparer.Ordinal)));
        AddText(status, "revision", report.Revision);
        AddText(status, "since", DriftTime.ToText(report.Since));
        AddText(status, "currentStep", report.CurrentStep);
        AddText(status, "progress", report.Progress?.ToString());
        if (report.LastIncident is { } incident)
        {
            status["lastIncident"] = RenderIncident(incident);
        }

        if (report.Backup?.Kept is { } lastBackup)
        {
            status["lastBackup"] = DriftTime.ToText(lastBackup);
        }

        if (report.Blocker is { } blocker)
        {
            status["blocked"] = RenderBlocker(blocker, "remediation");
            AddText(status["blocked"]!.AsObject(), "since", DriftTime.ToText(report.BlockedSince));
            status["refusal"] = RenderBlocker(blocker, "wayOut");
        }

        return status;
    }

    /// <summary>Renders the status of a manually created custom resource that does not correspond to a cluster.</summary>
    /// <param name="message">A message that explains why the object has no effect and how to proceed.</param>
    public static JsonObject RenderUnmanagedStatus(CustomObject live, string message, DateTimeOffset now) =>
        new()
        {
            ["observedGeneration"] = live.Metadata.Generation ?? 0,
            ["phase"] = "Unmanaged",
            ["summary"] = "ignored, because this resource was created manually and is not defined in Git",
            ["conditions"] = new JsonArray(RenderCondition(new("Ready", false, "NotFromGit", message), live, now)),
        };

    private static JsonObject RenderBlocker(Blocker blocker, string remediationField) =>
        new()
        {
            ["rule"] = blocker.Rule,
            ["reason"] = blocker.Reason,
            [remediationField] = blocker.Remediation,
        };

    /// <summary>
    /// Returns the fields of the custom resource that a user edited manually. Such edits do not affect the cluster, and the operator
    /// reverts them.
    /// </summary>
    /// <param name="storedSpec">
    /// The spec that the API server stored after the last apply, or null if this process has not applied the object.
    /// </param>
    public static ImmutableArray<DriftFact> FindManualEdits(CustomObject desired, CustomObject live, JsonObject? storedSpec)
    {
        const string Response = "reverted: this object only mirrors Git, so editing it does not affect the cluster";
        var differences = ObjectDrift.Compare(WithoutStatus(desired, storedSpec ?? desired.Spec), WithoutStatus(live, live.Spec));
        bool IsProvenEdit(DriftFact fact) => fact.Actor is not null || storedSpec is not null;
        var edits = differences.Where(fact => fact.Class != DriftClass.Foreign && IsProvenEdit(fact));
        return [.. edits.Select(fact => fact with { Class = DriftClass.Drift, Reverts = true, Action = Response })];
    }

    private static IEnumerable<Condition> ListConditions(ClusterReport report)
    {
        var drifts = report.Drifts.Where(entry => entry.IsOpen).ToList();
        if (drifts.Count == 0 && report.ListDriftResults().FirstOrDefault(entry => entry.Fact.IsNotChecked) is { Fact: var uncheckedFact })
        {
            return report.Conditions.Append(new("Drifted", null, "NotChecked", $"{uncheckedFact.Location}: {uncheckedFact.Action}"));
        }

        if (drifts.Count == 0)
        {
            return report.Conditions.Append(new("Drifted", false, "AsInGit", "The live state matches Git"));
        }

        var locations = string.Join("; ", drifts.Take(3).Select(entry => entry.Fact.Location));
        var omittedNote = drifts.Count > 3 ? $" and {drifts.Count - 3} more" : "";
        return report.Conditions.Append(new("Drifted", true, "DiffersFromGit", locations + omittedNote));
    }

    private static JsonObject RenderMember(MemberReport member)
    {
        var json = new JsonObject
        {
            ["name"] = member.Name,
            ["role"] = member.Role,
            ["version"] = member.Version,
            ["healthy"] = member.Healthy,
            ["detail"] = member.Detail,
        };
        AddText(json, "since", DriftTime.ToText(member.Since));
        return json;
    }

    private static JsonObject RenderIncident(Incident incident)
    {
        var json = new JsonObject
        {
            ["member"] = incident.Member,
            ["lost"] = DriftTime.ToText(incident.Lost),
            ["because"] = incident.Because,
        };
        AddText(json, "ended", DriftTime.ToText(incident.Ended));
        AddText(json, "outcome", incident.Outcome);
        return json;
    }

    private static JsonObject RenderCondition(Condition condition, CustomObject before, DateTimeOffset now)
    {
        var status = condition.StatusText;
        var previous = (before.Status?["conditions"] as JsonArray)
            ?.OfType<JsonObject>()
            .FirstOrDefault(entry => entry["type"]?.GetValue<string>() == condition.Type && entry["status"]?.GetValue<string>() == status);
        var liveTime = previous?["lastTransitionTime"]?.GetValue<string>();
        return new()
        {
            ["type"] = condition.Type,
            ["status"] = status,
            ["reason"] = ConditionReason.FromRule(condition.Reason),
            ["message"] = condition.Message,
            ["observedGeneration"] = before.Metadata.Generation ?? 0,
            ["lastTransitionTime"] = GetEarliest(liveTime, DriftTime.ToText(condition.Since)) ?? DriftTime.ToText(now),
        };
    }

    /// <summary>
    /// Returns the earlier of two timestamps. Both strings use the same fixed-length format, so they sort chronologically.
    /// </summary>
    private static string? GetEarliest(string? liveTime, string? reportTime) =>
        liveTime is null || (reportTime is not null && string.CompareOrdinal(reportTime, liveTime) < 0) ? reportTime : liveTime;

    /// <summary>Returns the object without its status, because the status is not part of the desired state.</summary>
    private static CustomObject WithoutStatus(CustomObject item, JsonObject? spec) =>
        new()
        {
            ApiVersion = item.ApiVersion,
            Kind = item.Kind,
            Metadata = item.Metadata,
            Spec = spec,
        };

    private static void AddText(JsonObject node, string name, string? value)
    {
        if (!string.IsNullOrEmpty(value))
        {
            node[name] = value;
        }
    }
}
