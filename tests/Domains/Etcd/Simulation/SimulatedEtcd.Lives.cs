namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>The stored state of a cluster at one point in time.</summary>
internal sealed record SimulatedSnapshot(AuthLive Auth);

/// <summary><content>Simulates snapshots and the start of new incarnations, either empty or from a snapshot.</content></summary>
internal sealed partial class SimulatedEtcd
{
    /// <summary>The ID of the cluster that currently acknowledges writes, or null before the first cluster starts.</summary>
    private ulong? _life;

    /// <summary>A function that returns whether a user has approved the loss of recent writes.</summary>
    public Func<bool> MayGoBack { get; set; } = () => false;

    /// <summary>The authentication state that the members store.</summary>
    public AuthLive Auth { get; set; } = AuthLive.Untouched;

    /// <summary>Takes a snapshot, or returns null if no member is running. A member can serve a snapshot without quorum.</summary>
    public SimulatedSnapshot? Save() => _running.Values.Any(member => !member.IsStopped) ? new(Auth) : null;

    /// <summary>Returns the data that <c>etcdutl snapshot restore</c> writes for the only member of a new cluster.</summary>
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
