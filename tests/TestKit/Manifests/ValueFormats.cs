using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.TestKit.Manifests;

/// <summary>
/// Value formats that users write but that test authors tend to overlook. The first entry of each list is the typical format. If a format
/// causes a bug, add it here so that the generator tries it in every field of that type.
/// </summary>
public static class ValueFormats
{
    private static readonly string Label40 = string.Concat("orders-", new string('a', 32), "7");
    private static readonly string Label63 = string.Concat("orders-", new string('a', 55), "7");
    private static readonly string Name253 = string.Join('.', Enumerable.Repeat(Label63, 3).Append(new string('b', 61)));

    private static readonly string[] Names =
    [
        "orders",
        "a",
        "orders-1",
        "orders.eu.1",
        "main-7",
        Label40,
        Label63,
        Name253,
        "7orders",
        "10",
    ];

    private static readonly string[] Hosts =
    [
        "etcd.example.com",
        "2001:db8::1",
        "2001:DB8::1",
        "2001:db8:0:0::1",
        "::ffff:192.0.2.1",
        "192.0.2.1",
        "Etcd.Example.com",
        "*.example.com",
        "etcd.example.com.",
        $"{Label63}.example.com",
        $"{Label63}7.example.com",
        Name253,
        "10.1",
        "[2001:db8::1]",
    ];

    private static readonly string[] Durations = ["1h", "60m", "3600s", "1h0m", "0h60m", "90m", "1h30m", "1d", "24h", "0s", "1ms", "3650d"];

    private static readonly JsonNode[] Quantities =
    [
        "8Gi",
        "8192Mi",
        "1.5Gi",
        "8G",
        "8e9",
        JsonNode.Parse("8e9")!,
        8589934592,
        "500m",
        "0.5",
        JsonNode.Parse("0.5")!,
        "1e3",
        "0",
        "08Gi",
        "+8Gi",
        "8Ei",
    ];

    private static readonly JsonNode[] Numbers = [3, 0, 1, 2, 5, 7, 30, 100, 1000, int.MaxValue, long.MaxValue, -1];

    private static readonly string[] Texts =
    [
        "one",
        "Größe ✓ 🐘",
        " a  b ",
        "",
        "true",
        "0123",
        "1e3",
        "null",
        "two\nlines\n",
        "a\tb",
        "\"quoted\" <&> 'too'",
        "$(HOME) {{ .Value }} %d",
        "a,b",
        .. Names,
        string.Concat(Enumerable.Repeat("seventy thousand letters ", 2_800)),
    ];

    private static readonly JsonNode[] LabelValues = Row("orders", "", "Orders", "true", "0123", "1e3", "a.b_c-d", Label63);

