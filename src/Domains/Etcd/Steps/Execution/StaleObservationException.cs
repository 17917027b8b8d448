using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Etcd.Steps;

/// <summary>
/// Thrown when the observation behind a step is too old to act on, for example because the process was paused or a call was slow.
/// </summary>
internal sealed class StaleObservationException(ClusterKey cluster, TimeSpan age, TimeSpan limit)
    : Exception($"{cluster}: the observed state is too old to act on ({age.TotalSeconds:0.0} s, limit {limit.TotalSeconds:0} s)");
