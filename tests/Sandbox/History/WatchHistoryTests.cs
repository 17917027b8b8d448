using System.Text.Json;
using GitOpsOperator.Sandbox.History;
using static GitOpsOperator.Sandbox.History.WatchEventKind;

namespace GitOpsOperator.Sandbox.Tests.History;

/// <summary>Tests the checker with watch histories that are known to be valid or invalid.</summary>
public sealed class WatchHistoryTests
{
    private const string Old = "3.5.16";
    private const string New = "3.5.30";

    /// <summary>Five puts at intervals of one second. Put 1 is acknowledged at revision 11, put 2 at revision 12, and so on.</summary>
    private static readonly PutHistory Five = Acknowledged(5);

    [Fact]
    public void Events_delivered_once_and_in_order_across_streams_are_valid()
    {
        var result = Verify(
            Five,
            new(Begun, 11),
            CreateEvent(1),
            CreateEvent(2),
            new(Resumed, 13),
            CreateEvent(3),
            new(Resumed, 14),
            CreateEvent(4),
            CreateEvent(5)
        );

        Assert.True(result.Holds);
        Assert.Equal((5, 3), (result.Reported, result.Streams));
    }

    [Fact]
    public void Put_skipped_after_a_resume_is_flagged_as_missed() =>
        Assert.Equal(
            [3],
            Verify(Five, new(Begun, 11), CreateEvent(1), CreateEvent(2), new(Resumed, 13), CreateEvent(4), CreateEvent(5)).Missed
        );

    [Fact]
    public void Different_put_at_the_same_revision_counts_as_a_missed_event() =>
        Assert.Equal(
            [2],
            Verify(Five, new(Begun, 11), CreateEvent(1), new(Put, 12, 99), CreateEvent(3), CreateEvent(4), CreateEvent(5)).Missed
        );

    [Fact]
    public void Compaction_excuses_only_events_before_the_compacted_revision()
    {
        Assert.True(
            Verify(Five, new(Begun, 11), CreateEvent(1), new(Compacted, 14), CreateEvent(4), CreateEvent(5))
                is { Holds: true, Compactions: 1 }
        );
        Assert.Equal([4], Verify(Five, new(Begun, 11), CreateEvent(1), new(Compacted, 14), CreateEvent(5)).Missed);
    }

    [Fact]
    public void Late_event_is_flagged_as_out_of_order() =>
        Assert.Equal(
            [2],
            Verify(Five, new(Begun, 11), CreateEvent(1), CreateEvent(3), CreateEvent(2), CreateEvent(4), CreateEvent(5)).Disordered
        );

    [Fact]
    public void Duplicate_event_is_flagged_unless_an_old_etcd_release_took_part()
    {
        WatchEvent[] events =
        [
            new(Begun, 11),
            CreateEvent(1),
            CreateEvent(2),
            new(Resumed, 13),
            CreateEvent(2),
            CreateEvent(3),
            CreateEvent(4),
            CreateEvent(5),
        ];

        Assert.Equal([2], Verify(Five, events).Disordered);
        var excused = WatchHistory.Of(events).Verify(Five, [New, Old]);
        Assert.True(excused.Holds);
        Assert.Equal(1, excused.Again);
    }

    [Fact]
    public void Stalled_watch_is_flagged_for_puts_acknowledged_long_before_the_end()
    {
        WatchEvent[] events = [new(Begun, 11), CreateEvent(1), new(Resumed, 12)];

        Assert.True(Verify(Acknowledged(20), events).Holds);
        Assert.Equal([2, 3], Verify(Acknowledged(24), events).Missed);
    }

    [Fact]
    public void Finished_client_is_not_expected_to_receive_later_events() =>
        Assert.True(
            Verify(
                Acknowledged(60),
                [
                    new(Begun, 11),
                    .. Enumerable.Range(1, 10).Select(CreateEvent),
                    new(Begun, 21),
                    .. Enumerable.Range(11, 50).Select(CreateEvent),
                ]
            ).Holds
        );

    [Fact]
    public void Event_before_the_watch_starts_is_rejected() => Assert.Throws<JsonException>(() => WatchHistory.Of([CreateEvent(1)]));

    private static WatchEvent CreateEvent(int number) => new(Put, 10 + number, number);

    private static WatchResult Verify(PutHistory puts, params WatchEvent[] events) => WatchHistory.Of(events).Verify(puts, [New]);

    private static PutHistory Acknowledged(int count) =>
        PutHistory.Of(
            Enumerable
                .Range(1, count)
                .SelectMany(number =>
                    new PutEvent[] { new(number, number * 1000, PutOutcome.Sent), new(number, number * 1000, PutOutcome.Ok, 10 + number) }
                )
        );
}
