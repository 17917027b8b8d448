namespace GitOpsOperator.Domains.Etcd.Tests.ModelChecks;

public sealed class RefusedWriteModelCheckTests(ITestOutputHelper output)
{
    private static readonly Scope ThreeMembers = new(Largest: 3, Versions: 2, Resizing: false);

    public static TheoryData<RefusedWrite> Writes => new(Enum.GetValues<RefusedWrite>());

    [Theory]
    [Tier(Tier.Test)]
    [InlineData(RefusedWrite.Expansion)]
    [InlineData(RefusedWrite.Recreation)]
    [InlineData(RefusedWrite.Budget)]
    [InlineData(RefusedWrite.Update, Traits = [Tier.Trait, Tier.Long])]
    [InlineData(RefusedWrite.SnapshotPod, Traits = [Tier.Trait, Tier.Long])]
    [InlineData(RefusedWrite.Record, Traits = [Tier.Trait, Tier.Long])]
    public void Refused_write_blocks_no_repair_and_no_revert(RefusedWrite write) => AssertSafe(new(write));

    [Theory]
    [Tier(Tier.Long)]
    [MemberData(nameof(Writes))]
    public void Refusal_is_safe_at_any_point_of_a_change(RefusedWrite write) => AssertSafe(new(write, BeginsAnyTime: true));

    [Fact]
    [Tier(Tier.Test)]
    public void Check_fails_if_the_planner_stops_at_a_refused_step()
    {
        const string Property = "refusal-blocks-no-repair";
        var scope = ThreeMembers with { Refusal = new(RefusedWrite.Recreation, SkipsOtherWork: true) };

        Assert.Contains(Property, Exploration.Run(EtcdTestStates.Next, scope, until: Property).Broken.Keys);
    }

    private void AssertSafe(EtcdRefusal refusal)
    {
        var scope = ThreeMembers with { Refusal = refusal };
        var blocked = refusal.Write == RefusedWrite.Expansion ? "Blocked volume-not-enlarged" : "Blocked write-refused";

        var explorer = Exploration.Run(EtcdTestStates.Next, scope);

        Exploration.AssertSafe(explorer, scope, output, blocked);
        Assert.Contains(blocked, explorer.Ends.Keys);
    }
}
