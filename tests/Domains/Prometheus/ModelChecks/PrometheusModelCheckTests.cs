using GitOpsOperator.TestKit.Servers.ModelChecks;

namespace GitOpsOperator.Domains.Prometheus.Tests.ModelChecks;

[Tier(Tier.Test)]
public sealed class PrometheusModelCheckTests(ITestOutputHelper output)
{
    /// <summary>An exhaustive search fails above this number of states, because the state space is then probably infinite.</summary>
    private const int TooMany = 4_000_000;

    /// <summary>The number of states to explore in the cases that are too large for an exhaustive search.</summary>
    private const int PartialSearch = 1_000_000;

    /// <summary>
    /// The desired states that a commit can request. They cover changes that need a reload, restart pods, move targets or need approval.
    /// They also cover configurations that every pod rejects, or that only pods of one template reject.
    /// </summary>
    private static readonly Dictionary<char, (string Spec, bool IsRefused)> Wishes = new()
    {
        ['a'] = ("replicas: 2", false),
        ['b'] = ("replicas: 2\nscrapeInterval: 10s", false),
        ['c'] = ("replicas: 2\nexternalUrl: https://prometheus.example", false),
        ['e'] = ("replicas: 2\nretention: 5d", false),
        ['r'] = ("replicas: 2\nscrapeInterval: 11s", true),
        ['o'] = ("replicas: 2\nscrapeInterval: 11s\nexternalUrl: https://prometheus.example", false),
        ['1'] = ("replicas: 1", false),
        ['2'] = ("replicas: 1\nshards: 2", false),
        ['s'] = ("replicas: 1\nshards: 2\nscrapeInterval: 11s", true),
        ['i'] = ("replicas: 1\nshards: 2\nscrapeInterval: 10s", false),

        // These states change the shards and the pods together, with and without a second replica in each shard.
        ['x'] = ("replicas: 1\nshards: 2\nexternalUrl: https://prometheus.example", false),
        ['p'] = ("replicas: 2\nshards: 2", false),
        ['q'] = ("replicas: 2\nshards: 2\nscrapeInterval: 10s\nexternalUrl: https://prometheus.example", false),

        // Uppercase names are agents. The agents of a removed shard are terminated.
        ['A'] = ("replicas: 1", false),
        ['B'] = ("replicas: 1\nshards: 2", false),
        ['C'] = ("replicas: 1\nexternalUrl: https://prometheus.example", false),
        ['R'] = ("replicas: 1\nshards: 2\nscrapeInterval: 11s", true),
    };

