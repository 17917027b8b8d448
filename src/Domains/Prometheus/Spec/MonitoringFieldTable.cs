namespace GitOpsOperator.Domains.Prometheus.Spec;

internal static partial class MonitoringFieldTable
{
    private static readonly Lazy<FieldTable> LazyTable = new(() =>
        FieldTable.LoadEmbedded(
            typeof(MonitoringFieldTable),
            "prometheus-fields.txt",
            FieldTable.Kubernetes,
            new TextFormat("duration", text => PrometheusDuration.TryParse(text, out _), "specify a duration such as 30s or 1h30m"),
            new TextFormat("size", ByteSize().IsMatch, "specify a size such as 10MB or 1.5GiB")
        )
    );

    public static FieldTable Table => LazyTable.Value;

    [GeneratedRegex(@"\A(?:0|[0-9]*\.?[0-9]+(?:[KMGTPE]i?)?B)\z", RegexOptions.CultureInvariant)]
    private static partial Regex ByteSize();
}
