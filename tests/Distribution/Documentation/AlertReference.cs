using System.Collections.Immutable;

namespace GitOpsOperator.Distribution.Tests.Documentation;

/// <summary>Reads the alerts in deploy/ and their runbook entries in docs/alerts.md.</summary>
internal static partial class AlertReference
{
    /// <summary>The names of all alerts in deploy/.</summary>
    public static ImmutableArray<string> Alerts { get; } =
    [
        .. Directory
            .EnumerateFiles(Checkout.File("deploy", "monitoring"), "*-rules.yaml")
            .SelectMany(file => Alert().Matches(File.ReadAllText(file)).Select(match => match.Groups[1].Value)),
    ];

    /// <summary>The names of the alerts that have an entry in docs/alerts.md.</summary>
    public static ImmutableArray<string> Entries { get; } =
    [.. Entry().Matches(File.ReadAllText(Checkout.File("docs", "alerts.md"))).Select(match => match.Groups[1].Value)];

#pragma warning disable CA1308 // Git providers generate lowercase anchors for headings.
    /// <summary>Returns the anchor of an alert's entry in docs/alerts.md.</summary>
    public static string GetAnchor(string alert) => alert.ToLowerInvariant();
#pragma warning restore CA1308

    [GeneratedRegex("^ +- alert: (.+)$", RegexOptions.Multiline)]
    private static partial Regex Alert();

    [GeneratedRegex("^### (.+)$", RegexOptions.Multiline)]
    private static partial Regex Entry();
}
