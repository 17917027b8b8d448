using System.Text;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>
/// Texts that anybody who may push, run a pod or be quoted can write: one piece repeated, pieces nested in each other, and random mixes.
/// Reading any of them ends, and takes no longer than its length explains.
/// </summary>
public static class HostileText
{
    /// <summary>What a Secret or a file of a repository may hold, and more than a server's words are kept of.</summary>
    private const int Length = 100_000;

    private const int Mixes = 50;
    private const int ThoroughMixes = 4_000;

    /// <summary>Shorter runs say nothing of how the time grows.</summary>
    private static readonly TimeSpan Noticeable = TimeSpan.FromSeconds(2);

    /// <summary>A text four times as long takes four times as long; where each place is compared with all others, 16 times.</summary>
    private const double Growth = 9;

    /// <param name="read">Reads a text. It may throw only what its callers expect, and has to catch that.</param>
    /// <param name="pieces">What has a meaning to the reader, such as brackets, quotes and marks.</param>
    /// <param name="thorough">Whether to try every pair of pieces and many mixes, instead of a sample.</param>
    /// <param name="length">Of each text, in characters.</param>
    public static void Read(Action<string> read, string[] pieces, bool thorough, int length = Length)
    {
        var random = new Random(TestSeed.Choose());
        var pairs = pieces.SelectMany(_ => pieces, (first, second) => (First: first, Second: second)).ToArray();
        foreach (var (first, second) in pairs.Where(pair => thorough || pair.First == pair.Second || random.Next(4) == 0))
        {
            Read(read, $"{first.Trim()}… {second.Trim()}…", size => Repeat(first, size / 2) + Repeat(second, size / 2), length);
        }

        for (var mix = thorough ? ThoroughMixes : Mixes; mix > 0; mix--)
        {
            var seed = random.Next();
            Read(read, $"mix {seed}", size => Mix(pieces, seed, size), random.Next(1, length));
        }
    }

    private static void Read(Action<string> read, string name, Func<int, string> write, int length)
    {
        var taken = Measure(read, name, write(length));
        if (taken < Noticeable)
        {
            return;
        }

        // A machine that was busy for a moment is not so three times.
        var growth = Enumerable.Range(0, 3).Min(_ => Measure(read, name, write(length)) / Measure(read, name, write(length / 4)));
        Assert.True(growth < Growth, $"{name}: {length} characters take {taken.TotalSeconds:F1} s, {growth:F0} times a quarter of them");
    }

    private static TimeSpan Measure(Action<string> read, string name, string text)
    {
        var began = TimeProvider.System.GetTimestamp();
        try
        {
            read(text);
        }
        catch (Exception thrown)
        {
            throw new InvalidOperationException($"{name}: {text[..Math.Min(text.Length, 300)]}", thrown);
        }

        return TimeProvider.System.GetElapsedTime(began);
    }

    private static string Repeat(string piece, int length) =>
        new StringBuilder().Insert(0, piece, Math.Max(1, length / Math.Max(1, piece.Length))).ToString();

    /// <summary>Few different pieces, some of them in long rows.</summary>
    private static string Mix(string[] pieces, int seed, int length)
    {
        var random = new Random(seed);
        var some = Enumerable.Range(0, random.Next(2, 6)).Select(_ => pieces[random.Next(pieces.Length)]).ToArray();
        var text = new StringBuilder();
        while (text.Length < length)
        {
            text.Insert(text.Length, some[random.Next(some.Length)], random.Next(4) == 0 ? random.Next(1, 500) : 1);
        }

        return text.ToString(0, length);
    }
}
