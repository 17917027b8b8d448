using System.Collections.Immutable;
using System.Text.Json;

namespace GitOpsOperator.Sandbox.History;

/// <summary>
/// Verifies the events that clients received while watching the keys of a <see cref="PutHistory"/>. etcd guarantees that each event is
/// delivered once and in revision order, even if a client resumes its watch on a new stream.
/// </summary>
public sealed class WatchHistory
{
    /// <summary>
    /// The time within which a watcher must receive an acknowledged put, in milliseconds. It is long enough to detect a dead connection and
    /// reconnect.
    /// </summary>
    private const long Patience = 20_000;

    private readonly List<Watcher> _watchers = [];

    private WatchHistory() { }

    public static string PathBeside(string historyPath) => historyPath + ".watches";

    public static async Task<WatchHistory> ReadAsync(string path, CancellationToken cancellationToken) =>
        Of(await AppendedLines.ReadAsync<WatchEvent>(path, cancellationToken));

    public static WatchHistory Of(IEnumerable<WatchEvent> events)
    {
        var history = new WatchHistory();
        foreach (var watchEvent in events)
        {
            if (watchEvent.News == WatchEventKind.Begun)
            {
                history._watchers.Add(new(watchEvent.Revision));
            }
            else if (history._watchers is [.., var watcher])
            {
                watcher.Record(watchEvent);
            }
            else
            {
                throw new JsonException($"Invalid history: {watchEvent} occurs before any watch starts");
            }
        }

        return history;
    }

    /// <param name="puts">The history of the clients that wrote the keys.</param>
    /// <param name="versions">The etcd versions that ran during the test. Empty if they are unknown.</param>
    public WatchResult Verify(PutHistory puts, IReadOnlyCollection<string> versions)
    {
        var missed = new List<long>();
        for (var index = 0; index < _watchers.Count; index++)
        {
            // Each client is responsible for the revisions up to the start of the next client.
            var until = index + 1 < _watchers.Count ? _watchers[index + 1].From : long.MaxValue;
            missed.AddRange(
                _watchers[index]
                    .Missed([.. puts.Acknowledgements.Where(put => put.Revision >= _watchers[index].From && put.Revision < until)])
            );
        }

        var again = _watchers.Sum(watcher => watcher.Again.Count);
        return new(
            _watchers.Sum(watcher => watcher.Reported.Count),
            _watchers.Sum(watcher => watcher.Streams),
            _watchers.Sum(watcher => watcher.Compactions),
            again,
            [.. missed],
            [
                .. _watchers.SelectMany(watcher => watcher.Late),
                .. EtcdFaults.TellsAgain(versions) ? [] : _watchers.SelectMany(watcher => watcher.Again),
            ]
        );
    }

    /// <summary>The state of one client across all of its streams.</summary>
    private sealed class Watcher(long from)
    {
        private readonly List<(long From, long Until)> _compacted = [];
        private long _next = from;

        public long From { get; } = from;

        public int Streams { get; private set; } = 1;

        public int Compactions => _compacted.Count;

        /// <summary>The numbers of the received puts, keyed by revision.</summary>
        public Dictionary<long, long> Reported { get; } = [];

        /// <summary>The puts that were duplicates, or were older than the start of the watch.</summary>
        public List<long> Again { get; } = [];

        /// <summary>The puts that arrived after a later revision, or reused the revision of another put.</summary>
        public List<long> Late { get; } = [];

        public void Record(WatchEvent watchEvent)
        {
            if (watchEvent.News == WatchEventKind.Resumed)
            {
                Streams++;
            }
            else if (watchEvent.News == WatchEventKind.Compacted)
            {
                _compacted.Add((_next, watchEvent.Revision));
                _next = watchEvent.Revision;
            }
            else if (watchEvent.Revision >= _next)
            {
                Reported[watchEvent.Revision] = watchEvent.Number;
                _next = watchEvent.Revision + 1;
            }
            else
            {
                var known =
                    watchEvent.Revision < From
                    || (Reported.TryGetValue(watchEvent.Revision, out var number) && number == watchEvent.Number);
                (known ? Again : Late).Add(watchEvent.Number);
            }
        }

        /// <summary>Returns the acknowledged puts that the client should have received but did not.</summary>
        public IEnumerable<long> Missed(IReadOnlyCollection<PutEvent> acknowledged)
        {
            var last = acknowledged.Select(put => put.At).DefaultIfEmpty(0).Max();
            return acknowledged
                .Where(put =>
                    put.Revision < _next
                        ? !_compacted.Exists(gap => put.Revision >= gap.From && put.Revision < gap.Until)
                            && !(Reported.TryGetValue(put.Revision!.Value, out var number) && number == put.Number)
                        : put.At < last - Patience
                )
                .Select(put => put.Number);
        }
    }
}

/// <param name="Reported">The number of puts that the clients received.</param>
/// <param name="Streams">The number of streams that the clients used.</param>
/// <param name="Compactions">The number of gaps that compaction caused. These gaps do not count as lost events.</param>
/// <param name="Again">The number of duplicate events.</param>
/// <param name="Missed">The acknowledged puts that never arrived, although later puts arrived or the time limit passed.</param>
/// <param name="Disordered">The puts that arrived out of order or more than once.</param>
public sealed record WatchResult(
    int Reported,
    int Streams,
    int Compactions,
    int Again,
    ImmutableArray<long> Missed,
    ImmutableArray<long> Disordered
)
{
    public bool Holds => Missed.IsEmpty && Disordered.IsEmpty;

    public override string ToString() =>
        !Holds
            ? $"watch violations: acknowledged but not delivered {Missed.Length}{ClientVerdict.Some(Missed)}, "
                + $"delivered out of order or twice {Disordered.Length}{ClientVerdict.Some(Disordered)}"
            : $"watched: {Reported} writes delivered once and in order, streams: {Streams}"
                + (Compactions == 0 ? "" : $", gaps caused by compaction: {Compactions}")
                + (Again == 0 ? "" : $", redelivered by an old etcd release: {Again}");
}
