using System.Globalization;
using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Tests.Planning;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// A cluster, its clients and Kubernetes, all in this process, on one thread and by one seed. Between any two calls of an operator the
/// world goes on. What is true is known here, so each call is judged by it.
/// </summary>
/// <remarks>
/// The model checks use the planner's own model, so they cannot find errors in that model. This simulation is independent of the model, and
/// its assertions use the true state instead of the operator's observations.
/// </remarks>
internal abstract partial class SimulatedWorld : IDisposable
{
    private const int Remembered = 80;

    /// <summary>Calls that nobody needs at one moment. Who makes more would never come to an end.</summary>
    protected const int MostCalls = 2_000;
    protected static readonly TimeSpan Round = TimeSpan.FromSeconds(1);

    private readonly Queue<string> _told = new();
    private readonly Dictionary<int, long> _silentSince = [];
    private string? _said;
    private bool _moving;
    private bool _available;

#pragma warning disable CA5394 // A run that can be repeated is what is needed; nothing here is secret.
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

    public EtcdNames Names { get; } = new(Scene.Orders);

    /// <summary>Members that the operator cannot reach.</summary>
    public HashSet<int> Unreached { get; } = [];

    /// <summary>The watches of the operator report nothing new.</summary>
    public bool IsBlind { get; set; }

    /// <summary>The first property that was broken, with what happened before; null while all hold.</summary>
    public string? Broken { get; private set; }

    protected FakeTimeProvider Time { get; } = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

    protected SingleThread Thread { get; } = new();

    public virtual void Dispose() => SynchronizationContext.SetSynchronizationContext(null);

    public void Tell(string what)
    {
        if (what == _said)
        {
            return;
        }

        _said = what;
        _told.Enqueue($"{Time.GetUtcNow():HH:mm:ss} {what}");
        if (_told.Count > Remembered)
        {
            _told.Dequeue();
        }
    }

    public void Break(string property, string how) =>
        Broken ??= $"{property}: {how}\n  members {string.Join(' ', Etcd.Members)}\n  {Etcd}\n  {string.Join("\n  ", _told)}";

    public int? IndexOfPeer(string peerUrl) => Names.IndexOfPeerUrl(peerUrl);

    /// <summary>The member that a URL of any of its ports is of.</summary>
    protected int? IndexOf(string url) => Names.IndexOfPeerUrl($"{url[..url.LastIndexOf(':')]}:{EtcdNames.PeerPort}");

    protected static int Number(Group digits) => int.Parse(digits.ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture);

    /// <summary>Hears of each change that the operator makes, in Kubernetes or in etcd.</summary>
    public virtual void NoteChange(string what) { }

    /// <summary>Whether git says that the cluster goes with all that it has stored.</summary>
    protected virtual bool IsGivenUp => false;

    /// <summary>The members, Kubernetes and the clients go on.</summary>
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

        Thread.RunDue(MostCalls);
        _moving = false;
    }

    /// <summary>Between two calls of the operator.</summary>
    private void Meanwhile()
    {
        if (!_moving && Random.Next(12) == 0)
        {
            GoOn();
        }
    }
#pragma warning restore CA5394
}
