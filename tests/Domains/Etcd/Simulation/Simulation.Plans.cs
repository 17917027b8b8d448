using GitOpsOperator.Reconcile.Engine.Loop.Recording;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary><content>Checks that the operator follows its plans while no faults occur.</content></summary>
internal sealed partial class Simulation
{
    private List<RecordedPass<EtcdFacts>>? _passes;
    private EtcdDesired? _planned;

    /// <summary>
    /// Disables spontaneous leader changes and starts recording reconcile passes. From this point, the operator must follow its plans.
    /// </summary>
    public void Calm()
    {
        Etcd.IsCalm = true;
        _passes = [];
    }

    /// <summary>Records a reconcile pass. At each commit, the plan must terminate, even if it starts in the middle of a fault.</summary>
    private void Note(EtcdLive live)
    {
        _passes?.Add(new(Time.GetUtcNow(), live.Cluster.ToString(), Decision: "", new(_desired, live)));
        if (ReferenceEquals(_planned, _desired) || _flaw != InjectedBug.None)
        {
            return;
        }

        _planned = _desired;
        try
        {
            EtcdForecast.ComputePlan(_desired, live);
        }
        catch (InvalidOperationException error)
        {
            Break("a-plan-terminates", error.Message);
        }
    }

    public void CheckPlans()
    {
        if (EtcdPlans.Evaluate(_passes ?? []).Broken is [var broken, ..])
        {
            Break("a-plan-is-kept", broken);
        }
    }
}
