namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// The recorded inputs of one reconcile pass for an etcd cluster. These inputs are sufficient to replay the planner's decision.
/// </summary>
public sealed record EtcdFacts(EtcdDesired Desired, EtcdLive Live);
