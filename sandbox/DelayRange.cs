using System.Globalization;

namespace GitOpsOperator.Sandbox;

/// <summary>A range of durations from which each delay is chosen at random.</summary>
public sealed record DelayRange(TimeSpan From, TimeSpan To)
{
    /// <summary>No delay.</summary>
    public static readonly DelayRange None = new(TimeSpan.Zero, TimeSpan.Zero);

    /// <summary>
    /// Parses a number of seconds, such as <c>20</c>, or a range, such as <c>1-120</c>. Returns null if the text is invalid.
    /// </summary>
    public static DelayRange? Parse(string text)
    {
        var parts = text.Split('-');
        return parts.Length is 1 or 2 && Seconds(parts[0]) is { } from && Seconds(parts[^1]) is { } to && from <= to ? new(from, to) : null;
    }

    /// <summary>Returns a random duration in the range.</summary>
    public TimeSpan Draw() => From + ((To - From) * Random.Shared.NextDouble());

    /// <summary>Formats the range in the syntax that <see cref="Parse"/> accepts.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{From.TotalSeconds}-{To.TotalSeconds}");

    private static TimeSpan? Seconds(string text) =>
        double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds) && seconds <= 86_400
            ? TimeSpan.FromSeconds(seconds)
            : null;
}
