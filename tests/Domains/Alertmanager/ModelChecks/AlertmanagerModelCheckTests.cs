namespace GitOpsOperator.Domains.Alertmanager.Tests.ModelChecks;

[Tier(Tier.Test)]
public sealed class AlertmanagerModelCheckTests(ITestOutputHelper output)
{
    private const int TooMany = 1_000_000;
    private const string Volume = "storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}";
    private const string Other = AlertmanagerTestStates.Base + "- name: other\n";

    /// <summary>
    /// The desired states that a commit can request. They cover changes that need a reload, restart pods, are rejected or would lose a
    /// silence.
    /// </summary>
    private static readonly Dictionary<char, (string Spec, string Text, bool IsRefused)> Wishes = new()
    {
        ['a'] = ("replicas: 2", AlertmanagerTestStates.Base, false),
        ['b'] = ("replicas: 2", Other, false),
        ['c'] = ("replicas: 2\nlogLevel: debug", AlertmanagerTestStates.Base, false),
        ['r'] = ("replicas: 2", AlertmanagerTestStates.Base + "# refused\n", true),
        ['1'] = ("replicas: 1", AlertmanagerTestStates.Base, false),
        ['d'] = ("replicas: 1\nlogLevel: debug", Other, false),
        ['v'] = ($"replicas: 2\n{Volume}", AlertmanagerTestStates.Base, false),
        ['w'] = ($"replicas: 1\n{Volume}", AlertmanagerTestStates.Base, false),
        ['g'] = ("replicas: 2\nclusterLabel: other", AlertmanagerTestStates.Base, false),
    };

    [Theory]
    [InlineData("ar", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("ac")]
    [InlineData("1d", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("abr", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("abc", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("ac1", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("av", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("1w", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("ag", Traits = [Tier.Trait, Tier.Long])]
    public async Task Model_check_finds_no_silence_loss_and_every_path_terminates(string desired)
    {
        var explorer = await ExploreAsync(desired, (wish, live) => wish.Decide(live));

        AssertSafe(explorer, desired);
    }

    [Theory]
    [InlineData(ServerWrite.Budget, "ac")]
    [InlineData(ServerWrite.Service, "ac", Traits = [Tier.Trait, Tier.Long])]
    [InlineData(ServerWrite.Update, "ac", Traits = [Tier.Trait, Tier.Long])]
    [InlineData(ServerWrite.Eviction, "ac", Traits = [Tier.Trait, Tier.Long])]
    [InlineData(ServerWrite.State, "ac", Traits = [Tier.Trait, Tier.Long])]
    [InlineData(ServerWrite.Service, "ab", Traits = [Tier.Trait, Tier.Long])]
    [InlineData(ServerWrite.State, "ab", Traits = [Tier.Trait, Tier.Long])]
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

        var explorer = await ExploreAsync("ac", (wish, live) => wish.Decide(live), Property, mutant);

        Assert.Contains(Property, explorer.Broken.Keys);
    }

    private void AssertSafe(ServerExplorer explorer, string desired)
    {
        output.WriteLine($"states explored: {explorer.States}, transitions: {explorer.Transitions} (Alertmanager, wishes {desired})");
        foreach (var (end, times) in explorer.Ends)
        {
            output.WriteLine($"  ends {end}: {times}");
        }

        Assert.True(explorer.Broken.Count == 0, string.Join("\n\n", explorer.Broken.Select(b => $"{b.Key}:\n  {b.Value}")));
        Assert.True(explorer.Ends["Converged"] >= 1);
    }

    [Theory]
    [Tier(Tier.Long)]
    [InlineData(nameof(ServerMutants.RestartsWithoutWaiting), "ac", "no-work-is-let-go")]
    [InlineData(nameof(ServerMutants.TreatsUnresponsiveAsDown), "ac", "one-restart-at-a-time")]
    [InlineData(nameof(ServerMutants.TakesUnreadyForDown), "ac", "one-restart-at-a-time")]
    [InlineData(nameof(ServerMutants.RetriesRefusedChange), "ar", "what-was-refused-is-not-published-again")]
    [InlineData(nameof(ServerMutants.ConfirmsTooEarly), "ab", "only-what-is-at-work-is-confirmed")]
    [InlineData(nameof(ServerMutants.NeedsNoApproval), "ag", "no-work-is-let-go")]
    public async Task Model_check_catches_each_mutated_planner(string mutant, string desired, string property)
    {
        var explorer = await ExploreAsync(desired, ServerMutants.ByName[mutant], until: property);

        Assert.True(
            explorer.Broken.ContainsKey(property),
            $"{mutant} broke {string.Join(", ", explorer.Broken.Keys.DefaultIfEmpty("nothing"))}"
        );
        output.WriteLine(explorer.Broken[property]);
    }

    private static async Task<ServerExplorer> ExploreAsync(
        string desired,
        Func<ServerDesiredModel, ServersLive, Decision<ServerStep>> next,
        string? until = null,
        ServerRefusal? refusal = null
    )
    {
        var wishes = ImmutableArray.CreateBuilder<ServerDesiredModel>();
        foreach (var name in desired)
        {
            wishes.Add(await AlertmanagerDesiredModel.OfAsync(name, Wishes[name].Spec, Wishes[name].Text, Wishes[name].IsRefused));
        }

        var explorer = new ServerExplorer(wishes[0], new AlertmanagerTransitions(wishes.ToImmutable()), next)
        {
            Refusal = refusal,
            AllWork = 0,
        };
        explorer.Explore(TooMany, until, TestContext.Current.CancellationToken);
        return explorer;
    }
}
