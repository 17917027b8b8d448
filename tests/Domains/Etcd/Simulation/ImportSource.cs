namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>A simulated etcd cluster with one member that runs outside Kubernetes, so that the operator can import it.</summary>
internal static class ImportSource
{
    public const string ClientUrl = "http://shop.example:2379";
    private const string PeerUrl = "http://shop.example:2380";

    /// <summary>The index of the member in the simulation. No simulated run adds enough members to reach this index.</summary>
    private const int Index = 1000;

    public static void Start(SimulatedEtcd etcd, string version) =>
        etcd.Start(Index, "shop", version, PeerUrl, new(null) { TakesPlainClients = true }, data: null, "new", $"shop={PeerUrl}", "shop");

    /// <summary>Returns the member's index if the URL addresses the member, otherwise null.</summary>
    public static int? IndexOf(string url) => url is ClientUrl or PeerUrl ? Index : null;

    /// <summary>Returns the entry in the etcd member list. The operator reads client URLs only for the members that it imports.</summary>
    public static MemberEntry ToEntry(ConfiguredMember member)
    {
        var entry = new MemberEntry(member.Id, member.Name, member.PeerUrl, member.IsLearner);
        return member.PeerUrl == PeerUrl ? entry with { ClientUrls = ClientUrl } : entry;
    }
}
