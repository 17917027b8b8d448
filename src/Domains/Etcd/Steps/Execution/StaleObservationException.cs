namespace GitOpsOperator.Domains.Etcd.Steps.Execution;

/// <summary>
/// Thrown when a step is based on an observation of the cluster that is too old to act on. This can happen if the operator process was
/// paused or an API call was slow.
/// </summary>
internal sealed class StaleObservationException(ClusterKey cluster, TimeSpan age, TimeSpan limit)
    : Exception($"{cluster}: the observed state is too old to act on ({age.TotalSeconds:0.0} s, limit {limit.TotalSeconds:0} s)");
