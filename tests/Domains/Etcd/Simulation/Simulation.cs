using System.Globalization;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Decisions.Steps;
using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// Runs one reconcile pass in each round of the simulation. The operator's watches lag independently of each other, and the operator can
/// have one injected bug.
/// </summary>
internal sealed partial class Simulation : SimulatedWorld
{
    private readonly InjectedBug _flaw;
    private readonly IKubernetes _client;
    private SimulatedOperator _operator;
    private EtcdDesired _desired;
    private int _lives;

#pragma warning disable CA5394 // The simulation must be reproducible from its seed and is not security-sensitive.
    /// <param name="tls">The TLS settings for the entire run, or null for plaintext connections.</param>
    public Simulation(int seed, int size, InjectedBug? flaw = null, EtcdVersion? version = null, EtcdTls? tls = null)
        : base(seed)
    {
        _flaw = flaw ?? InjectedBug.None;
        _client = new SimulatedApi(Kubernetes.Store, Time, BeforeRequest, AfterRequest).Connect();
        _desired = Desired(size, version ?? SimulatedFaults.Versions[0], tls);
        _operator = Begin();
    }

    public Decision<EtcdStep>? Last { get; private set; }

    public int Steps { get; private set; }

    /// <summary>Whether the operator reports convergence and the true membership matches the desired size.</summary>
    public bool IsAsDesired =>
        Last is Decision<EtcdStep>.Converged
        && Etcd.Serving is { } leader
        && leader.Data.Members.Length == _desired.Spec.Size
        && leader.Data.Members.All(member => !member.IsLearner);

    public IReadOnlyCollection<string> Approvals => _desired.Approvals;

    public override void Dispose()
    {
        _operator.Dispose();
        _client.Dispose();
        base.Dispose();
    }

    public void Commit(Func<EtcdSpec, EtcdSpec> change)
    {
        var spec = change(_desired.Spec);
        var commit = string.Create(CultureInfo.InvariantCulture, $"commit-{++_lives}");
        _desired = (
            _desired with
            {
                Source = _desired.Source with { Commit = commit, BlobId = commit, Spec = spec },
            }
        ).WithEarlierVersionsFrom(_desired);
        Tell($"a commit wants {spec.Size}, etcd {spec.Version}, heartbeat {spec.Options.HeartbeatInterval}");
    }

    /// <summary>Adds a digest to the manifest's approval annotation.</summary>
    public void Approve(string digest) => _desired = _desired with { Approvals = [.. _desired.Approvals, .. digest.Split(", ")] };

    public void RestartOperator()
    {
        _operator.Dispose();
        _operator = Begin();
        Tell("the operator starts anew");
    }

    /// <summary>Advances the members, Kubernetes, the clients and the operator by one simulated second.</summary>
    public void Advance()
    {
        Time.Advance(Round);
        GoOn();
        NoteSilence();
        Observe();
        Await(PassAsync());
        CheckProperties();
    }

    private static EtcdDesired Desired(int size, EtcdVersion version, EtcdTls? tls) =>
        new(
            EtcdTestStates.Orders,
            new("default"),
            "https://git.example/desired.git",
            new(
                "commit-0",
                "etcd/orders.yaml",
                1,
                "commit-0",
                EtcdTestStates.Desired(size, version: version.ToString()).Spec with
                {
                    Tls = tls,
                }
            ),
            "incarnation"
        );

    private SimulatedOperator Begin() =>
        new(
            Kubernetes.Store,
            _client,
            (url, identity) => new SimulatedEndpoint(this, IndexOf(url), identity),
            url => IndexOf(url) is { } at ? Etcd.ConnectedTo(at, !Unreached.Contains(at)) : null,
            Time,
            string.Create(CultureInfo.InvariantCulture, $"operator-{++_lives}"),
            _flaw
        );

    protected override void BeforeRequest(HttpRequestMessage request)
    {
        _flaw.Send(request);
        base.BeforeRequest(request);
    }

    /// <summary>Delivers a random number of pending events from each watch.</summary>
    private void Observe()
    {
        foreach (var watch in _operator.Watches.Where(_ => !IsBlind))
        {
            while (Random.Next(10) > 0 && watch.ShowNext()) { }
        }

        Thread.RunDue();
    }

    private void Await(Task task)
    {
        while (true)
        {
            Thread.RunDue();
            if (task.IsCompleted)
            {
                task.GetAwaiter().GetResult();
                return;
            }

            // The operator is waiting for a timer, or for its own write to appear in the cache.
            Observe();
            if (!task.IsCompleted && !Thread.IsDue)
            {
                Time.Advance(Round / 2);
            }
        }
    }

    private async Task PassAsync()
    {
        var refused = Etcd.RefusesWrites;
        (EtcdLive Live, Decision<EtcdStep> Decision, StepOutcome? Outcome) pass;
        try
        {
            if (await _operator.PassAsync(_desired) is not { } looked)
            {
                return;
            }

            pass = looked;
        }
        catch (KubernetesCallException call)
        {
            Break("nothing-is-asked-of-kubernetes-that-it-refuses", call.Message);
            return;
        }

        if (refused && Etcd.RefusesWrites && _operator.ReportsReady)
        {
            Break("ready-means-that-clients-can-write", "an alarm keeps them from it");
        }

        Last = pass.Decision;
        Note(pass.Live);
        if (pass.Decision is not Decision<EtcdStep>.Act { Step: var step })
        {
            Tell(Words(pass.Decision));
            return;
        }

        Steps++;
        Tell($"  operator: {Words(step)}{(pass.Outcome is StepOutcome.NotYet notYet ? $", not yet: {notYet.Reason}" : "")}");
    }

    private static string Words(Decision<EtcdStep> decision) =>
        decision switch
        {
            Decision<EtcdStep>.Blocked { Cause: var by } => $"blocked by {by.Rule}: {by.Reason}",
            Decision<EtcdStep>.Refused { Cause: var by } => $"refused by {by.Rule}: {by.Reason}",
            Decision<EtcdStep>.Progress { Expected: var expected } => $"waits for {expected}",
            _ => "converged",
        };

    private static string Words(EtcdStep step) => step is EtcdStep.WriteRecord write ? $"record: {write.Reason}" : step.ToString();
}
#pragma warning restore CA5394
