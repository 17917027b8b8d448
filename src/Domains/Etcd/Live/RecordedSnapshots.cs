using System.Globalization;
using System.Text.Json.Serialization;
using GitOpsOperator.Domains.Etcd.Spec;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>A verified snapshot on the cluster's claim of snapshots.</summary>
/// <param name="File">Name of the file there.</param>
/// <param name="Of">The version of the member that it was taken from: the version to restore it with.</param>
public sealed record KeptSnapshot(string File, EtcdVersion Of)
{
    private const string Prefix = "snapshot-";

    /// <summary>What it was taken for; null where the file's name says it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? For { get; init; }

    /// <summary>UID of the claim that the file is on; null where the record is of a release that did not note it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Claim { get; init; }

    /// <summary>Name of the object that it is as well; null where it is on the claim alone.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Object { get; init; }

    /// <summary>The store of that object, without its trusted authorities. Null if it is the store that the document names.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EtcdObjectStore? Store { get; init; }

    /// <summary>What an etcd has served of a copy; null where it was only restored.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ServedSnapshot? Served { get; init; }

    /// <summary>When it was taken, by the clock of its node; null where that is not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? Taken { get; init; }

    /// <summary>Whether etcd's authentication was on in it; null where no etcd has served it.</summary>
    [JsonIgnore]
    public bool? HasAuth => Served is null ? null : Served.Content is null;

    /// <summary>Returns the snapshots that a record lists, the newest first.</summary>
    public static IEnumerable<KeptSnapshot> AllOf(EtcdRecord record) =>
        (record.Snapshot is { } newest ? (KeptSnapshot[])[newest] : []).Concat(record.Earlier?.Files ?? []);

    /// <summary>Whether the file is on a claim. Another one of the same name has taken its place where the UID differs.</summary>
    public bool IsOn(ClaimLive? claim) => claim is { Terminating: false, Uid: var uid } && (Claim is null || Claim == uid);

    /// <summary>
    /// The file that the next snapshot is written to: the one that was written longest ago, since etcd's images hold nothing that could
    /// delete one.
    /// </summary>
    /// <param name="last">The one that was kept last; null before the first.</param>
    /// <param name="count">So many are kept.</param>
    public static string FileAfter(KeptSnapshot? last, int count)
    {
        for (var turn = 1; turn < count; turn++)
        {
            if (last?.File == FileOf(turn))
            {
                return FileOf(turn + 1);
            }
        }

        return FileOf(1);

        static string FileOf(int turn) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{turn}.db");
    }
}

/// <summary>Verified snapshots that others have followed.</summary>
public sealed record EarlierSnapshots(IReadOnlyList<KeptSnapshot> Files)
{
    public bool Equals(EarlierSnapshots? other) => other is not null && Files.SequenceEqual(other.Files);

    public override int GetHashCode() => Files.Count;
}

/// <summary>A snapshot that was due by the schedule.</summary>
/// <param name="Tried">When it was begun.</param>
/// <param name="Kept">When the last one was begun that was verified and kept; null where none was.</param>
/// <param name="Fault">Why this one was not; null where it was.</param>
public sealed record ScheduledSnapshot(DateTimeOffset Tried, DateTimeOffset? Kept, string? Fault);

/// <summary>A snapshot that somebody asked for.</summary>
/// <param name="File">The name that it was asked for by.</param>
/// <param name="Fault">Why there is none; null where it is kept.</param>
public sealed record AnsweredSnapshot(string File, string? Fault)
{
    /// <summary>The file on the claim; null where there is none, or it is <see cref="File"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Place { get; init; }
}
