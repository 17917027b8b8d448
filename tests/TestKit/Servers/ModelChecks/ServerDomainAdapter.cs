using System.Collections.Immutable;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Monitoring.Steps.Comparison;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.TestKit.Manifests;
using GitOpsOperator.TestKit.ModelChecks;

namespace GitOpsOperator.TestKit.Servers.ModelChecks;

/// <summary>Connects the simulation of servers with one domain, such as Prometheus.</summary>
internal abstract class ServerDomainAdapter
{
    /// <summary>The manifest from which all scenarios start, as YAML.</summary>
    public abstract string Manifest { get; }

    /// <summary>The paths of all fields in the domain's field table.</summary>
    public abstract IEnumerable<FieldPath> Fields { get; }

    /// <summary>Returns the desired state, or null if the manifest is invalid.</summary>
    public abstract ServersDesired? Read(JsonObject manifest);

    public abstract ServersLive CreateEmpty(ServersDesired desired);

    /// <summary>Renders the configuration for an observation, as each reconcile pass does.</summary>
    public abstract Task<ServersLive> RenderAsync(ServersDesired desired, ServersLive live);

    public abstract ServerModel CreateModel(ServersDesired desired, ServersLive live);

    public abstract Decision<ServerStep> Decide(ServersDesired desired, ServersLive live);

    public abstract Decision<ServerStep>? DecideInstead(ServerComparison context, ServerStep postponed, Func<ServerStep, bool> mayRun);

    public abstract PlanForecast Plan(ServersDesired desired, ServersLive live);

    /// <summary>Updates the parts of a server's status that depend on the other replicas of its shard.</summary>
    public abstract ReplicaLive Interact(ReplicaLive replica, ImmutableArray<ReplicaLive> all);

    /// <summary>
    /// Generates a valid change to one top-level field from the field table. Returns null if every sample value is invalid.
    /// </summary>
    public JsonObject? GenerateChange(string field)
    {
        var manifest = ManifestText.Parse(Manifest).AsObject();
        var candidates =
            from withPodFields in (bool[])[false, true]
            from path in Fields
            where path.Steps[0].Name == field
            from value in path.Values()
            where value is not null && value.ToJsonString() != "\"\""
            select CreateChange(path, value, withPodFields);
        return candidates.FirstOrDefault(change => Read(Apply(manifest, change)) is not null);
    }

    /// <summary>Returns a copy of the manifest with the change merged into <c>spec</c>.</summary>
    public static JsonObject Apply(JsonObject manifest, JsonObject change)
    {
        var changed = manifest.DeepClone().AsObject();
        ManifestPatch.Merge(changed["spec"]!.AsObject(), change);
        return changed;
    }

    private static JsonObject CreateChange(FieldPath path, JsonNode value, bool withPodFields)
    {
        var change = new JsonObject();
        path.Put(change, value);
        if (withPodFields)
        {
            FieldPath.CompletePod(change);
        }

        return change;
    }
}
