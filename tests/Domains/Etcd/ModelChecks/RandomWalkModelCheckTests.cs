using GitOpsOperator.TestKit.Runs;

namespace GitOpsOperator.Domains.Etcd.Tests.ModelChecks;

/// <summary>
/// Uses random walks for scopes that are too large for an exhaustive model check: seven members, or an import with resizing and two
/// simultaneous faults. Failing traces are stored in <c>ModelChecks/ways/found</c> and replayed by <see cref="StoredTraceTests"/>.
/// </summary>
[Tier(Tier.Storm)]
public sealed class RandomWalkModelCheckTests(ITestOutputHelper output)
{
    private const int Turns = 200_000;

    /// <summary>
    /// The faulty planners that violate a property in a single step. <see cref="MutantModelCheckTests"/> covers the remaining properties.
    /// </summary>
    public static TheoryData<string, string> WrongPlanners =>
        new()
        {
            { nameof(Mutants.GateOff), "quorum-is-kept" },
            { nameof(Mutants.GateOff), "one-restart-at-a-time" },
            { nameof(Mutants.LeaderFirst), "the-leader-hands-over-first" },
            { nameof(Mutants.RestartsUnannounced), "a-restart-is-recorded" },
            { nameof(Mutants.AcceptsAnyVersion), "versions-within-one-minor" },
            { nameof(Mutants.TwoLearners), "one-learner-at-a-time" },
            { nameof(Mutants.ForgetsNodes), "none-whose-node-may-come-back-is-replaced" },
            { nameof(Mutants.DeletesWhatAnyListLacks), "no-listed-member-is-stopped" },
            { nameof(Mutants.CountsWhatCouldNotAnswer), "none-that-could-not-answer-is-replaced" },
            { nameof(Mutants.HealthyFirst), "the-dead-leave-before-the-healthy" },
            { nameof(Mutants.RemovesBeforeMoving), "leadership-leaves-before-the-member" },
            { nameof(Mutants.ServesLearners), "clients-only-to-sealed-voters" },
            { nameof(Mutants.StartsUnsealedAgain), "no-unsealed-start-after-the-first" },
            { nameof(Mutants.PromotesAtOnce), "only-the-ready-are-promoted" },
            { nameof(Mutants.PromotesAtHalf), "only-the-ready-are-promoted" },
            { nameof(Mutants.StopsBeforeRemoving), "no-listed-member-is-stopped" },
            { nameof(Mutants.TakesTheEndingForBack), "only-another-pod-is-back" },
            { nameof(Mutants.RemovesWhoAnswersAgain), "one-that-answers-again-stays" },
            { nameof(Mutants.RetainsNothing), "a-replaced-volume-goes-last" },
            { nameof(Mutants.ReleasesEarly), "a-replaced-volume-goes-last" },
            { nameof(ImportMutants.RemovesTheLeader), "leadership-leaves-before-the-member" },
            { nameof(ImportMutants.SendsOthersAwayFirst), "others-leave-last-and-the-dead-first" },
        };

    internal static string GetPath(string mutant, string property) => Path.Combine(mutant, $"{property}.txt");

    [Fact]
    public void Every_step_is_safe_in_random_walks_with_seven_members()
    {
        AssertSafe(new(7, 3, true, Faults: 2), walks: 50, maxVoters: 7);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    public void Every_step_is_safe_in_random_walks_of_an_import(int foreign)
    {
        AssertSafe(new(5, 2, true, Faults: 2, Foreign: foreign), walks: 5, maxVoters: 1);
    }

    /// <summary>Verifies that a random walk can detect violations, by running planners with deliberate bugs.</summary>
    [Theory]
    [MemberData(nameof(WrongPlanners))]
    public void Faulty_planner_is_detected_by_a_random_walk(string mutant, string property)
    {
        var isImport = ImportMutants.ByName.ContainsKey(mutant);
        var scope = isImport ? new Scope(1, 1, false, Foreign: 3) : new Scope(3, 3, true, Faults: 2);
        for (var seed = 1; seed <= 200; seed++)
        {
            // A walk may violate a different property first. In that case, try the next seed.
            if (
                new RandomWalk(Mutants.Find(mutant), scope, seed).Walk(Turns / 10, TestContext.Current.CancellationToken)
                    is var (broken, way)
                && broken == property
            )
            {
                output.WriteLine(way.ToString());
                StoredTraces.Update(GetPath(mutant, property), way);
                return;
            }
        }

        Assert.Fail($"{mutant} never broke {property} first");
    }

    private void AssertSafe(Scope scope, int walks, int maxVoters)
    {
        var seed = TestSeed.Choose();
        output.WriteLine($"walks: {walks}, turns: {walks * Turns}");
        for (var walk = seed; walk < seed + walks; walk++)
        {
            var random = new RandomWalk(EtcdTestStates.Next, scope, walk);
            if (random.Walk(Turns, TestContext.Current.CancellationToken) is var (property, way))
            {
                StoredTraces.Update(Path.Combine("found", $"{property}-{walk}.txt"), way);
                Assert.Fail($"{property} is broken, TEST_SEED={walk}; UPDATE_WAYS=1 stores the way:\n{way}");
            }

            output.WriteLine($"seed {walk}: as desired {random.Arrivals} times, {random.MaxVoters} voters at most");
            Assert.True(random.Arrivals > 0 && random.MaxVoters >= maxVoters, "the walk came nowhere");
        }
    }
}
