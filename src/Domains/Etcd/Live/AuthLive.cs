using GitOpsOperator.Domains.Etcd.Spec;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>etcd's own authentication, as etcd has it.</summary>
/// <param name="Revision">Another one after each change of users and roles.</param>
/// <param name="IsOn">Only who has a user there is served.</param>
/// <param name="Granted">Its users and roles, without root.</param>
public sealed record AuthLive(ulong Revision, bool IsOn, EtcdAuth Granted)
{
    /// <summary>The state of a cluster that has never had any users.</summary>
    public static readonly AuthLive Untouched = new(1, IsOn: false, new([], []));
}
