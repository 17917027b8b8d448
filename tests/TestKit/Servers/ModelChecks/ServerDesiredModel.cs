using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.TestKit.Servers.ModelChecks;

/// <summary>A desired state for the model check, with its rendered files and hashes computed in advance.</summary>
/// <param name="isRefused">Whether the processes reject the configuration of this desired state.</param>
internal abstract class ServerDesiredModel(char name, bool isRefused)
{
    private readonly Dictionary<int, string> _templates = [];

    public char Name => name;

    public bool IsRefused => isRefused;

    public abstract ServersDesired Desired { get; }

    public abstract ServerModel Model { get; }

    /// <summary>The live state of an empty cluster.</summary>
    public abstract ServersLive Nothing { get; }

    /// <summary>Returns the live state with the files that this desired state renders for it.</summary>
    public abstract ServersLive SeenIn(ServersLive live);

    public abstract Decision<ServerStep> Decide(ServersLive live);

    public abstract Decision<ServerStep> Decide(ServersLive live, ServerRefusal refusal);

    /// <summary>
    /// Whether a volume preserves a process's work across restarts. This is true for silences, but not for discovered targets.
    /// </summary>
    public virtual bool KeepsWorkOnVolumes => false;

    /// <summary>Returns whether the shard's published files belong to this desired state.</summary>
    public abstract bool HasWritten(ShardLive shard);

    /// <summary>Returns the StatefulSet with the process arguments that are relevant to the model.</summary>
    public virtual ShardSetLive Started(ShardSetLive set) => set;

    /// <summary>Returns the domain-specific part of the key that identifies a live state.</summary>
    public virtual string GetKey(ServersLive live) => "";

    /// <summary>Returns the key that identifies the state of a process.</summary>
    public abstract string GetKey(ServerLive server);

    public string TemplateHash(int shard)
    {
        if (!_templates.TryGetValue(shard, out var hash))
        {
            _templates[shard] = hash = Model.Compare(Nothing).Pods.GetTemplateHash(shard);
        }

        return hash;
    }
}
