using System.Text.Json;

namespace GitOpsOperator.Sandbox.History;

/// <summary>
/// The puts that a client sent to etcd and their outcomes, loaded from the client's history file. Verification needs only the keys that the
/// cluster holds at the end.
/// </summary>
public sealed class PutHistory
{
    public const string KeyPrefix = "history/";

    /// <summary>The exclusive end of the history's key range. The character '0' directly follows '/'.</summary>
    public const string KeysEnd = "history0";

    private readonly SortedDictionary<long, (PutEvent Sent, PutEvent? End)> _puts = [];

    private PutHistory() { }

    public int Acknowledged => AcknowledgedNumbers.Count();

    public int Refused => _puts.Values.Count(put => put.End?.Outcome == PutOutcome.Error);

    public int Unknown => _puts.Count - Acknowledged - Refused;

    public static string FormatKey(long number) =>
        string.Create(System.Globalization.CultureInfo.InvariantCulture, $"{KeyPrefix}{number:D10}");

    /// <summary>Returns the number of the put that wrote a key.</summary>
    public static long ParseNumber(string key) =>
        long.Parse(key.AsSpan(KeyPrefix.Length), System.Globalization.CultureInfo.InvariantCulture);

    public static string FormatValue(long number) => string.Create(System.Globalization.CultureInfo.InvariantCulture, $"value-{number}");

    /// <summary>Reads a history file. An incomplete last line is ignored, but any other invalid line is an error.</summary>
    public static async Task<PutHistory> ReadAsync(string path, CancellationToken cancellationToken) =>
        Of(await AppendedLines.ReadAsync<PutEvent>(path, cancellationToken));

    public static PutHistory Of(IEnumerable<PutEvent> events)
    {
        var history = new PutHistory();
        foreach (var put in events)
        {
            history.Add(put);
        }

        return history;
    }

    /// <summary>
    /// Returns the longest gap between acknowledged puts, in milliseconds. This measures how long the cluster was unavailable for writes.
    /// </summary>
    public long MaxPause()
    {
        var times = Acknowledgements.Select(put => put.At).Order().ToList();
        return times.Zip(times.Skip(1), (before, after) => after - before).DefaultIfEmpty(0).Max();
    }

    /// <summary>The numbers of the acknowledged puts, in ascending order.</summary>
    public IEnumerable<long> AcknowledgedNumbers => Acknowledgements.Select(put => put.Number);

    /// <summary>The acknowledgments from etcd, ordered by put number.</summary>
    public IEnumerable<PutEvent> Acknowledgements =>
        _puts.Values.Select(put => put.End).OfType<PutEvent>().Where(end => end.Outcome == PutOutcome.Ok);

    /// <summary>Checks whether any put was in flight during a time interval.</summary>
    public bool InFlightBetween(long from, long to) =>
        _puts.Values.Any(put => put.Sent.At <= to && (put.End is null || put.End.At >= from));

    /// <summary>
    /// Returns the numbers of the acknowledged puts that are missing from <paramref name="stored"/> or have the wrong value.
    /// </summary>
    public IReadOnlyList<long> Lost(IReadOnlyDictionary<string, string> stored) =>
        [.. AcknowledgedNumbers.Where(number => !stored.TryGetValue(FormatKey(number), out var value) || value != FormatValue(number))];

    private void Add(PutEvent put)
    {
        if (put.Outcome == PutOutcome.Sent)
        {
            _puts.Add(put.Number, (put, null));
        }
        else if (_puts.TryGetValue(put.Number, out var known))
        {
            _puts[put.Number] = known with { End = put };
        }
        else
        {
            throw new JsonException($"Invalid history: put {put.Number} has a result but no request");
        }
    }
}
