namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>A running etcd process.</summary>
internal sealed class SimulatedMember(int index, string podUid, string version, string peerUrl, SimulatedTls tls, MemberData data)
{
    public int Index { get; } = index;

    public string PodUid { get; } = podUid;

    /// <summary>The HTTP or HTTPS URL on which the member listens for peers.</summary>
    public string PeerUrl { get; } = peerUrl;

    public SimulatedTls Tls { get; } = tls;

    public MemberData Data { get; } = data;

    /// <summary>Whether the process is frozen. A frozen process keeps its connections open.</summary>
    public bool IsStopped { get; set; }

    /// <summary>The number of rounds until the member has loaded its database.</summary>
    public int LoadingRounds { get; set; }

    public bool Leads { get; set; }

    /// <summary>The ID of the last leader that this member followed.</summary>
    public ulong LeaderId { get; set; }

    public string Version { get; } = version;

    public int Minor { get; } = SimulatedEtcd.GetMinor(version);

    public ConfiguredMember? Self => Data.Members.FirstOrDefault(member => member.Id == Data.Id);

    public EndpointStatus StatusUnder(SimulatedMember? leader) =>
        new(
            Data.ClusterId,
            Data.Id,
            leader?.Data.Id ?? 0,
            Data.Term,
            (ulong)(Data.Committed?.Index ?? 0),
            (ulong)(Data.Committed?.Index ?? 0),
            Self is not { IsLearner: false },
            ServesLinearizableReads: false,
            Version,
            0,
            []
        );

    public override string ToString() =>
        $"{Index}{(Leads ? "*" : "")}:{Data.Last?.Index}/{Data.Committed?.Index}@{Data.Term}{(IsStopped ? " stopped" : "")}";
}
