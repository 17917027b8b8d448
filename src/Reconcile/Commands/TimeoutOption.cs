using System.CommandLine;
using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Reconcile.Commands;

/// <summary>Creates the flags that take a timeout, so that all commands accept the same forms.</summary>
public static partial class TimeoutOption
{
    /// <param name="hasLimits">False to also accept zero, and more than one day.</param>
    public static Option<TimeSpan> Create(string name, string description, TimeSpan defaultTimeout, bool hasLimits = true) =>
        new(name)
        {
            Description = $"{description}, in seconds or as a duration such as 90s or 15m",
            DefaultValueFactory = _ => defaultTimeout,
            CustomParser = result =>
            {
                var text = result.Tokens[0].Value;
                var timeout = ParseDuration(text);
                if (timeout is null || (hasLimits && (timeout <= TimeSpan.Zero || timeout > TimeSpan.FromDays(1))))
                {
                    var advice = hasLimits ? "a positive value up to one day, such as" : "a value such as";
                    result.AddError($"{name}: invalid duration '{text}'. Use {advice} 90, 90s or 15m");
                }

                return timeout ?? TimeSpan.Zero;
            },
        };

    /// <summary>Parses the value of any flag that takes a duration. Returns null if the text is invalid.</summary>
    public static TimeSpan? ParseDuration(string text)
    {
        if (int.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out var seconds))
        {
            return TimeSpan.FromSeconds(seconds);
        }

        return DurationRegex().IsMatch(text) ? TimeSpan.FromMilliseconds((long)Duration.SumMilliseconds(text)) : null;
    }

    /// <summary>The units of Prometheus. The limits keep every sum within the range of a <see cref="TimeSpan"/>.</summary>
    [GeneratedRegex(
        @"\A(?=.)(?:[0-9]{1,2}y)?(?:[0-9]{1,4}w)?(?:[0-9]{1,4}d)?(?:[0-9]{1,5}h)?(?:[0-9]{1,6}m)?(?:[0-9]{1,7}s)?(?:[0-9]{1,7}ms)?\z"
    )]
    private static partial Regex DurationRegex();
}
