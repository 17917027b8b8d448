using Cronos;

namespace GitOpsOperator.Specs.Values;

/// <summary>
/// Evaluates a cron expression as a Kubernetes CronJob does. If the expression restricts both the day of the month and the day of the week,
/// a day needs to match only one of the two fields. The Cronos library would require both fields to match.
/// </summary>
public sealed class CronTimes
{
    /// <summary>The number of fields in a cron expression. Macros such as <c>@daily</c> are an exception.</summary>
    public const int FieldCount = 5;

    public const string Advice = "use five cron fields (minute, hour, day, month and day of the week), such as \"0 3 * * *\"";

    private const string EveryMinute = "* * * * *";

    private const int DayOfMonth = 2;
    private const int DayOfWeek = 4;

    /// <summary>The schedule fires when any of these expressions matches.</summary>
    private readonly CronExpression[] _alternatives;

    /// <param name="cron">An expression returned by <see cref="Normalize"/>.</param>
    /// <exception cref="CronFormatException">The expression is invalid.</exception>
    public CronTimes(string cron)
    {
        var fields = SplitFields(cron);
        var restrictsBothDays = fields.Length > DayOfWeek && IsRestricted(fields[DayOfMonth]) && IsRestricted(fields[DayOfWeek]);
        if (restrictsBothDays)
        {
            _alternatives = [ParseIgnoringField(fields, DayOfWeek), ParseIgnoringField(fields, DayOfMonth)];
        }
        else
        {
            var schedule = IsEverySecond(cron) ? EveryMinute : cron;
            _alternatives = [CronExpression.Parse(schedule)];
        }
    }

    /// <summary>Returns the cron expression with exactly one space between its fields.</summary>
    public static string Normalize(string cron) => string.Join(' ', SplitFields(cron));

    public static string[] SplitFields(string text) => text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);

    public static bool IsValid(string cron) => CronExpression.TryParse(Normalize(cron), out _);

    /// <summary>Returns the first occurrence after the given time, or null if the schedule never fires again.</summary>
    public DateTimeOffset? GetNextOccurrence(DateTimeOffset after, TimeZoneInfo zone) =>
        _alternatives.Min(expression => expression.GetNextOccurrence(after, zone));

    /// <summary>
    /// Detects the <c>@every_second</c> macro, which only the Cronos library supports. The operator runs such a schedule once a minute,
    /// because no other valid schedule runs more often.
    /// </summary>
    private static bool IsEverySecond(string cron) => cron.Equals("@every_second", StringComparison.OrdinalIgnoreCase);

    private static bool IsRestricted(string field) => !field.Split(',').Any(part => part is "*" or "?" or "*/1" or "?/1");

    private static CronExpression ParseIgnoringField(string[] fields, int ignoredIndex)
    {
        string[] relaxedFields = [.. fields];
        relaxedFields[ignoredIndex] = "*";
        return CronExpression.Parse(string.Join(' ', relaxedFields));
    }
}
