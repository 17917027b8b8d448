using GitOpsOperator.Domains.Etcd.Spec.Backups;

namespace GitOpsOperator.Domains.Etcd.Live.Desired;

/// <summary>The running etcd cluster that the manifest in Git specifies for import.</summary>
/// <param name="MayCall">
/// Returns whether the operator may connect to an address. This check is needed because the imported cluster can list arbitrary addresses
/// for its members.
/// </param>
/// <param name="AllowOption">The configuration option that restricts the addresses.</param>
public sealed record RequestedImport(ExternalEtcd From, Predicate<string> MayCall, string AllowOption);
