namespace GitOpsOperator.Domains.Etcd.Live.Facts;

/// <summary>The reasons for which the scheduler rejected nodes. Decisions use these flags, because the displayed text is cut.</summary>
[Flags]
public enum SchedulingCauses
{
    None = 0,
    AntiAffinity = 1,
    CordonedNode = 2,
    Volume = 4,
    InsufficientResources = 8,
    InsufficientEphemeralStorage = 16,
}

internal static class SchedulerMessage
{
    private static readonly (string Phrase, SchedulingCauses Cause)[] Phrases =
    [
        ("anti-affinity", SchedulingCauses.AntiAffinity),
        ("were unschedulable", SchedulingCauses.CordonedNode),
        ("volume", SchedulingCauses.Volume),
        ("Insufficient", SchedulingCauses.InsufficientResources),
        ("Insufficient ephemeral-storage", SchedulingCauses.InsufficientEphemeralStorage),
    ];

    /// <param name="message">The complete message. The scheduler sorts its reasons as strings, so the decisive one can be last.</param>
    public static SchedulingCauses Classify(string? message)
    {
        var causes = SchedulingCauses.None;
        foreach (var (phrase, cause) in Phrases)
        {
            if (message is not null && message.Contains(phrase, StringComparison.OrdinalIgnoreCase))
            {
                causes |= cause;
            }
        }

        return causes;
    }
}
