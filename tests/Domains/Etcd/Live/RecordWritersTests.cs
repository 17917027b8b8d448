namespace GitOpsOperator.Domains.Etcd.Tests.Live;

/// <summary>Two operators that write the record alternately must report a conflict. A takeover by one operator is not a conflict.</summary>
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

    /// <summary>The write was already in flight when the previous operator lost leadership.</summary>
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
        _time.Advance(RecordWriters.QuietPeriod / 2);
        Assert.Equal("them", Written("them"));
        _time.Advance(RecordWriters.QuietPeriod - TimeSpan.FromSeconds(1));
        Assert.Equal("them", Seen("them"));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Null(Seen("them"));
    }

    /// <summary>Older operator versions do not store their name in the record.</summary>
    [Fact]
    public void Record_without_a_writer_name_is_not_a_conflict()
    {
        Written("us");

        Assert.Null(Written(null));
        Assert.Null(Written(null));
    }

    /// <summary>The operator that detects the conflict stops writing, so it must flag the conflict for the other operator.</summary>
    [Fact]
    public void Conflict_flagged_in_the_record_is_detected_immediately()
    {
        Written("us");
        Assert.Null(Written("them"));
        Written("us");

        Assert.Equal("them", Written("them", contender: "us"));
        Assert.Null(new RecordWriters("who has just started").DetectRivalOperator("them", "us", "1", _time));
    }

    /// <summary>Otherwise, each operator would assume that the other had stopped, and both would resume writing.</summary>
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

        // Simulate one hour in which each operator polls every 15 seconds and writes only to flag the conflict.
        for (var look = 0; look < 240; look++)
        {
            foreach (var writerIndex in new[] { 0, 1 })
            {
                var other = Look(writerIndex);
                Assert.Equal(names[1 - writerIndex], other?.Name);
                if (other is { IsReported: false })
                {
                    record = (names[writerIndex], other.Name);
                    writes++;
                    Assert.True(Look(writerIndex)!.IsReported);
                }
            }

            _time.Advance(TimeSpan.FromSeconds(15));
        }

        Assert.InRange(writes, 30, 45);

        // One operator stops.
        _time.Advance(RecordWriters.QuietPeriod);
        Assert.Null(Look(0));

        OtherOperator? Look(int writerIndex) => both[writerIndex].DetectRivalOperator(record.Writer, record.Contender, $"{writes}", _time);
    }

    private string? Written(string? by, string? contender = null) =>
        _writers.DetectRivalOperator(by, contender, $"{++_version}", _time)?.Name;

    private string? Seen(string by) => _writers.DetectRivalOperator(by, null, $"{_version}", _time)?.Name;
}
