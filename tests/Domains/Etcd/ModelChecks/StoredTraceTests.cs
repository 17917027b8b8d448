namespace GitOpsOperator.Domains.Etcd.Tests.ModelChecks;

/// <summary>
/// Replays the traces that random walks have found. The replay is deterministic, so a failure indicates a code change instead of an unlucky
/// seed. <c>make test-storm</c> searches for new traces.
/// </summary>
public sealed class StoredTraceTests
{
    [Theory]
    [MemberData(nameof(Paths))]
    public void Every_step_is_safe_when_a_stored_trace_is_replayed(string path) =>
        Assert.Empty(ModelWalker.Replay(StoredTraces.Read(path), EtcdTestStates.Next));

    /// <summary>Verifies that each stored trace can still expose the bug that it was stored for.</summary>
    [Theory]
    [MemberData(nameof(OfWrongPlanners))]
    public void Faulty_planner_is_detected_by_its_stored_trace(string mutant, string property) =>
        Assert.Contains(
            property,
            ModelWalker.Replay(StoredTraces.Read(RandomWalkModelCheckTests.GetPath(mutant, property)), Mutants.Find(mutant)).Keys
        );

    [Fact]
    public void Trace_round_trips_through_its_text_format()
    {
        var way = new ModelTrace(new(5, 2, true, Faults: 2, First: 1, Foreign: 3), Ephemeral: true, ["settles", "1 is killed (2)"]);

        var read = ModelTrace.Parse($"# found by chance\n\n{way}");

        Assert.Equal(way.Turns, read.Turns);
        Assert.Equal(way.ToString(), read.ToString());
    }

    public static TheoryData<string> Paths() => [.. StoredTraces.All()];

    public static TheoryData<string, string> OfWrongPlanners() => RandomWalkModelCheckTests.WrongPlanners;
}
