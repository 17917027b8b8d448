using Cronos;

namespace GitOpsOperator.Specs;

/// <summary>
/// The times of a cron expression as a CronJob of Kubernetes has them: one that restricts both the day of the month and the day of the week
/// means days that are either. Cronos alone takes days that are both.
/// </summary>
public sealed class CronTimes
{
    /// <summary>How many fields an expression has that is no macro.</summary>
    public const int Fields = 5;

    /// <summary>What to tell somebody whose text is no schedule.</summary>
    public const string Advice = "give minute, hour, day, month and day of the week, such as \"0 3 * * *\"";

    private const string EveryMinute = "* * * * *";

    private const int DayOfMonth = 2;
    private const int DayOfWeek = 4;

    /// <summary>Comes when any of these does.</summary>
    private readonly CronExpression[] _alternatives;

    /// <param name="cron">As <see cref="Normalize"/> gives it.</param>
    /// <exception cref="CronFormatException">It is no cron expression.</exception>
    public CronTimes(string cron)
    {
        var fields = Words(cron);
        _alternatives =
            fields.Length > DayOfWeek && IsRestricted(fields[DayOfMonth]) && IsRestricted(fields[DayOfWeek])
                ? [Without(DayOfWeek), Without(DayOfMonth)]
                : [CronExpression.Parse(IsEverySecond(cron) ? EveryMinute : cron)];

        CronExpression Without(int field) => CronExpression.Parse(string.Join(' ', fields.Select((text, at) => at == field ? "*" : text)));
    }

    /// <summary>Puts one blank between two fields.</summary>
    public static string Normalize(string cron) => string.Join(' ', Words(cron));

    public static string[] Words(string text) => text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);

    public static bool IsValid(string cron) => CronExpression.TryParse(Normalize(cron), out _);

    /// <summary>Returns the first time after another one; null where there is none any more.</summary>
    public DateTimeOffset? Next(DateTimeOffset after, TimeZoneInfo zone) =>
        _alternatives.Min(expression => expression.GetNextOccurrence(after, zone));

    /// <summary>A macro of Cronos alone. Everything else that is taken comes once a minute at most, and so does this.</summary>
    private static bool IsEverySecond(string cron) => cron.Equals("@every_second", StringComparison.OrdinalIgnoreCase);

    /// <summary>A step of more than one, such as <c>*/2</c>, restricts as well.</summary>
    private static bool IsRestricted(string field) => !field.Split(',').Any(part => part is "*" or "?" or "*/1" or "?/1");
}
