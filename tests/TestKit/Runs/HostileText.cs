namespace GitOpsOperator.TestKit.Runs;

/// <summary>
/// Tests a parser with adversarial input, such as a user could supply through a commit, a pod or a quoted message. The input consists of
/// repeated, nested and randomly mixed tokens. Parsing must terminate in roughly linear time.
/// </summary>
public static class HostileText
{
    /// <summary>
    /// The default input length. This much text fits in a Secret or a repository file, and exceeds the length at which server messages are
    /// truncated.
    /// </summary>
    private const int Length = 100_000;

    private const int Mixes = 50;
    private const int ThoroughMixes = 4_000;

    /// <summary>Durations below this threshold are too short to show how the parsing time grows.</summary>
    private static readonly TimeSpan Noticeable = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The limit on the slowdown when the input is four times as long. A linear parser slows down by a factor of 4, and a quadratic parser
    /// by 16.
    /// </summary>
    private const double Growth = 9;

    /// <param name="read">
    /// Parses the input. This delegate must catch the exceptions that the parser's callers expect. Any other exception fails the test.
    /// </param>
    /// <param name="pieces">The tokens that are significant to the parser, such as brackets, quotes and markers.</param>
    /// <param name="thorough">Whether to try every pair of tokens and many random mixes, instead of a sample.</param>
    /// <param name="length">The length of each input, in characters.</param>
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

        // Use the best of three measurements, so that a brief load spike does not fail the test.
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

    /// <summary>Builds an input from a few random tokens, some of which are repeated many times in a row.</summary>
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
