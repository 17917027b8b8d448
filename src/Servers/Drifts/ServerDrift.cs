using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Servers.Live;
using GitOpsOperator.Servers.Steps;
using k8s.Models;

namespace GitOpsOperator.Servers.Drifts;

/// <summary>The differences that every kind of server can have. Pure.</summary>
public static class ServerDrift
{
    /// <summary>Returns false before anything was at work, and where the objects are not certainly ours.</summary>
    public static bool IsPossible(ServerComparison context) =>
        context is { DesiredFiles: not null, Live: { Confirmed: not null, Foreign.IsEmpty: true, OtherOperator: null } };

    /// <summary>Returns what git has changed since the servers were last seen at work.</summary>
    /// <param name="kind">The kind of the document.</param>
    public static IEnumerable<DriftFact> FindDesiredChange(ServerComparison context, string kind)
    {
        var target = $"{kind}/{context.Desired.Cluster.Name}";
        var confirmed = context.Live.Confirmed!.Digest;
        var desired = context.DesiredFiles!.Digest;
        if (confirmed != desired)
        {
            return [Intent("configuration", desired, confirmed)];
        }

        return context.IsReached ? [] : [Intent("spec", context.DesiredHash, context.Live.Reached)];

        DriftFact Intent(string path, string wanted, string? actual) =>
            new(target, path, DriftClass.Intent, wanted, actual, null, Reverts: false, "carried out as the plan says");
    }

    /// <summary>Compares a pod with what the template of its set makes of it.</summary>
    /// <param name="replica">Null if the pod is missing.</param>
    /// <param name="current">The pod. Null if it was made from another template.</param>
    /// <param name="recovery">Says who recreates a pod.</param>
    public static IEnumerable<DriftFact> ComparePod(V1StatefulSet set, string name, ReplicaLive? replica, V1Pod? current, string recovery)
    {
        if (replica is null)
        {
            return [ObjectDrift.Missing($"Pod/{name}", recovery)];
        }

        if (replica.Terminating)
        {
            return [new($"Pod/{name}", "", DriftClass.Drift, "present", "being deleted", null, Reverts: false, recovery)];
        }

        // The spec is the template as the controller copied it, so it is nobody's addition. The template is compared itself.
        return current is null
            ? []
            : ObjectDrift
                .Compare(ObjectDrift.PodOf(set, name), current)
                .Where(fact => fact is not { Class: DriftClass.Foreign, Path: "spec" });
    }

    /// <summary>Compares the digest that a Secret or ConfigMap was written with to that of its content now.</summary>
    public static IEnumerable<DriftFact> CompareData(string target, string written, string actual, V1ObjectMeta metadata)
    {
        if (written == actual)
        {
            return [];
        }

        var editor = new FieldOwners(metadata).Other(FieldPath.Root.Below("data"));
        return [new(target, "data", DriftClass.Drift, written, actual, editor, Reverts: true, "reverted")];
    }

    /// <summary>Describes a process that runs other files than those that are published.</summary>
    public static DriftFact DescribeUnloaded(string target, string pod, string? published, string actual) =>
        new(
            target,
            $"{pod}.configuration",
            DriftClass.Domain,
            published,
            actual,
            null,
            Reverts: false,
            "it is told to load what is published"
        );
}
