using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Etcd.Steps;

/// <summary>
/// Thrown when the observation behind a step is too old to act on, for example because the process was paused or a call was slow.
/// </summary>
internal sealed class StaleObservationException(ClusterKey cluster, TimeSpan age, TimeSpan limit)
    : Exception($"{cluster}: what was seen is {age.TotalSeconds:0.0} s old, and older than {limit.TotalSeconds:0} s is not acted upon");
