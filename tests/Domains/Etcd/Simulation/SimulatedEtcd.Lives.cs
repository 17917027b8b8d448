using GitOpsOperator.Domains.Etcd.Live;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>What a cluster had stored at one moment.</summary>
internal sealed record SimulatedSnapshot(AuthLive Auth);

/// <content>Snapshots, and clusters that begin with one or with nothing.</content>
internal sealed partial class SimulatedEtcd
{
    /// <summary>The id of the cluster in which writes are acknowledged; null before the first.</summary>
    private ulong? _life;

    /// <summary>Whether somebody has agreed that what was stored last may go.</summary>
    public Func<bool> MayGoBack { get; set; } = () => false;

    /// <summary>etcd's users, as its members have them.</summary>
    public AuthLive Auth { get; set; } = AuthLive.Untouched;

    /// <summary>Any member gives its own data, also without a majority. Null where none runs.</summary>
    public SimulatedSnapshot? Save() => _running.Values.Any(member => !member.IsStopped) ? new(Auth) : null;

    /// <summary>What etcd's own tool writes to the volume of a member that is to be alone in a new cluster.</summary>
    public static MemberData Restore(SimulatedSnapshot snapshot, string peerUrl, string token)
    {
        var id = Hash($"{peerUrl} {token}");
        var first = new LogEntry(null, 1, [new(id, peerUrl, "", IsLearner: false)]);
        return new()
        {
            ClusterId = Hash(token),
            Id = id,
            Term = 1,
            Last = first,
            Committed = first,
            Restored = snapshot,
        };
    }

    private void BeginLife(ulong life, AuthLive auth, string how)
    {
        if (Acknowledged is not null && !MayGoBack())
        {
            Forgotten ??= $"{how}, and writes were acknowledged in it";
            return;
        }

        _life = life;
        Auth = auth;
        Acknowledged = null;
        Members = [];
        _clusterMinor = null;
        _downgradeTo = null;
        _alarms.Clear();
        Full.Clear();
    }
}
