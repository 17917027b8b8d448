using GitOpsOperator.Domains.Etcd.Faults;

namespace GitOpsOperator.Domains.Etcd.Tests.Faults;

public sealed class StateKeysTests
{
    private readonly StateKeys _keys = new();

    [Fact]
    public void Equal_states_with_separate_collections_share_a_key()
    {
        var live = EtcdTestStates.Running(3);
        var copy = live with { Members = [.. live.Members.Select(member => member with { Pod = member.Pod! with { } })] };

        Assert.NotEqual(live, copy);
        Assert.Equal(_keys.Compute(live), _keys.Compute(copy));
    }

    [Fact]
    public void Inherited_and_unserialized_fields_distinguish_states()
    {
        var live = EtcdTestStates.Running(3);
        EtcdLive[] states =
        [
            live,
            live with
            {
                IgnoresReview = true,
            },
            live with
            {
                Members = [.. live.Members.Reverse()],
            },
            EtcdModel.ChangeMember(live, 1, member => member with { Location = ("node", "zone") }),
            EtcdModel.ChangeMember(live, 1, member => member with { Pod = member.Pod! with { IsStarting = true } }),
            live with
            {
                Hashes = new(new Dictionary<int, DataHash>(), new Dictionary<int, string> { [0] = "busy" }),
            },
            live with
            {
                Hashes = new(new Dictionary<int, DataHash>(), new Dictionary<int, string> { [1] = "busy" }),
            },
        ];

        Assert.Distinct(states.Select(_keys.Compute));
    }

    [Fact]
    public void Unknown_types_are_compared_without_registration()
    {
        object[] states = [new Added(null), new Added([]), new Added([1, 2]), new Added([2, 1]), new Added([12]), new Other([12])];

        Assert.Distinct(states.Select(_keys.Compute));
        Assert.Equal(_keys.Compute(states[2]), _keys.Compute(new Added([1, 2])));
    }

    private sealed record Added(int[]? Values);

    private sealed record Other(int[]? Values);
}
