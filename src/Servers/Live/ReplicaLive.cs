using System.Collections.Immutable;
using System.Text.Json.Serialization;
using GitOpsOperator.Reconcile.Serving;

namespace GitOpsOperator.Servers.Live;

/// <summary>One replica of a shard.</summary>
/// <param name="TemplateHash">Hash of the template that the pod was made from. Null if the pod is not of our making.</param>
/// <param name="Ready">Its kubelet finds the server's own container ready. Other containers of the pod have no say in it.</param>
/// <param name="Address">Where its server is asked. Null while its pod has no address, and if it answers inside the pod alone.</param>
public sealed record ReplicaLive(
    int Ordinal,
    string PodUid,
    string? TemplateHash,
    bool Running,
    bool Ready,
    bool Terminating,
    ServerAddress? Address
)
{
    /// <summary>Kubernetes finds its pod ready, with all containers. Services lead nobody to one that is not.</summary>
    public bool IsPodReady { get; init; } = true;

    /// <summary>Null if it follows from the ordinal. On each node it is Kubernetes' choice.</summary>
    public string? PodName { get; init; }

    public string? PodIp { get; init; }

    /// <summary>When its pod was made, by the API server's clock. Null if that is not known.</summary>
    [JsonIgnore]
    public DateTime? Made { get; init; }

    /// <summary>Somebody has asked for a restart since it was made.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRestartDue { get; init; }

    /// <inheritdoc cref="PodMessages.IsNodeSilent"/>
    public bool IsNodeSilent { get; init; }

    /// <summary>What its server says. Null if it does not answer.</summary>
    public ServerLive? Server { get; init; }

    /// <summary>Its kubelet finds it ready, and it has not answered for longer than a slow answer takes.</summary>
    public bool IsOutOfReach { get; init; }

    /// <summary>It has been ready, or has served, for <c>minReadySeconds</c>.</summary>
    public bool HasBeenReady { get; init; } = true;

    /// <summary>What its pod mounts. Null if that is what its set's template says.</summary>
    public FileLayout? Layout { get; init; }

    /// <summary>Its data is in the pod, and goes with it.</summary>
    public bool DataInPod { get; init; }

    /// <summary>Arguments of the containers of its pod.</summary>
    public ImmutableArray<string> Arguments { get; init; } = [];

    /// <summary>Why its pod is not ready, in Kubernetes' words. Null if it is, or if nothing is known to be wrong.</summary>
    public string? NotReadyReason { get; init; }

    /// <summary>
    /// Why its process last ended at start, if its own words blame the configuration. It may be running once more
    /// (<see cref="Running"/>), and has not got any further yet.
    /// </summary>
    public string? StartError { get; init; }

    /// <summary>Its process does not get as far as to serve, and its configuration is not to blame.</summary>
    public bool CannotStart =>
        this
            is {
                Ready: false,
                Server: null or { Ready: false },
                StartError: null,
                NotReadyReason: not (null or "ContainerCreating" or "PodInitializing")
            };

    /// <summary>The pod was made after its configuration was last written, so what it says of one concerns that one.</summary>
    public bool MadeAfterFiles { get; init; }

    /// <summary>What its server answered to the last reload that it refused. Null once one has succeeded since.</summary>
    public ReloadError? Refusal { get; init; }
}

/// <summary>One server process by its own word, unless it <see cref="IsAssumed"/>. Each domain derives its own.</summary>
/// <param name="Ready">It serves. A process that only replays its data does not yet.</param>
/// <param name="ReloadSucceeded">Whether the last reload, of whatever files, succeeded.</param>
public abstract record ServerLive(string Version, bool Ready, bool ReloadSucceeded)
{
    /// <summary>It has run its files for as long as it needs to do all the work that they give it.</summary>
    public bool HasSettled { get; init; }

    /// <summary>It answers inside its pod alone. Nothing here is its own word: it has had the time to load what is published.</summary>
    public bool IsAssumed { get; init; }
}
