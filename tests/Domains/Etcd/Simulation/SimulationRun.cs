using GitOpsOperator.Domains.Etcd.Spec;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>What came of a run.</summary>
/// <param name="Broken">The first property that did not hold, and how; null where all did.</param>
/// <param name="Downgrades">How often a cluster has gone back to the minor release before.</param>
internal sealed record SimulationEnd(string? Broken, int Writes, int Steps, int Downgrades);

/// <summary>
/// A cluster is founded, things go wrong, all heals, and it has to be as desired again with all that was written. From then on nothing goes
/// wrong, and what is planned is what is done.
/// </summary>
internal static class SimulationRun
{
    private const int Founding = 300;

    /// <param name="from">The release that commits go back and on from; null where they hardly ever ask for another.</param>
    public static SimulationEnd Of(int seed, int disturbed, int settling, Flaw? flaw = null, EtcdVersion? from = null)
    {
        using var run = new Simulation(seed, size: 1 + (2 * (seed % 3)), flaw, from, seed % 2 == 0 ? new EtcdTls() : null);
        for (var round = 0; round < Founding && run.Broken is null && !run.IsAsDesired; round++)
        {
            run.Advance();
        }

        var faults = new SimulatedFaults(run, betweenReleases: from is not null);
        var person = new SimulatedPerson(run);
        for (var round = 0; round < disturbed && run.Broken is null; round++)
        {
            faults.Advance();
            run.Advance();
            person.Answer();
        }

        faults.End();
        run.Tell("all is healed");
        Settle(run, person, settling);

        run.Calm();
        foreach (var change in Changes)
        {
            run.Commit(change);
            Settle(run, person, settling);
        }

        run.JudgePlans();
        return new(run.Broken, run.Etcd.Writes, run.Steps, run.Etcd.Downgrades);
    }

    private static Func<EtcdSpec, EtcdSpec>[] Changes =>
        [
            spec => spec with { Size = spec.Size == 5 ? 3 : spec.Size + 2 },
            spec =>
                spec with
                {
                    Size = spec.Size == 1 ? 3 : spec.Size - 2,
                    Options = spec.Options with { HeartbeatInterval = 90 },
                    Pods = spec.Pods with { Labels = """{"team":"orders"}""" },
                },
        ];

    private static void Settle(Simulation run, SimulatedPerson person, int rounds)
    {
        var quiet = 0;
        for (var round = 0; round < rounds && run.Broken is null && quiet < 3; round++)
        {
            run.Advance();
            person.Answer();
            quiet = run.IsAsDesired ? quiet + 1 : 0;
        }

        if (quiet == 0)
        {
            run.Break("all-comes-to-rest-as-desired", "it does not");
        }
    }
}
