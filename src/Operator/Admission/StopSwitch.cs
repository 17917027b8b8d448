using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Loop;
using k8s.Models;

namespace GitOpsOperator.Operator.Admission;

/// <summary>
/// Stops everything without git: an annotation on the ConfigMap that is named as the Lease is. What is under way ends at the boundary of a
/// step; observing, planning and reporting go on.
/// </summary>
internal sealed class StopSwitch
{
    /// <summary>Its value is the reason, for whoever finds it.</summary>
    public const string Annotation = "gitops-operator.dev/stop";

    private const int MaxReasonLength = 200;

    private readonly WatchedConfigMap[] _maps = [];

    /// <param name="names">
    /// The ConfigMaps' names, the operator's own first. A shard also obeys that of all shards, which stays when their number changes.
    /// </param>
    /// <param name="state">Is told why nothing is changed.</param>
    /// <param name="changes">Notified when it may have been thrown or released.</param>
    public StopSwitch(KubernetesCache cache, string @namespace, IEnumerable<string> names, OperatorState state, ChangeSignal changes)
    {
        var telling = new Lock();
        _maps = [.. names.Distinct().Select(name => cache.Watch(@namespace, name, Tell))];

        void Tell()
        {
            lock (telling)
            {
                state.StoppedBecause = State?.Reason;
            }

            changes.Notify();
        }
    }

    /// <summary>The operator's own ConfigMap, of which other annotations say other things.</summary>
    public WatchedConfigMap Map => _maps[0];

    /// <summary>Null while it is not thrown.</summary>
    public Denied? State
    {
        get
        {
            foreach (var map in _maps)
            {
                if (map.Current?.GetAnnotation(Annotation) is { } reason)
                {
                    return new(
                        AdmissionBlockers.OperatorStopped,
                        Shown(reason),
                        $"Remove the annotation: kubectl -n {map.Namespace} annotate configmap {map.Name} {Annotation}-"
                    );
                }
            }

            return null;
        }
    }

    /// <summary>What the operator says where the annotation has this value.</summary>
    public static string Shown(string reason)
    {
        var said = string.Concat(reason.Where(character => !char.IsControl(character)).Take(MaxReasonLength));
        return $"the operator is stopped by hand{(said.Length > 0 ? $": {said}" : "")}";
    }

    public Task WaitSyncedAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(_maps.Select(map => map.WaitSyncedAsync(cancellationToken)));

    public Task RunAsync(CancellationToken cancellationToken) => Task.WhenAll(_maps.Select(map => map.RunAsync(cancellationToken)));
}
