using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Plans.Text;
using GitOpsOperator.Reconcile.Status;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// Simulates a cluster from the user's perspective. Scenarios commit valid or invalid manifests as text. The complete etcd domain runs with
/// its real reconcile loop, and only persisted state survives an operator restart.
/// </summary>
internal sealed partial class SimulatedScenario : SimulatedWorld
{
    private const string Repository = "https://git.example/desired.git";
    private const string Path = "etcd/orders.yaml";

    /// <summary>
    /// The maximum number of changes or cache updates in one simulated second. Exceeding the limit indicates an endless loop.
    /// </summary>
    private const int MaxChanges = 300;

    /// <summary>The maximum interval between two observations of an idle cluster.</summary>
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(35);

    private readonly ManifestReader _reader = new([new EtcdClusterKind()]);
    private readonly bool _secrets;
    private readonly string? _image;
    private readonly WindowInvariant _windowInvariant;
    private SimulatedProcess _process;
    private string _text = "";
    private string _commit = "";
    private DesiredState _read = new([], []);
    private RecordedClusterStatus? _known;
    private int _count;
    private int _changes;
    private long _lastChange;
    private string _lastStatus = "";
    private long _lastChangeAt;
    private string? _noReasonToWrite;

    /// <param name="secrets">Whether the operator may manage certificates.</param>
    /// <param name="image">The operator's own image. Without it, the snapshot pod does not test a new etcd version.</param>
    public SimulatedScenario(int seed, bool secrets = true, string? image = null)
        : base(seed)
    {
        _secrets = secrets;
        _image = image;
        Etcd.IsCalm = true;
        Kubernetes.SpreadsPods = true;
        Etcd.MayGoBack = () => Document is { } document && (IsGivenUp || !document.Approvals.IsEmpty);
        Etcd.GetQuota = member => WindowInvariant.GetQuota(Kubernetes.Pods.FirstOrDefault(pod => pod.Metadata.Uid == member.PodUid));
        _windowInvariant = new(this);
        _process = Begin();
    }

    /// <summary>The last valid manifest that was committed, or null if no valid manifest has been committed.</summary>
    public EtcdClusterManifest? Document { get; private set; }

    public ClusterReport? Report => _process.Control.Report;

    public SimulatedWindow Window { get; } = new();

    /// <summary>The text that a simulated admission webhook rejects in any write request, or null to allow all requests.</summary>
    public string? Refused { get; set; }

    /// <summary>
    /// Whether the operator is idle. An idle operator has no change in progress, and has not written or reported anything new recently.
    /// </summary>
    public bool IsAtRest =>
        Time.GetElapsedTime(Math.Max(_lastChange, _lastChangeAt)) >= Quiet
        && (Document is null || (_process.Control.IsCurrent && Report is { Phase: not ClusterPhase.Progressing }));

    protected override bool IsGivenUp => Document is { Tombstone: not null, DeletesVolumes: true };

    public override void Dispose()
    {
        End();
        base.Dispose();
    }

    /// <summary>Commits new content for the manifest file.</summary>
    public void Commit(string text)
    {
        _text = text;
        _commit = string.Create(CultureInfo.InvariantCulture, $"commit-{++_count}");
        _read = _reader.Read([new SourceFile(Path, BlobId(text), Encoding.UTF8.GetBytes(text))]);
        if (_read.Manifests is [EtcdClusterManifest document])
        {
            _windowInvariant.NoteCommit();
            Document = document;
            _noReasonToWrite = null;
            _lastChange = Time.GetTimestamp();
        }
        else if (IsAtRest)
        {
            _noReasonToWrite = "a-document-that-cannot-be-read";
        }

        PlanCommit();
        Follow();
    }

    /// <summary>The first validation error in the current manifest, or null if the manifest is valid.</summary>
    public Finding? ValidationError => _read.Findings.FirstOrDefault(finding => finding.Severity == FindingSeverity.Error);

    public void Restart()
    {
        if (IsAtRest)
        {
            _noReasonToWrite = "a-restart";
        }

        End();
        _process = Begin();
        Follow();
    }

    public void RequestPodRestart() =>
        Happen("a restart is requested", () =>
            _process.RestartAnnotation = RestartRequests.AddAndDropExpired(null, Report!.Cluster, Time.GetUtcNow().UtcDateTime)
        );

    /// <summary>Runs an external event. The operator is allowed to make changes in response.</summary>
    public void Happen(string description, Action happen)
    {
        _noReasonToWrite = null;
        _lastChange = Time.GetTimestamp();
        DiscardPlans();
        Tell(description);
        happen();
    }

    public override void NoteChange(string description)
    {
        ThrowIfCrashed();
        _lastChange = Time.GetTimestamp();
        Tell($"    {description}");
        if (_noReasonToWrite is { } reason)
        {
            Break($"{reason}-writes-nothing", description);
        }

        if (++_changes > MaxChanges)
        {
            Break("an-operator-comes-to-an-end", $"it has changed something {MaxChanges} times within a second");
            throw new InvalidOperationException("The run is over");
        }
    }

