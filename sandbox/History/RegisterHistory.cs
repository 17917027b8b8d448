using System.Collections.Immutable;
using System.Text.Json;

namespace GitOpsOperator.Sandbox.History;

/// <summary>
/// The calls of several clients on shared keys, in chronological order. The history must be linearizable, which means that every call
/// appears to take effect at one instant between its start and end. It is sufficient to check each key separately (Herlihy and Wing, 1990).
/// </summary>
public sealed class RegisterHistory
{
    private readonly Dictionary<string, List<RegisterOperation>> _keys = new(StringComparer.Ordinal);

    private RegisterHistory() { }

    /// <summary>The number of calls that received a response.</summary>
    public int Completed => _keys.Values.Sum(operations => operations.Count(operation => operation.End is not null));

    public static string PathBeside(string historyPath) => historyPath + ".registers";

    public static async Task<RegisterHistory> ReadAsync(string path, CancellationToken cancellationToken) =>
        Of(await AppendedLines.ReadAsync<RegisterEvent>(path, cancellationToken));

    public static RegisterHistory Of(IEnumerable<RegisterEvent> events)
    {
        var history = new RegisterHistory();
        var open = new Dictionary<long, (int At, RegisterEvent Sent)>();
        var time = 0;
        foreach (var entry in events)
        {
            time++;
            if (entry.Outcome == RegisterOutcome.Sent)
            {
                open.Add(entry.Number, (time, entry));
            }
            else if (open.Remove(entry.Number, out var sent))
            {
                history.Add(sent.At, entry.Outcome == RegisterOutcome.Unknown ? null : time, sent.Sent, entry);
            }
            else
            {
                throw new JsonException($"Invalid history: call {entry.Number} has a result but no request");
            }
        }

        foreach (var (at, sent) in open.Values)
        {
            history.Add(at, null, sent, sent with { Outcome = RegisterOutcome.Unknown });
        }

        return history;
    }

    /// <summary>Checks the history of each key for linearizability.</summary>
    public RegisterResult Verify()
    {
        var verdicts = _keys
            .Select(key => (key.Key, Holds: Linearizability.Holds(key.Value)))
            .OrderBy(key => key.Key, StringComparer.Ordinal)
            .ToList();
        return new(
            Completed,
            [.. verdicts.Where(key => key.Holds == false).Select(key => key.Key)],
            [.. verdicts.Where(key => key.Holds is null).Select(key => key.Key)]
        );
    }

    private void Add(int begin, int? end, RegisterEvent sent, RegisterEvent ended)
    {
        // Rejected calls and reads without a response provide no information about the key.
        if (ended.Outcome == RegisterOutcome.Error || (ended.Outcome == RegisterOutcome.Unknown && sent.Call == RegisterCall.Get))
        {
            return;
        }

        if (!_keys.TryGetValue(sent.Key, out var operations))
        {
            _keys[sent.Key] = operations = [];
        }

        operations.Add(new(begin, end, sent.Call, ended.Outcome, sent.Call == RegisterCall.Get ? ended.Value : sent.Value, sent.Expected));
    }
}

/// <param name="Completed">The number of calls that received a response.</param>
/// <param name="Inexplicable">The keys whose history is not linearizable.</param>
/// <param name="Undecided">The keys whose check exceeded the search limit.</param>
public sealed record RegisterResult(int Completed, ImmutableArray<string> Inexplicable, ImmutableArray<string> Undecided)
{
    public override string ToString() =>
        !Inexplicable.IsEmpty
            ? $"not linearizable: {string.Join(", ", Inexplicable)}"
            : $"linearizable: {Completed} reads, writes and swaps of shared keys, undecided keys: {Undecided.Length}";
}

/// <summary>One call on one key.</summary>
/// <param name="Begin">The logical time at which the call was sent.</param>
/// <param name="End">The logical time at which the response arrived, or null if the outcome is unknown.</param>
internal sealed record RegisterOperation(int Begin, int? End, RegisterCall Call, RegisterOutcome Outcome, string? Value, string? Expected)
{
    /// <summary>
    /// Applies the call to the key's current value. Returns whether the recorded outcome is possible, and the resulting value.
    /// </summary>
    public (bool Possible, string? Value) On(string? value) =>
        (Call, Outcome) switch
        {
            (RegisterCall.Get, _) => (value == Value, value),
            (RegisterCall.Put, _) => (true, Value),
            (_, RegisterOutcome.Ok) => (value == Expected, Value),
            (_, RegisterOutcome.Other) => (value != Expected, value),
            _ => (true, value == Expected ? Value : value),
        };
}
