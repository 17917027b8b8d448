using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// Simulates an etcd cluster, its clients and Kubernetes on one thread, with all randomness derived from one seed. The simulation can
/// advance between any two operator calls. Each call is checked against the true state.
/// </summary>
/// <remarks>
/// The model checks use the planner's own model, so they cannot find errors in that model. This simulation is independent of the model, and
/// its assertions use the true state instead of the operator's observations.
/// </remarks>
internal abstract partial class SimulatedWorld : IDisposable
{
    private const int MaxMessages = 80;

    /// <summary>The maximum number of callbacks to run in one batch. Only an endless loop reaches this limit.</summary>
    protected const int MaxCalls = 2_000;
    protected static readonly TimeSpan Round = TimeSpan.FromSeconds(1);

    private readonly Queue<string> _messages = new();
    private readonly Dictionary<int, long> _unresponsiveSince = [];
    private string? _lastMessage;
    private bool _moving;
    private bool _available;

#pragma warning disable CA5394 // The simulation must be reproducible from its seed and is not security-sensitive.
    protected SimulatedWorld(int seed)
    {
        Random = new(seed);
        Trust = new(Time);
        Etcd = new(Random) { TrustEachOther = Trust.AreConnected };
        SynchronizationContext.SetSynchronizationContext(Thread);
        Kubernetes = new(Random, Time, Etcd, Names);
    }

    public Random Random { get; }

    public SimulatedEtcd Etcd { get; }

    public SimulatedKubernetes Kubernetes { get; }

    public SimulatedTrust Trust { get; }

    public EtcdNames Names { get; } = new(EtcdTestStates.Orders);

    /// <summary>Members that the operator cannot reach.</summary>
    public HashSet<int> Unreached { get; } = [];

    /// <summary>Whether the operator's watches are stalled and deliver no events.</summary>
    public bool IsBlind { get; set; }

    /// <summary>The first property violation and the events that preceded it, or null if no property was violated.</summary>
    public string? Broken { get; private set; }

    public FakeTimeProvider Time { get; } = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

    protected SingleThread Thread { get; } = new();

    public virtual void Dispose() => SynchronizationContext.SetSynchronizationContext(null);

    public void Tell(string description)
    {
        if (description == _lastMessage)
        {
            return;
        }

        _lastMessage = description;
        _messages.Enqueue($"{Time.GetUtcNow():HH:mm:ss} {description}");
        if (_messages.Count > MaxMessages)
        {
            _messages.Dequeue();
        }
    }

    public void Break(string property, string how) =>
        Broken ??= $"{property}: {how}\n  members {string.Join(' ', Etcd.Members)}\n  {Etcd}\n  {string.Join("\n  ", _messages)}";

    public int? IndexOfPeer(string peerUrl) => Names.ParsePeerIndex(peerUrl);

    /// <summary>Returns the index of the member that a URL addresses, regardless of the port. Returns null for other URLs.</summary>
    protected int? IndexOf(string url) =>
        ImportSource.IndexOf(url) ?? Names.ParsePeerIndex($"{url[..url.LastIndexOf(':')]}:{EtcdNames.PeerPort}");

    protected static int Number(Group digits) => int.Parse(digits.ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture);

    /// <summary>Receives a notification for each change that the operator makes in Kubernetes or etcd.</summary>
    public virtual void NoteChange(string description) { }

    /// <summary>Runs after a write has taken effect, before the operator gets the response. Excludes etcd's users and roles.</summary>
    public virtual void AfterWrite(string description, string body = "") { }

    /// <summary>Whether the manifest requests the deletion of the cluster and its volumes.</summary>
    protected virtual bool IsGivenUp => false;

    /// <summary>Advances the members, Kubernetes and the clients by one round.</summary>
    protected void GoOn()
    {
        _moving = true;
        Etcd.Tick();
        Kubernetes.Tick();
        Etcd.Tick();
        var served = Kubernetes
            .Pods.Where(pod => pod.Metadata.Labels.TryGetValue(Drift.Owners.ObjectLabels.Role, out _))
            .Select(pod => Etcd.Running.FirstOrDefault(member => member.PodUid == pod.Metadata.Uid))
            .OfType<SimulatedMember>()
            .ToArray();
        for (var write = 0; write < 3 && served.Length > 0; write++)
        {
            Etcd.Write(served[Random.Next(served.Length)]);
        }

        Thread.RunDue(MaxCalls);
        _moving = false;
    }

    /// <summary>Occasionally advances the simulation between two operator calls.</summary>
    private void Meanwhile()
    {
        if (!_moving && Random.Next(12) == 0)
        {
            GoOn();
        }
    }
#pragma warning restore CA5394
}
