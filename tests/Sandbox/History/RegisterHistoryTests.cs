using GitOpsOperator.Sandbox.History;
using static GitOpsOperator.Sandbox.History.RegisterCall;
using static GitOpsOperator.Sandbox.History.RegisterOutcome;

namespace GitOpsOperator.Sandbox.Tests.History;

/// <summary>Tests the checker with histories whose linearizability is known.</summary>
public sealed class RegisterHistoryTests
{
    [Fact]
    public void Read_of_the_latest_write_is_linearizable() =>
        Assert.True(Explicable(new(1, "k", Put, Sent, "a"), new(1, "k", Put, Ok, "a"), new(2, "k", Get, Sent), new(2, "k", Get, Ok, "a")));

    [Fact]
    public void Stale_read_after_a_completed_write_is_not_linearizable() =>
        Assert.False(
            Explicable(
                new(1, "k", Put, Sent, "a"),
                new(1, "k", Put, Ok, "a"),
                new(2, "k", Put, Sent, "b"),
                new(2, "k", Put, Ok, "b"),
                new(3, "k", Get, Sent),
                new(3, "k", Get, Ok, "a")
            )
        );

    [Fact]
    public void Reads_during_a_write_may_see_either_value_but_never_go_back()
    {
        RegisterEvent[] start =
        [
            new(1, "k", Put, Sent, "a"),
            new(1, "k", Put, Ok, "a"),
            new(2, "k", Put, Sent, "b"),
            new(3, "k", Get, Sent),
        ];

        Assert.True(
            Explicable([.. start, new(3, "k", Get, Ok, "a"), new(4, "k", Get, Sent), new(4, "k", Get, Ok, "b"), new(2, "k", Put, Ok, "b")])
        );
        Assert.False(
            Explicable([.. start, new(3, "k", Get, Ok, "b"), new(4, "k", Get, Sent), new(4, "k", Get, Ok, "a"), new(2, "k", Put, Ok, "b")])
        );
    }

    [Fact]
    public void Write_with_unknown_outcome_takes_effect_at_most_once()
    {
        RegisterEvent[] start =
        [
            new(1, "k", Put, Sent, "a"),
            new(1, "k", Put, Unknown, "a"),
            new(2, "k", Put, Sent, "b"),
            new(2, "k", Put, Ok, "b"),
            new(3, "k", Get, Sent),
        ];

        Assert.True(Explicable([.. start, new(3, "k", Get, Ok, "b")]));
        Assert.True(Explicable([.. start, new(3, "k", Get, Ok, "a")]));
        Assert.False(
            Explicable([
                .. start,
                new(3, "k", Get, Ok, "a"),
                new(4, "k", Put, Sent, "c"),
                new(4, "k", Put, Ok, "c"),
                new(5, "k", Get, Sent),
                new(5, "k", Get, Ok, "a"),
            ])
        );
        Assert.False(Explicable([.. start, new(3, "k", Get, Ok, null)]));
    }

    [Fact]
    public void Read_of_a_rejected_write_is_not_linearizable() =>
        Assert.False(
            Explicable(new(1, "k", Put, Sent, "a"), new(1, "k", Put, Error, "a"), new(2, "k", Get, Sent), new(2, "k", Get, Ok, "a"))
        );

    [Fact]
    public void Exactly_one_of_two_competing_swaps_must_succeed()
    {
        RegisterEvent[] both = [new(1, "k", Swap, Sent, "a"), new(2, "k", Swap, Sent, "b")];

        Assert.True(Explicable([.. both, new(1, "k", Swap, Ok, "a"), new(2, "k", Swap, Other, "b")]));
        Assert.False(Explicable([.. both, new(1, "k", Swap, Ok, "a"), new(2, "k", Swap, Ok, "b")]));
        Assert.False(Explicable([.. both, new(1, "k", Swap, Other, "a"), new(2, "k", Swap, Other, "b")]));
    }

    [Fact]
    public void Keys_are_verified_independently_and_violations_name_the_key()
    {
        var history = RegisterHistory.Of([
            new(1, "good", Put, Sent, "a"),
            new(1, "good", Put, Ok, "a"),
            new(2, "bad", Get, Sent),
            new(2, "bad", Get, Ok, "a"),
            new(3, "good", Get, Sent),
            new(3, "good", Get, Ok, "a"),
        ]);

        Assert.Equal(["bad"], history.Verify().Inexplicable);
        Assert.Equal(3, history.Completed);
    }

    [Fact]
    public void Large_concurrent_history_passes_and_one_stale_read_is_detected()
    {
        var random = new Random(4711);
        string? value = null;
        var events = new List<RegisterEvent>();
        var open = new List<RegisterEvent>();
        for (var number = 1; number <= 3000; number++)
        {
            // Each operation takes effect when it is sent, and its response arrives later.
            var sent =
                random.Next(3) == 0 ? new RegisterEvent(number, "k", Put, Sent, $"{number}") : new RegisterEvent(number, "k", Get, Sent);
            value = sent.Call == Put ? sent.Value : value;
            events.Add(sent);
            open.Add(sent with { Outcome = Ok, Value = value });
            while (open.Count > random.Next(6))
            {
                var at = random.Next(open.Count);
                events.Add(open[at]);
                open.RemoveAt(at);
            }
        }

        events.AddRange(open);
        Assert.True(Explicable([.. events]));

        var stale = events.FindIndex(2000, entry => entry is { Call: Get, Outcome: Ok });
        events[stale] = events[stale] with { Value = events.First(entry => entry.Call == Put).Value };
        Assert.False(Explicable([.. events]));
    }

    [Fact]
    [Tier(Tier.Long)]
    public void History_that_exceeds_the_search_limit_is_undecided()
    {
        var events = Enumerable
            .Range(1, 40)
            .SelectMany(number =>
                new RegisterEvent[] { new(number, "k", Put, Sent, $"{number}"), new(number, "k", Put, Unknown, $"{number}") }
            )
            .Append(new(100, "k", Get, Sent))
            .Append(new(100, "k", Get, Ok, "never written"));

        Assert.Equal(["k"], RegisterHistory.Of(events).Verify().Undecided);
    }

    private static bool Explicable(params RegisterEvent[] events)
    {
        var verdict = RegisterHistory.Of(events).Verify();
        Assert.Empty(verdict.Undecided);
        return verdict.Inexplicable.IsEmpty;
    }
}
