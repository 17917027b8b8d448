namespace GitOpsOperator.Preview.Tests.Oracle;

/// <summary>The difference between the webhook's deliveries before and after a change.</summary>
/// <param name="Lost">The deliveries that stopped.</param>
/// <param name="Started">The deliveries of alerts that did not fire for their target before.</param>
internal sealed record OracleResult(List<Delivery> Lost, List<Delivery> Started)
{
    public bool IsHarmful => Lost.Count > 0;

    /// <summary>A change that only makes an alert fire is neither harmful nor harmless. A further receiver is harmless.</summary>
    public bool IsHarmless => Lost.Count == 0 && Started.Count == 0;

    public IEnumerable<string> LostAlerts => Lost.Select(delivery => delivery.Alert).Distinct().Order(StringComparer.Ordinal);

    public static OracleResult Compare(HashSet<Delivery> before, HashSet<Delivery> after)
    {
        var lost = before.Where(old => !after.Any(delivery => delivery.Covers(old)));
        var started = after.Where(delivery => !before.Any(old => delivery.Covers(old with { Receiver = delivery.Receiver })));
        return new([.. lost], [.. started]);
    }

    public override string ToString()
    {
        if (IsHarmless)
        {
            return "harmless";
        }

        var (verb, deliveries) = IsHarmful ? ("loses", Lost) : ("starts", Started);
        var groups = deliveries.CountBy(delivery => $"{delivery.Alert} at {delivery.Receiver}");
        return $"{verb} {string.Join(", ", groups.Select(entry => $"{entry.Key} ({entry.Value})").Order(StringComparer.Ordinal))}";
    }
}