    /// <summary>
    /// Values keyed by field name, for fields whose type does not determine the format. List items use the name of their list.
    /// </summary>
    private static readonly Dictionary<string, JsonNode[]> ByName = new(StringComparer.Ordinal)
    {
        ["labels"] = LabelValues,
        ["podLabels"] = LabelValues,
        ["matchLabels"] = LabelValues,
        ["nodeSelector"] = LabelValues,
        ["schedule"] = Row(
            "0 3 * * *",
            "0  3 * * *",
            "0\t3 * * *",
            " 0 3 * * * ",
            "@daily",
            "@Weekly",
            "*/15 * * * *",
            "00 03 * * *",
            "0 3 * * MON-FRI",
            "0 3 * JAN,jul Sun",
            "0 3 1 * 0",
            "0 3 */2 * 1",
            "0 3 ? * 7",
            "0 3 L * *"
        ),
        ["timeZone"] = Row("Europe/Berlin", "UTC", "Etc/UTC", "europe/berlin", "America/Argentina/Buenos_Aires", "Asia/Kolkata", "GMT"),
        ["subjectAltNames"] = Row(Hosts),
        ["clusterDomain"] = Row(["cluster.local", "k8s.1", .. Hosts]),
        ["endpoint"] = Row(
            "https://etcd.example.com:2379",
            "https://etcd.example.com",
            "HTTPS://Etcd.Example.com:2379/",
            "https://[2001:DB8::1]:2379",
            "http://192.0.2.1:2379",
            $"https://{Label63}.example.com:2379"
        ),
        ["duration"] = Row(Durations),
        ["overlap"] = Row(Durations),
        ["grace"] = Row(Durations),
        ["retention"] = Row([.. Durations, "1000"]),
        ["name"] = Row(Names),
        ["namespace"] = Row(Names),
        ["storageClassName"] = Row(Names),
        ["priorityClassName"] = Row(Names),
        ["secret"] = Row(Names),
        ["memberSecret"] = Row(Names),
        ["clientSecret"] = Row(Names),
        ["credentialsSecret"] = Row(Names),
        ["claim"] = Row(Names),
        ["bucket"] = Row(Names),
        ["file"] = Row("snapshot-1.db", "orders/2026-12-23T03:00:00Z.db", "Größe.db"),
        ["version"] = Row("3.5.33", "v3.5.33", "3.5.16", "3.4.23"),
        ["repository"] = Row("registry.example/etcd", "registry.example:5000/team/etcd", "etcd", "[2001:db8::1]:5000/etcd"),
        ["digest"] = Row($"sha256:{new string('0', 64)}"),
        ["tag"] = Row("v3.5.33", "3.5.33-0", "3.5.33-debian-12-r1"),
        ["path"] = Row("/opt/etcd/bin", "/opt/etcd/bin/", "/usr/local/bin"),
        ["cidr"] = Row("10.0.0.0/8", "10.1.2.3/8", "2001:DB8::/32", "2001:db8:0::/48", "0.0.0.0/0"),
        ["requests"] = Quantities,
        ["limits"] = Quantities,
        ["size"] = Quantities,
    };

    /// <summary>Values keyed by the name of a string format in a field table.</summary>
    private static readonly Dictionary<string, JsonNode[]> ByFormat = new(StringComparer.Ordinal)
    {
        ["duration"] = Row(["30s", .. Durations]),
        ["span"] = Row(["30s", .. Durations]),
        ["size"] = Row("10MB", "10MiB", "1.5GiB", "1024KB", "0", "1e3", "8EB"),
    };

    /// <summary>Returns the candidate values for a scalar field. For an enum field, returns the allowed values.</summary>
    /// <param name="name">The name of the field, or of the list or map that contains the value.</param>
    public static IReadOnlyList<JsonNode> Of(string name, FieldType type) =>
        type switch
        {
            FieldType.Text { Allowed: { IsEmpty: false } allowed } => Row([.. allowed]),
            FieldType.Text => ByName.GetValueOrDefault(name) ?? TextForms,
            FieldType.Formatted { Format.Name: var format } => ByFormat.GetValueOrDefault(format) ?? TextForms,
            FieldType.Simple { Type: SimpleType.Boolean } => [true, false],
            FieldType.Simple { Type: SimpleType.Quantity } => Quantities,
            FieldType.Simple { Type: SimpleType.Scalar } => [8080, "http", "8080", .. Numbers],
            FieldType.Simple { Type: SimpleType.Number } => [0.5, JsonNode.Parse("1e3")!, .. Numbers],
            FieldType.Simple { Type: SimpleType.Any } => [new JsonObject { ["one"] = 1 }, new JsonArray(), .. TextForms],
            FieldType.Simple => name.EndsWith("Bytes", StringComparison.Ordinal) ? [.. Quantities, .. Numbers] : Numbers,
            _ => throw new ArgumentException($"{type} is no single value", nameof(type)),
        };

    /// <summary>Returns candidate keys for a map. Some keys deliberately differ only in case.</summary>
    public static IReadOnlyList<string> ListKeys(string name) =>
        name is "requests" or "limits"
            ? ["memory", "cpu", "ephemeral-storage"]
            : ["team", "Team", "example.com/team", "example.com/Team", "a.b_c-d", Label63];

    private static JsonNode[] TextForms { get; } = Row(Texts);

    private static JsonNode[] Row(params string[] texts) => [.. texts.Select(text => (JsonNode)text)];
}
