using GitOpsOperator.Sandbox.Storm;

namespace GitOpsOperator.Sandbox.Tests.Storm;

public sealed class StormScheduleTests
{
    [Fact]
    public void Same_seed_produces_the_same_schedule() => Assert.Equal(StormSchedule.Of(7).Take(200), StormSchedule.Of(7).Take(200));

    [Fact]
    public void Different_seed_produces_a_different_schedule() =>
        Assert.NotEqual(StormSchedule.Of(7).Take(20), StormSchedule.Of(8).Take(20));

    [Fact]
    public void Schedule_eventually_includes_every_action() =>
        Assert.Equal(StormAction.All.Count, StormSchedule.Of(1).Take(1000).Select(drawn => drawn.Action).Distinct().Count());

    [Theory]
    [InlineData(false, 2, 2, 3, true)]
    [InlineData(true, 2, 2, 3, false)]
    [InlineData(false, 1, 2, 3, false)]
    [InlineData(false, 0, 2, 3, false)]
    [InlineData(false, 3, 4, 5, true)]
    [InlineData(false, 0, 0, 0, false)]
    public void Deleted_volume_belongs_to_a_member_if_a_quorum_of_the_others_lists_it(
        bool byPerson,
        int listedBy,
        int responsive,
        int voters,
        bool expected
    ) =>
        Assert.Equal(
            expected,
            new DeletedVolume(
                "data-orders-1-0",
                DateTimeOffset.UnixEpoch,
                byPerson,
                [.. Enumerable.Range(0, listedBy).Select(index => $"orders-{index}")],
                responsive,
                voters,
                []
            ).OfListedMember
        );

    [Theory]
    [InlineData("20", 20, 20)]
    [InlineData("1-120", 1, 120)]
    [InlineData("0.5-2", 0.5, 2)]
    public void Random_delay_is_within_its_range(string text, double from, double to) =>
        Assert.InRange(DelayRange.Parse(text)!.Draw().TotalSeconds, from, to);

    [Theory]
    [InlineData("")]
    [InlineData("soon")]
    [InlineData("9-3")]
    [InlineData("1-2-3")]
    [InlineData("-1")]
    public void Invalid_delay_range_parses_to_null(string text) => Assert.Null(DelayRange.Parse(text));
}