    /// <summary>Changes an object manually, like <c>kubectl edit</c>.</summary>
    public void Edit(ResourceKind kind, string name, JsonObject change)
    {
        using var api = new SimulatedApi(Kubernetes.Store, Time, _ => { }, _ => { });
        var root = kind.Group.Length == 0 ? "api" : "apis";
        var path = $"{root}/{kind.ApiVersion}/namespaces/{SimulatedKubernetes.Namespace}/{kind.Plural}/{name}?fieldManager=kubectl-edit";
        using var client = new HttpClient(api, disposeHandler: false);
        using var patch = new StringContent(change.ToJsonString(), Encoding.UTF8, "application/merge-patch+json");
        using var response = client.PatchAsync(new Uri($"http://simulated/{path}"), patch).GetAwaiter().GetResult();
        response.EnsureSuccessStatusCode();
    }

    /// <summary>Advances the simulation by one second.</summary>
    public void Advance()
    {
        _changes = 0;
        Time.Advance(Round);
        GoOn();
        NoteSilence();
        RestartIfCrashed();
        Pump();
        CheckProperties();
        CheckDriftAfterCrash();
        _windowInvariant.Check(Window.IsOpen);
        CheckVerdicts();
        if (Report is { } report)
        {
            var status = $"  {report.Phase}: {(report.Activity.Length > 0 ? report.Activity : report.Summary)}";
            if (status != _lastStatus)
            {
                _lastStatus = status;
                _lastChangeAt = Time.GetTimestamp();
                Tell(status);
            }

            _known = report.Uid is { } uid
                ? new(uid, report.NextMember) { Revision = report.Revision, IsSuspended = report.Phase == ClusterPhase.Suspended }
                : _known;
        }
    }

    /// <summary>Advances the simulation until the operator is idle or the specified number of rounds has passed.</summary>
    public void Rest(int rounds)
    {
        for (var round = 0; round < rounds && Broken is null && !IsAtRest; round++)
        {
            Advance();
        }
    }

    /// <summary>Returns the text of the plan for the last valid manifest, or null if the plan has no steps.</summary>
    public string? Plan() => ComputePlan() is { Steps.IsEmpty: false } forecast ? PlanText.Render(forecast) : null;

    private PlanForecast ComputePlan()
    {
        var plan = _process.Runtime.PlanAsync(Document!, Source(), CancellationToken.None);
        for (var round = 0; round < 10 && !plan.IsCompleted; round++)
        {
            Pump();
        }

        // Without an earlier observation, the plan waits for the end of an election.
        while (!plan.IsCompleted)
        {
            Time.Advance(Round / 10);
            Pump();
        }

        return plan.GetAwaiter().GetResult().Conclude();
    }

    /// <summary>Simulates the removal of the manifest from Git. Afterward, the operator no longer reconciles the cluster.</summary>
    public void Forget()
    {
        End();
        _process = Begin();
    }

    /// <summary>Runs the periodic certificate renewal for a cluster that has no manifest.</summary>
    public ImmutableArray<CertificateReport> Renew()
    {
        var renewal = _process.Runtime.RenewCertificatesAsync(Names.Cluster, CancellationToken.None);
        while (!renewal.IsCompleted)
        {
            Pump();
            Time.Advance(Round / 10);
        }

        return renewal.GetAwaiter().GetResult();
    }

    private static string BlobId(string text) => Convert.ToHexStringLower(ComputeSha1(text));

#pragma warning disable CA5350 // Git uses SHA-1 for blob IDs.
    private static byte[] ComputeSha1(string text) => SHA1.HashData(Encoding.UTF8.GetBytes(text));
#pragma warning restore CA5350

    /// <summary>
    /// Passes the current revision to the reconcile loop, as the operator does. If the manifest is invalid, the cluster keeps its accepted
    /// spec.
    /// </summary>
    private void Follow()
    {
        if (_text.Length == 0)
        {
            return;
        }

        if (_read.Manifests is [var document])
        {
            _process.Control.SetDesired(document, Source());
        }
        else
        {
            var blocker = new Blocker(ReconcileBlockers.ManifestUnusable, $"{ValidationError}", "Correct it");
            _process.Control.TryKeepAcceptedManifest(Source() with { HoldReason = blocker });
        }

        Pump();
    }

    private ManifestRevision Source() => new(Repository, _commit) { RecordedStatus = _known };

    private SimulatedProcess Begin() =>
        new(
            Kubernetes,
            new SimulatedApi(Kubernetes.Store, Time, BeforeRequest, AfterRequest) { Refused = () => Refused },
            (url, identity) => new SimulatedEndpoint(this, IndexOf(url), identity),
            url => IndexOf(url) is { } at ? Etcd.ConnectedTo(at, !Unreached.Contains(at)) : null,
            Time,
            string.Create(CultureInfo.InvariantCulture, $"operator-{++_count}"),
            Window,
            _secrets,
            _image
        );

    private void End()
    {
        Window.Forget();
        _process.Stop();
        for (var round = 0; round < 60 && !_process.HasEnded && Broken is null; round++)
        {
            Pump();
            Time.Advance(Round);
        }

        _process.Dispose();
    }

    /// <summary>Runs all pending operator work without advancing the clock.</summary>
    public void Pump()
    {
        for (var look = 0; look < MaxChanges && Broken is null; look++)
        {
            Thread.RunDue(MaxCalls);
            if (IsBlind || !_process.Show())
            {
                return;
            }
        }

        Break("an-operator-comes-to-an-end", $"it goes on and on at one moment: {Report?.Activity}");
    }
}
