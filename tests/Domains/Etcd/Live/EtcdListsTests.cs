using GitOpsOperator.Domains.Etcd.Live.Observing;

namespace GitOpsOperator.Domains.Etcd.Tests.Live;

public sealed class EtcdListsTests
{
    private static readonly MemberEntry Zero = new(0xa, "orders-0", "http://orders-0", IsLearner: false);
    private static readonly MemberEntry MemberOne = new(0xb, "orders-1", "http://orders-1", IsLearner: false);

    [Fact]
    public void Member_lists_match_regardless_of_order_and_missing_names()
    {
        var (list, others) = MemberListComparison.ChooseAuthoritativeList([
            (1, Of(Zero, MemberOne)),
            (0, Of(MemberOne, Zero with { Name = "" })),
        ]);

        Assert.Equal([Zero, MemberOne], list!.Entries);
        Assert.Empty(others);
    }

    [Fact]
    public void Member_with_a_different_list_is_reported_with_that_list()
    {
        var alone = Of(Zero);

        Assert.Equal([new(0, alone)], MemberListComparison.ChooseAuthoritativeList([(1, Of(Zero, MemberOne)), (0, alone)]).DivergentLists);
    }

    [Fact]
    public void Lists_with_a_different_learner_flag_or_cluster_ID_do_not_match()
    {
        var learner = Of(Zero, MemberOne with { IsLearner = true });
        var elsewhere = new MembershipLive(2, [Zero, MemberOne]);

        Assert.Equal(
            [new(0, learner), new(2, elsewhere)],
            MemberListComparison.ChooseAuthoritativeList([(1, Of(Zero, MemberOne)), (2, elsewhere), (0, learner)]).DivergentLists
        );
    }

    [Fact]
    public void Missing_list_is_reported_and_the_next_member_list_is_used()
    {
        var (list, others) = MemberListComparison.ChooseAuthoritativeList([(1, null), (0, Of(Zero, MemberOne))]);

        Assert.Equal([Zero, MemberOne], list!.Entries);
        Assert.Equal([new(1, null)], others);
        Assert.Null(MemberListComparison.ChooseAuthoritativeList([(1, null)]).List);
        Assert.Null(MemberListComparison.ChooseAuthoritativeList([]).List);
    }

    private static MembershipLive Of(params MemberEntry[] entries) => new(1, [.. entries]);
}
