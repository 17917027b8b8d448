namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>The result of a simulation run.</summary>
/// <param name="Broken">A description of the first property violation, or null if no property was violated.</param>
/// <param name="Downgrades">The number of completed downgrades to the previous minor version.</param>
internal sealed record SimulationEnd(string? Broken, int Writes, int Steps, int Downgrades);

/// <summary>
/// Creates a cluster, injects faults and then ends the faults. The cluster must converge again without losing an acknowledged write. The
/// run finishes with fault-free changes, for which the operator must follow its plans.
/// </summary>
internal static class SimulationRun
{
    private const int BootstrapLimit = 300;

    /// <param name="from">
    /// The initial version for a run with frequent upgrades and downgrades, or null for a run with rare version changes.
    /// </param>
    public static SimulationEnd Of(int seed, int disturbed, int settling, InjectedBug? flaw = null, EtcdVersion? from = null)
    {
        using var run = new Simulation(seed, size: 1 + (2 * (seed % 3)), flaw, from, seed % 2 == 0 ? new EtcdTls() : null);
        for (var round = 0; round < BootstrapLimit && run.Broken is null && !run.IsAsDesired; round++)
        {
            run.Advance();
        }

        var faults = new SimulatedFaults(run, betweenReleases: from is not null);
        var person = new SimulatedAdministrator(run);
        for (var round = 0; round < disturbed && run.Broken is null; round++)
        {
            faults.Advance();
            run.Advance();
            person.Respond();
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

        run.CheckPlans();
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

    private static void Settle(Simulation run, SimulatedAdministrator person, int rounds)
    {
        var quiet = 0;
        for (var round = 0; round < rounds && run.Broken is null && quiet < 3; round++)
        {
            run.Advance();
            person.Respond();
            quiet = run.IsAsDesired ? quiet + 1 : 0;
        }

        if (quiet == 0)
        {
            run.Break("all-comes-to-rest-as-desired", "it does not");
        }
    }
}
