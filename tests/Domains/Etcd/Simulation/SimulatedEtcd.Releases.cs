using System.Globalization;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// <content>Simulates etcd's version compatibility rules (server/etcdserver/version/monitor.go, allowedVersionRange in
/// server/etcdserver/cluster_util.go).</content>
/// </summary>
internal sealed partial class SimulatedEtcd
{
    /// <summary>The first minor version that can migrate its data to the previous minor version.</summary>
    private const int FirstWithDowngrade = 6;

    /// <summary>
    /// The minor cluster version, which is the oldest member's version or the downgrade target. Null until the versions of all members are
    /// known.
    /// </summary>
    private int? _clusterMinor;

    /// <summary>The minor version that an enabled downgrade targets, or null if no downgrade is enabled.</summary>
    private int? _downgradeTo;

    /// <summary>
    /// A description of the first member that was started with a version too old for its intact data. Null if this has not happened.
    /// </summary>
    public string? StartedTooOld { get; private set; }

    /// <summary>The number of completed downgrades.</summary>
    public int Downgrades { get; private set; }

    public static int GetMinor(string version) => int.Parse(version.Split('.')[1], NumberStyles.None, CultureInfo.InvariantCulture);

    public void EnableDowngrade(int index, int minor, bool reached)
    {
        Read(index, reached);
        if (_clusterMinor - 1 != minor || _clusterMinor < FirstWithDowngrade)
        {
            throw Refusal(EtcdFailure.Refused, "invalid downgrade target version");
        }

        if (_downgradeTo is not null)
        {
            throw Refusal(EtcdFailure.Refused, "cluster has a downgrade job in progress");
        }

        _downgradeTo = minor;
    }

    public void CancelDowngrade(int index, bool reached)
    {
        Read(index, reached);
        _downgradeTo = null;
    }

    /// <summary>Simulates a user who enables or cancels a downgrade with etcdctl, bypassing the operator.</summary>
    /// <returns>A description of the action, or null if etcd rejects the command.</returns>
    public string? ChangeDowngradeByHand()
    {
        if (Serving is null || _clusterMinor is not >= FirstWithDowngrade && _downgradeTo is null)
        {
            return null;
        }

        _downgradeTo = _downgradeTo is null ? _clusterMinor - 1 : null;
        return _downgradeTo is { } to ? $"enables a downgrade to 3.{to}" : "cancels the downgrade";
    }

    /// <summary>
    /// Returns whether a member with this minor version can join. While a downgrade is enabled, a joining member expects the cluster
    /// version to be one minor version newer than its own.
    /// </summary>
    private bool TakesNewcomer(int minor) =>
        _clusterMinor is not { } cluster || (_downgradeTo is null ? minor >= cluster : minor + 1 == cluster);

    private string? RefusesData(int minor, MemberData data)
    {
        if (minor >= Math.Max(_clusterMinor ?? 0, data.Minor ?? 0))
        {
            return null;
        }

        // The kubelet may restart a member just after its removal, which has let the cluster version rise.
        if (!Damaged.Contains(data.Id) && Members.Any(member => member.Id == data.Id))
        {
            StartedTooOld ??= $"{data.Id:x} has data of 3.{data.Minor}, in a cluster of 3.{_clusterMinor}, and is started with 3.{minor}";
        }

        return "invalid downgrade; server version is lower than determined cluster version";
    }

    /// <summary>
    /// Updates the cluster version after the leader has learned the versions of all members. Each member then migrates its own data
    /// independently.
    /// </summary>
    private void DecideRelease(SimulatedMember leader)
    {
        var members = leader
            .Data.Members.Select(member => FindProcess(member) is { } process && Hear(leader, process) ? process : null)
            .ToArray();
        if (Continues(leader.Data.Last) && members.All(member => member is not null) && members.Length > 0)
        {
            var oldest = members.Min(member => member!.Minor);
            if (_downgradeTo is not { } to)
            {
                _clusterMinor = Math.Max(_clusterMinor ?? 0, oldest);
            }
            else if (members.All(member => member!.Minor == to))
            {
                _downgradeTo = null;
                Downgrades++;
            }
            else if (oldest == to + 1)
            {
                _clusterMinor = to;
            }
        }

        foreach (var member in members.OfType<SimulatedMember>().Where(_ => random.Next(3) > 0))
        {
            member.Data.Minor = member.Minor >= FirstWithDowngrade ? _clusterMinor : null;
        }
    }
}
