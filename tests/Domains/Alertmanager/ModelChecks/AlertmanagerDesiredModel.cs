namespace GitOpsOperator.Domains.Alertmanager.Tests.ModelChecks;

/// <summary>A desired state of an Alertmanager for the model check. The work that the replicas must preserve is a single silence.</summary>
internal sealed class AlertmanagerDesiredModel : ServerDesiredModel
{
    private readonly AlertmanagerDesired _desired;
    private readonly AlertmanagerHashes _hashes;
    private readonly RenderedConfiguration _rendered;

    private AlertmanagerDesiredModel(char name, AlertmanagerDesired desired, RenderedConfiguration rendered, bool isRefused)
        : base(name, isRefused)
    {
        var real = AlertmanagerHashes.Rendered;
        var set = real.StatefulSet(desired, 0);
        var template = real.Template(desired, 0);
        var service = real.Service(desired, null);
        var reached = real.Desired(desired);
        _hashes = new()
        {
            Service = (_, _) => service,
            StatefulSet = (_, _) => set,
            Template = (_, _) => template,
            DisruptionBudget = (_, _) => "budget",
            Desired = _ => reached,
        };
        _desired = desired;
        _rendered = rendered;
        Model = new AlertmanagerModel(desired, _hashes);
    }

    public override AlertmanagerDesired Desired => _desired;

    public override ServerModel Model { get; }

    public override ServersLive Nothing => new AlertmanagerLive { Cluster = _desired.Cluster };

    public override bool KeepsWorkOnVolumes => true;

    /// <param name="text">The configuration in the base Secret.</param>
    public static async Task<AlertmanagerDesiredModel> OfAsync(char name, string spec, string text, bool isRefused)
    {
        var desired = AlertmanagerTestStates.Desired(spec);
        return new(name, desired, await AlertmanagerTestStates.RenderAsync(desired, text), isRefused);
    }

    /// <summary>Returns the live state in which each process is connected to all running peers with compatible gossip settings.</summary>
    public override ServersLive SeenIn(ServersLive live)
    {
        var seen = (AlertmanagerLive)live with { Rendered = _rendered };
        return seen.WithAll(replica =>
            replica.GetProcess() is { } server ? replica with { Server = server with { Peers = ListPeers(replica) } } : replica
        );

        ImmutableSortedSet<string> ListPeers(ReplicaLive replica) =>
            [
                .. seen
                    .Replicas.Where(other => other.Running && other.GetGossipGroup() == replica.GetGossipGroup())
                    .Select(other => other.PodIp!),
            ];
    }

    public override Decision<ServerStep> Decide(ServersLive live) =>
        AlertmanagerPlanner.Decide(_desired, (AlertmanagerLive)live, _hashes).Decision;

    public override Decision<ServerStep> Decide(ServersLive live, ServerRefusal refusal) =>
        refusal.Decide(AlertmanagerPlanner.Create(_desired, _hashes), (AlertmanagerLive)live);

    public override bool HasWritten(ShardLive shard) => shard.ConfigurationDigest == _rendered.Files!.Digest;

    public override string GetKey(ServerLive server) => $"{((AlertmanagerProcess)server).LoadedHash % 1000}";
}
