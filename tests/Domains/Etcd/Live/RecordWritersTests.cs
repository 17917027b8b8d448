using GitOpsOperator.Domains.Etcd.Live;

namespace GitOpsOperator.Domains.Etcd.Tests.Live;

/// <summary>Two operators that write in turn say so; one that takes over from another does not.</summary>
public sealed class RecordWritersTests
{
    private readonly SteppedTime _time = new();
    private readonly RecordWriters _writers = new("us");
    private int _version;

    [Fact]
    public void Takeover_from_another_operator_is_not_a_conflict()
    {
        Assert.Null(Written("them"));
        Assert.Null(Written("them"));
        Assert.Null(Written("us"));
        Assert.Null(Written("us"));
    }

    /// <summary>It had been sent when its writer was told that it does not lead any more.</summary>
    [Fact]
    public void Single_late_write_from_the_previous_operator_is_not_a_conflict()
    {
        Written("us");

        Assert.Null(Written("them"));
        Assert.Null(Written("us"));
        Assert.Null(Seen("us"));
    }

    [Fact]
    public void Alternating_writers_are_a_conflict_until_the_rival_stops_writing()
    {
        Written("us");
        Written("them");
        Written("us");

        Assert.Equal("them", Written("them"));
        Assert.Equal("them", Seen("them"));
        _time.Advance(RecordWriters.Quiet / 2);
        Assert.Equal("them", Written("them"));
        _time.Advance(RecordWriters.Quiet - TimeSpan.FromSeconds(1));
        Assert.Equal("them", Seen("them"));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Null(Seen("them"));
    }

    /// <summary>An older release says nothing of itself.</summary>
    [Fact]
    public void Record_without_a_writer_name_is_not_a_conflict()
    {
        Written("us");

        Assert.Null(Written(null));
        Assert.Null(Written(null));
    }

    /// <summary>Who notices first stops, so that the other would never see a second turn.</summary>
    [Fact]
    public void Conflict_flagged_in_the_record_is_detected_immediately()
    {
        Written("us");
        Assert.Null(Written("them"));
        Written("us");

        Assert.Equal("them", Written("them", contender: "us"));
        Assert.Null(new RecordWriters("who has just started").DetectRivalOperator("them", "us", "1", _time));
    }

    /// <summary>Else each would take the other to have stopped, and both would begin again.</summary>
    [Fact]
    public void Conflict_stays_flagged_while_both_operators_are_running()
    {
        RecordWriters[] both = [new("a"), new("b")];
        string[] names = ["a", "b"];
        (string Writer, string? Contender) record = ("a", null);
        var writes = 0;
        Look(0);
        record = ("b", null);
        writes++;
        Look(0);
        record = ("a", null);
        writes++;
        Look(0);
        Look(1);
        record = ("b", null);
        writes++;

        // An hour in which each looks every 15 s, and writes nothing but what it is to tell.
        for (var look = 0; look < 240; look++)
        {
            foreach (var who in new[] { 0, 1 })
            {
                var other = Look(who);
                Assert.Equal(names[1 - who], other?.Name);
                if (other is { IsTold: false })
                {
                    record = (names[who], other.Name);
                    writes++;
                    Assert.True(Look(who)!.IsTold);
                }
            }

            _time.Advance(TimeSpan.FromSeconds(15));
        }

        Assert.InRange(writes, 30, 45);

        // One of them ends.
        _time.Advance(RecordWriters.Quiet);
        Assert.Null(Look(0));

        OtherOperator? Look(int who) => both[who].DetectRivalOperator(record.Writer, record.Contender, $"{writes}", _time);
    }

    private string? Written(string? by, string? contender = null) =>
        _writers.DetectRivalOperator(by, contender, $"{++_version}", _time)?.Name;

    private string? Seen(string by) => _writers.DetectRivalOperator(by, null, $"{_version}", _time)?.Name;
}
