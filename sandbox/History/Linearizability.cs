namespace GitOpsOperator.Sandbox.History;

/// <summary>
/// Searches for an order of the calls on one key that explains every response. It uses the algorithm of Wing and Gong (1993) with Lowe's
/// memoization (2017). A call without a response can take effect at any time after it starts, or never.
/// </summary>
internal static class Linearizability
{
    /// <summary>
    /// The maximum number of states to explore, which takes about a second. A history with few missing responses needs only hundreds.
    /// </summary>
    private const int MaxTried = 1_000_000;

    /// <returns>Whether the history is linearizable, or null if the search exceeded its limit.</returns>
    public static bool? Holds(IReadOnlyList<RegisterOperation> operations)
    {
        var first = Entries(operations);
        var left = operations.Count(operation => operation.End is not null);
        var done = new ulong[(operations.Count + 63) / 64];
        var tried = new HashSet<(string Done, string? Value)>();
        var taken = new Stack<(Entry Call, string? Before)>();
        string? value = null;
        var entry = first.Next;
        while (left > 0)
        {
            if (entry is { IsCall: true })
            {
                var (possible, after) = operations[entry.Operation].On(value);
                Flip(done, entry.Operation);
                if (tried.Count > MaxTried)
                {
                    return null;
                }

                if (possible && tried.Add((Key(done), after)))
                {
                    taken.Push((entry, value));
                    value = after;
                    left -= entry.Lift();
                    entry = first.Next;
                }
                else
                {
                    Flip(done, entry.Operation);
                    entry = entry.Next;
                }

                continue;
            }

            // The search reached the end of a call that is not linearized yet, or the end of the list. Backtrack by undoing the last call.
            if (!taken.TryPop(out var last))
            {
                return false;
            }

            value = last.Before;
            Flip(done, last.Call.Operation);
            left += last.Call.PutBack();
            entry = last.Call.Next;
        }

        return true;
    }

    private static void Flip(ulong[] done, int operation) => done[operation / 64] ^= 1UL << (operation % 64);

    private static string Key(ulong[] done) => string.Create(done.Length * 4, done, (text, bits) =>
        {
            for (var index = 0; index < bits.Length; index++)
            {
                for (var part = 0; part < 4; part++)
                {
                    text[(index * 4) + part] = (char)(bits[index] >> (part * 16));
                }
            }
        });

    /// <summary>Builds a chronological linked list of all call and return events, and returns its sentinel head.</summary>
    private static Entry Entries(IReadOnlyList<RegisterOperation> operations)
    {
        var first = new Entry(-1, isCall: false);
        var last = first;
        var events = operations.SelectMany(
            (operation, index) =>
                operation.End is { } end
                    ? new[] { (At: operation.Begin, Index: index, IsCall: true), (At: end, Index: index, IsCall: false) }
                    : [(At: operation.Begin, Index: index, IsCall: true)]
        );
        var calls = new Entry?[operations.Count];
        foreach (var (_, index, isCall) in events.OrderBy(entry => entry.At))
        {
            var entry = new Entry(index, isCall) { Previous = last };
            last.Next = entry;
            last = entry;
            if (isCall)
            {
                calls[index] = entry;
            }
            else
            {
                calls[index]!.Return = entry;
            }
        }

        return first;
    }

    /// <summary>A call or return event. It can be unlinked from the list and later restored to the same position.</summary>
    private sealed class Entry(int operation, bool isCall)
    {
        public int Operation { get; } = operation;

        public bool IsCall { get; } = isCall;

        public Entry? Previous { get; set; }

        public Entry? Next { get; set; }

        public Entry? Return { get; set; }

        /// <summary>Unlinks the call and its return event. Returns the number of return events that were unlinked.</summary>
        public int Lift()
        {
            Unlink();
            Return?.Unlink();
            return Return is null ? 0 : 1;
        }

        public int PutBack()
        {
            Return?.Link();
            Link();
            return Return is null ? 0 : 1;
        }

        private void Unlink()
        {
            Previous!.Next = Next;
            if (Next is not null)
            {
                Next.Previous = Previous;
            }
        }

        private void Link()
        {
            Previous!.Next = this;
            if (Next is not null)
            {
                Next.Previous = this;
            }
        }
    }
}