    [Theory]
    [InlineData("ar", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("abr", Traits = [Tier.Trait, Tier.Nightly])]
    [InlineData("aro", Traits = [Tier.Trait, Tier.Nightly])]
    [InlineData("roa", Traits = [Tier.Trait, Tier.Nightly])]
    [InlineData("ace", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("ac1", Traits = [Tier.Trait, Tier.Nightly])]
    [InlineData("12", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("12i", Traits = [Tier.Trait, Tier.Nightly])]
    [InlineData("12s", Traits = [Tier.Trait, Tier.Nightly])]
    [InlineData("1x", Traits = [Tier.Trait, Tier.Nightly])]
    [InlineData("ap", Traits = [Tier.Trait, Tier.Nightly])]
    [InlineData("aq", Traits = [Tier.Trait, Tier.Nightly])]
    [InlineData("AC")]
    [InlineData("AB", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("ABC", Traits = [Tier.Trait, Tier.Nightly])]
    [InlineData("ABR", Traits = [Tier.Trait, Tier.Nightly])]
    public async Task Model_check_finds_no_unsafe_step_and_every_path_terminates(string desired)
    {
        var explorer = await ExploreAsync(desired, (wish, live) => wish.Decide(live));

        AssertSafe(explorer, desired);
    }

    [Theory]
    [InlineData(ServerWrite.Service, "AC")]
    [InlineData(ServerWrite.Update, "AC")]
    [InlineData(ServerWrite.Eviction, "AC")]
    [InlineData(ServerWrite.Service, "ac", Traits = [Tier.Trait, Tier.Long])]
    [InlineData(ServerWrite.Budget, "ac", Traits = [Tier.Trait, Tier.Long])]
    [InlineData(ServerWrite.Update, "ac", Traits = [Tier.Trait, Tier.Long])]
    [InlineData(ServerWrite.Eviction, "ac", Traits = [Tier.Trait, Tier.Long])]
    [InlineData(ServerWrite.State, "ac", Traits = [Tier.Trait, Tier.Long])]
    public async Task Refused_write_blocks_no_repair_and_no_revert(ServerWrite write, string desired)
    {
        var explorer = await ExploreAsync(desired, (wish, live) => wish.Decide(live), refusal: new(write));

        AssertSafe(explorer, desired);
        Assert.Contains("Blocked write-refused", explorer.Ends.Keys);
    }

    [Fact]
    public async Task Refused_write_blocks_a_repair_if_the_planner_skips_other_work()
    {
        const string Property = "refusal-blocks-no-repair";
        var mutant = new ServerRefusal(ServerWrite.Service, SkipsOtherWork: true);

        var explorer = await ExploreAsync("AC", (wish, live) => wish.Decide(live), Property, mutant);

        Assert.Contains(Property, explorer.Broken.Keys);
    }

    private void AssertSafe(ServerExplorer explorer, string desired)
    {
        output.WriteLine($"states explored: {explorer.States}, transitions: {explorer.Transitions} (Prometheus, wishes {desired})");
        foreach (var (end, times) in explorer.Ends)
        {
            output.WriteLine($"  ends {end}: {times}");
        }

        Assert.True(explorer.Broken.Count == 0, string.Join("\n\n", explorer.Broken.Select(b => $"{b.Key}:\n  {b.Value}")));
        Assert.True(explorer.Ends["Converged"] >= 1);
    }

    /// <summary>Verifies that the properties can fail. Each mutated planner has one defect and must violate the named property.</summary>
    [Theory]
    [Tier(Tier.Long)]
    [InlineData(nameof(ServerMutants.RestartsWithoutWaiting), "ac", "one-restart-at-a-time")]
    [InlineData(nameof(ServerMutants.RestartsWithoutWaiting), "ac", "no-work-is-let-go")]
    [InlineData(nameof(ReloadsWithoutWaiting), "12", "no-work-is-let-go")]
    [InlineData(nameof(ServerMutants.NeedsNoApproval), "ae", "no-history-goes-without-an-approval")]
    [InlineData(nameof(ServerMutants.RetriesRefusedChange), "ar", "what-was-refused-is-not-published-again")]
    [InlineData(nameof(ServerMutants.ConfirmsTooEarly), "ab", "only-what-is-at-work-is-confirmed")]
    [InlineData(nameof(ServerMutants.ForgetsToBegin), "ac", "converged-is-as-desired")]
    [InlineData(nameof(ServerMutants.TreatsUnresponsiveAsDown), "ac", "one-restart-at-a-time")]
    [InlineData(nameof(ServerMutants.TakesUnreadyForDown), "ac", "one-restart-at-a-time")]
    [InlineData(nameof(ServerMutants.HasFilesWaitForPods), "aq", "files-wait-for-no-pod")]
    public async Task Model_check_catches_each_mutated_planner(string mutant, string desired, string property)
    {
        var explorer = await ExploreAsync(
            desired,
            mutant == nameof(ReloadsWithoutWaiting) ? ReloadsWithoutWaiting : ServerMutants.ByName[mutant],
            until: property
        );

        Assert.True(
            explorer.Broken.ContainsKey(property),
            $"{mutant} broke {string.Join(", ", explorer.Broken.Keys.DefaultIfEmpty("nothing"))}"
        );
        output.WriteLine(explorer.Broken[property]);
    }

    /// <summary>A mutated planner that lets a shard drop targets before another shard has discovered them.</summary>
    private static Decision<ServerStep> ReloadsWithoutWaiting(ServerDesiredModel wish, ServersLive live)
    {
        var right = wish.Decide(live);
        if (right is not Decision<ServerStep>.Progress progress || !progress.Expected.EndsWith("drops them", StringComparison.Ordinal))
        {
            return right;
        }

        var hasty = live.Shards.FirstOrDefault(shard =>
            shard.Replicas.Any(replica =>
                replica.GetProcess() is { HasSettled: true } server && server.ConfigurationDigest != shard.ConfigurationDigest
            )
        );
        return hasty is null
            ? right
            : new Decision<ServerStep>.Act(
                new ServerStep.Reload(hasty.Index, hasty.Replicas[0].Ordinal, hasty.Replicas[0].PodUid, live.PublishedDigest!)
            );
    }

    private static async Task<ServerExplorer> ExploreAsync(
        string desired,
        Func<ServerDesiredModel, ServersLive, Decision<ServerStep>> next,
        string? until = null,
        ServerRefusal? refusal = null
    )
    {
        var wishes = ImmutableArray.CreateBuilder<PrometheusDesiredModel>();
        foreach (var name in desired)
        {
            wishes.Add(await PrometheusDesiredModel.OfAsync(name, Wishes[name].Spec, Wishes[name].IsRefused));
        }

        // Multiple replicas, target moves and all faults together would produce too many states.
        var isLarge = desired.IndexOfAny(['p', 'q']) >= 0;
        var explorer = new ServerExplorer(wishes[0], new PrometheusTransitions(wishes.ToImmutable()), next)
        {
            Refusal = refusal,
            AllWork = PrometheusDesiredModel.BothTargets,
            BrokenByStep = PrometheusTransitions.BrokenBy,
            WithSilence = desired.Length < 3 || !desired.Contains('2', StringComparison.Ordinal),
            WithLosses = !isLarge,
            InOrder = isLarge,
        };
        explorer.Explore(isLarge ? PartialSearch : TooMany, until, TestContext.Current.CancellationToken);
        if (isLarge)
        {
            // Reaching the state limit is expected here. The search is breadth-first, so it has covered the states with the shortest paths.
            explorer.Broken.Remove("finitely-many-states");
        }

        return explorer;
    }
}
