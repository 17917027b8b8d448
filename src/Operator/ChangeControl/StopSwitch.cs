using GitOpsOperator.Drift.Cache.Watching;
using GitOpsOperator.Reconcile.Engine.Loop;

namespace GitOpsOperator.Operator.ChangeControl;

/// <summary>
/// Lets a user stop all changes to clusters without making a Git commit. The user annotates the operator's ConfigMap, which has the same
/// name as the leader election Lease. A change in progress stops after its current step. The operator continues to observe, plan and
/// report.
/// </summary>
internal sealed class StopSwitch
{
    /// <summary>The annotation that stops the operator. Its value is a human-readable reason.</summary>
    public const string Annotation = "gitops-operator.dev/stop";

    private const int MaxReasonLength = 200;

    private readonly WatchedConfigMap[] _configMaps = [];

    /// <param name="names">
    /// The names of the ConfigMaps to watch, starting with the operator's own ConfigMap. A shard also watches a ConfigMap that all shards
    /// share. The shared ConfigMap still applies after the number of shards changes.
    /// </param>
    /// <param name="state">Receives the reason for the stop.</param>
    /// <param name="changes">The signal to notify when the stop annotation may have been added or removed.</param>
    public StopSwitch(KubernetesCache cache, string @namespace, IEnumerable<string> names, OperatorState state, ChangeSignal changes)
    {
        var stateLock = new Lock();
        void PublishState()
        {
            lock (stateLock)
            {
                state.StopReason = StopDenial?.Reason;
            }

            changes.Notify();
        }

        _configMaps = [.. names.Distinct().Select(name => cache.WatchConfigMap(@namespace, name, PublishState))];
    }

    /// <summary>The operator's own ConfigMap. It also carries other annotations, such as restart and reconcile requests.</summary>
    public WatchedConfigMap OwnConfigMap => _configMaps[0];

    /// <summary>The reason for the stop, or null if the operator is not stopped.</summary>
    public Denied? StopDenial
    {
        get
        {
            foreach (var configMap in _configMaps)
            {
                if (configMap.Current?.GetAnnotation(Annotation) is { } reason)
                {
                    return new(
                        ChangeControlBlockers.OperatorStopped,
                        FormatMessage(reason),
                        $"Run gitops-operator resume, or kubectl -n {configMap.Namespace} annotate configmap {configMap.Name} {Annotation}-"
                    );
                }
            }

            return null;
        }
    }

    /// <summary>Returns the status message for a value of the stop annotation.</summary>
    /// <remarks>Do not reword the message. Released CLIs compare the status with this text to confirm a <c>suspend</c> request.</remarks>
    public static string FormatMessage(string reason)
    {
        var sanitizedReason = string.Concat(reason.Where(character => !char.IsControl(character)).Take(MaxReasonLength));
        var reasonSuffix = sanitizedReason.Length > 0 ? $": {sanitizedReason}" : "";
        return $"the operator is stopped by hand{reasonSuffix}";
    }

    public Task WaitSyncedAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(_configMaps.Select(configMap => configMap.WaitSyncedAsync(cancellationToken)));

    public Task RunAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(_configMaps.Select(configMap => configMap.RunAsync(cancellationToken)));
}
