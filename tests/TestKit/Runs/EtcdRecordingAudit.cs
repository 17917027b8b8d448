using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Reconcile.Engine.Loop.Recording;
using GitOpsOperator.TestKit.Etcd;
using GitOpsOperator.TestKit.ModelChecks;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>Checks the operator's recording against its plans and the model. An operator in a pod keeps no recording to check.</summary>
internal sealed class EtcdRecordingAudit(SandboxRun sandbox)
{
    private DateTimeOffset? _disturbedAt;

    /// <summary>Records that the test is about to change the cluster directly. The operator's plans cannot predict such a change.</summary>
    public void MarkDisturbed()
    {
        sandbox.MayHaveDrift = true;

        // The recording ends when the operator is uninstalled, so later faults must not relax its checks.
        if (!sandbox.IsOperatorUninstalled)
        {
            _disturbedAt ??= TimeProvider.System.GetUtcNow();
        }
    }

    /// <summary>Asserts that the operator carried out the plans that it showed.</summary>
    public async Task AssertPlansKeptAsync(CancellationToken cancellationToken)
    {
        var plans = EtcdPlans.Evaluate(await ReadPassesAsync(cancellationToken), _disturbedAt);
        TestContext.Current.TestOutputHelper?.WriteLine($"plans that were carried out as they were shown: {plans.Kept}");
        Assert.True(plans.Broken.Count == 0, string.Join('\n', plans.Broken));
    }

    /// <summary>Asserts that the planner and the model agree with each recorded observation and decision.</summary>
    public async Task AssertModelAgreesAsync(CancellationToken cancellationToken)
    {
        foreach (var passes in (await ReadPassesAsync(cancellationToken)).GroupBy(pass => pass.Cluster))
        {
            var recorded = new RecordedRun([.. passes], _disturbedAt is not null);
            var disagreements = recorded.Disagreements().ToList();
            TestContext.Current.TestOutputHelper?.WriteLine(
                $"replayed in the model: {recorded.Transitions} transitions{(_disturbedAt is null ? "" : ", disturbed")}"
            );
            Assert.True(disagreements.Count == 0, $"{passes.Key}:\n{string.Join('\n', disagreements.Take(20))}");
        }
    }

    private async Task<IReadOnlyList<RecordedPass<EtcdFacts>>> ReadPassesAsync(CancellationToken cancellationToken) =>
        File.Exists(sandbox.Recording) ? await RecordingFile.ReadAsync<EtcdFacts>(sandbox.Recording, "etcd", cancellationToken) : [];
}
