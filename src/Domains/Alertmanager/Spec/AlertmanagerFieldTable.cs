namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>
/// The schema of the Alertmanager and AlertmanagerConfig manifests. It is loaded from <c>fields.txt</c> and extends the Kubernetes types.
/// </summary>
internal static partial class AlertmanagerFieldTable
{
    private static readonly Lazy<FieldTable> LazyTable = new(() =>
        FieldTable.LoadEmbedded(
            typeof(AlertmanagerFieldTable),
            "alertmanager-fields.txt",
            FieldTable.Kubernetes,
            new TextFormat("duration", DurationRegex().IsMatch, "specify a duration such as 30s or 1h30m"),
            new TextFormat("span", SpanRegex().IsMatch, "specify a duration such as 30s or 120h. The largest supported unit is h"),
            new TextFormat("size", ByteSizeRegex().IsMatch, "specify a size such as 10MB or 1.5GiB")
        )
    );

    public static FieldTable Table => LazyTable.Value;

    [GeneratedRegex(
        @"\A(?:0|(?:[0-9]{1,9}y)?(?:[0-9]{1,9}w)?(?:[0-9]{1,9}d)?(?:[0-9]{1,9}h)?(?:[0-9]{1,9}m)?(?:[0-9]{1,9}s)?(?:[0-9]{1,9}ms)?)\z",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex DurationRegex();

    [GeneratedRegex(@"\A(?:0|(?:[0-9]{1,9}h)?(?:[0-9]{1,9}m)?(?:[0-9]{1,9}s)?(?:[0-9]{1,9}ms)?)\z", RegexOptions.CultureInvariant)]
    private static partial Regex SpanRegex();

    [GeneratedRegex(@"\A(?:0|[0-9]*\.?[0-9]+(?:[KMGTPE]i?)?B)\z", RegexOptions.CultureInvariant)]
    private static partial Regex ByteSizeRegex();
}
