using System.Text.Json.Nodes;
using GitOpsOperator.Domains.Etcd.Tests.Simulation;
using GitOpsOperator.TestKit.ModelChecks;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Verdicts;

/// <summary>Brings a simulated cluster into a lifecycle state, and then commits changes to its manifest.</summary>
internal sealed class ClusterScenario : IDisposable
{
    public const string Issuer = "company-ca";

    /// <summary>The number of simulated seconds after which a change counts as stuck.</summary>
    private const int TimeLimit = 300;

    private const string Version = "3.5.32";

    /// <summary>
    /// The setup for each lifecycle state. A state has three members only if quorum matters, because members slow down a run.
    /// </summary>
    public static readonly Dictionary<string, Action<ClusterScenario>> States = new()
    {
        ["new"] = _ => { },
        ["converged"] = cluster => cluster.Reach("{size: 3}"),
        ["upgrading"] = cluster => cluster.Reach("{size: 3}").Begin(new("{version: 3.5.33}"), seconds: 12),
        ["growing"] = cluster => cluster.Reach("{}").Begin(new("{size: 3}"), seconds: 3),
        ["repairing"] = cluster => cluster.Reach("{size: 3}").Inject(kubernetes => kubernetes.Wipe(1), seconds: 8),
        ["degraded"] = cluster =>
            cluster.Reach("{size: 3}").Inject(kubernetes => kubernetes.NodeDown(kubernetes.FindVolume(1)!.Node), seconds: 40),
        ["hibernated"] = cluster => cluster.Reach("{}").Reach("{hibernate: true}").Pass(seconds: 40),
        ["restored"] = cluster => cluster.Reach("{}").Reach("{restore: {file: snapshot-1.db}}").Reach("{restore: null}"),
        ["imported"] = cluster => cluster.StartImportSource().Reach($"{{importFrom: {{endpoint: '{ImportSource.ClientUrl}'}}}}"),
        ["secured"] = cluster => cluster.Reach("{tls: {}, auth: {users: [{name: client, roles: [root]}]}}"),
        ["deleting"] = cluster => cluster.Reach("{}").Begin(FieldChanges.All["deletion with volumes"], seconds: 0),
        ["undeleted"] = cluster => cluster.Reach("{}").Begin(FieldChanges.All["deletion"], seconds: 10).RemoveTombstone(),
    };

    private JsonObject _manifest = ManifestText
        .Parse(
            $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: orders, annotations: {example.com/team: orders} }
            spec: {size: 1, version: {{Version}}, storage: {size: 1Gi}, backup: {schedule: "0 3 * * *"} }
            """
        )
        .AsObject();

    public ClusterScenario(string state)
    {
        Day.Kubernetes.MakeIssuer(Issuer);
        foreach (var node in SimulatedKubernetes.NodeNames)
        {
            Day.Kubernetes.Label(node, "disk", "ssd");
        }

        States[state](this);
    }

    public SimulatedScenario Day { get; } = new(seed: 1) { IsPredictable = true };

    /// <summary>Whether a plan is also computed in each second of a change, because a pull request can be reviewed at any time.</summary>
    public bool PlansContinuously { get; set; }

    public Action? AfterEachSecond { get; set; }

    private JsonObject Annotations => _manifest["metadata"]!["annotations"]!.AsObject();

    public void Dispose() => Day.Dispose();

    /// <summary>Commits a change and runs it to its outcome. If the operator requests an approval, commits the approval too.</summary>
    public void Run(FieldChange change)
    {
        Commit(change);
        Finish();
        if (ApproveIfRequested())
        {
            Finish();
        }
    }

    /// <summary>
    /// Commits a change that cannot complete in the simulation, and any approval that it needs. The next commit discards the change.
    /// </summary>
    public void Try(FieldChange change)
    {
        var before = _manifest.DeepClone().AsObject();
        Day.IsPredictable = false;
        Commit(change);
        ApproveIfRequested();
        _manifest = before;
    }

    public void Commit(FieldChange change)
    {
        ManifestPatch.Merge(_manifest["spec"]!.AsObject(), ScenarioScript.ParseFields(change.Fields));
        if (change.Deletes)
        {
            Annotations[ClusterManifest.TombstoneAnnotation] = Day.Report?.Uid ?? "none";
        }

        Push();
    }

    private bool ApproveIfRequested()
    {
        if (Day.Broken is not null || Day.Report?.Blocker?.Approval is not { } digest)
        {
            return false;
        }

        Annotations[ClusterManifest.ApprovalAnnotation] = digest;
        Push();
        return true;
    }

    private ClusterScenario Reach(string fields)
    {
        Run(new(fields));
        Assert.True(Day.HasConverged, Day.Broken ?? Day.Transcript);
        return this;
    }

    private void Push()
    {
        Day.Commit(_manifest.ToYaml());
        Assert.Null(Day.ValidationError);
        if (Day.Broken is null && Day.LastPlan is var (facts, _) && WriteLoad.FindDifference(facts) is { } difference)
        {
            Day.Break("write-load-does-not-change-a-plan", difference);
        }
    }

    private void Finish()
    {
        for (var second = 0; second < TimeLimit && Day.Broken is null && !IsFinished(); second++)
        {
            if (PlansContinuously)
            {
                Day.NotePlan();
            }

            Day.Advance();
            AfterEachSecond?.Invoke();
        }

        Day.CheckOutcome();

        // A converged cluster may still be taking its first backup, which later changes restore.
        bool IsFinished() =>
            Day.IsAtRest || (Day.HasConverged && !Day.Kubernetes.Pods.Any(pod => pod.Metadata.Name == Day.Names.SnapshotPod));
    }

    private ClusterScenario Begin(FieldChange change, int seconds)
    {
        Commit(change);
        return Pass(seconds);
    }

    private void Inject(Action<SimulatedKubernetes> injectedFault, int seconds)
    {
        Day.Happen("a fault is injected", () => injectedFault(Day.Kubernetes));
        Pass(seconds);
    }

    public ClusterScenario Pass(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            Day.Advance();
            AfterEachSecond?.Invoke();
        }

        return this;
    }

    private ClusterScenario StartImportSource()
    {
        ImportSource.Start(Day.Etcd, Version);
        return Pass(seconds: 10);
    }

    /// <summary>Removes the tombstone annotation as part of the next commit.</summary>
    private void RemoveTombstone() => Annotations.Remove(ClusterManifest.TombstoneAnnotation);
}
