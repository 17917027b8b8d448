using GitOpsOperator.Domains.Etcd.Spec;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>The authentication state that etcd reports.</summary>
/// <param name="Revision">The authentication revision, which changes whenever a user or role changes.</param>
/// <param name="IsOn">Whether authentication is enabled.</param>
/// <param name="Granted">The users and roles, excluding root.</param>
public sealed record AuthLive(ulong Revision, bool IsOn, EtcdAuth Granted)
{
    /// <summary>The state of a cluster that has never had any users.</summary>
    public static readonly AuthLive Untouched = new(1, IsOn: false, new([], []));
}
