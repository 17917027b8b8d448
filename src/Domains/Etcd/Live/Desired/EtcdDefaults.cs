namespace GitOpsOperator.Domains.Etcd.Live.Desired;

/// <summary>
/// The choices in a member's pod that do not come from the manifest, but from the operator's release and configuration. A member keeps the
/// defaults from which it was rendered until a change restarts it. To change a default, add a property here, keep the previous rendering
/// for the value <c>false</c>, and list the previous combination in <see cref="ListPossibleMemberDefaults"/>.
/// </summary>
public readonly record struct EtcdDefaults
{
    /// <summary>The defaults for a new cluster under the default configuration.</summary>
    public static readonly EtcdDefaults Latest = new()
    {
        HasZonePlacement = true,
        AssignsUserIds = true,
        FitsQuota = true,
    };

    /// <summary>True if members prefer different zones, and their placement rules ignore snapshot and restore pods.</summary>
    public bool HasZonePlacement { get; init; }

    /// <summary>The value of <c>etcd.assignUserIds</c> in the operator's configuration.</summary>
    public bool AssignsUserIds { get; init; }

    /// <summary>
    /// The value of <see cref="EtcdRecord.FitsQuota"/>. Unlike the other defaults, this one is the same for all members of a cluster.
    /// </summary>
    public bool FitsQuota { get; init; }

    /// <summary>Lists the defaults that an existing member of the same cluster may have, starting with these defaults.</summary>
    public IEnumerable<EtcdDefaults> ListPossibleMemberDefaults()
    {
        yield return this;
        yield return this with
        {
            HasZonePlacement = false,
            AssignsUserIds = true,
        };
        yield return this with
        {
            AssignsUserIds = !AssignsUserIds,
        };
    }
}
