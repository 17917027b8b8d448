namespace GitOpsOperator.Preview.Tests.Oracle;

/// <summary>Runs <c>preview</c> on a change of an installation, with only the URLs of its two servers.</summary>
internal static class OraclePreview
{
    public static Task<Judgement> PreviewManifestsAsync(MonitoringInstallation installation, string name, ManifestSet proposed) =>
        PreviewAsync(installation, $"monitors-{name}", [.. installation.Manifests.Files], [.. proposed.Files]);

    /// <summary>The checkout has only the files that the servers load, as a team without prometheus-operator writes them.</summary>
    public static async Task<Judgement> PreviewPlainFilesAsync(MonitoringInstallation installation, string name, ManifestSet proposed) =>
        await PreviewAsync(installation, $"plain-{name}", await RenderAsync(installation.Manifests), await RenderAsync(proposed));

    private static async Task<(string Path, string? Content)[]> RenderAsync(ManifestSet manifests)
    {
        var files = await PreviewManifests.RenderAsync(PreviewManifests.Read<PrometheusManifest>(manifests.Text));

        // The operator marks each version in this list. With its own entries, a rule file that is unloaded differs from a deleted rule.
        var ruleFiles = ConfigSequence.FromTexts(files.ListRuleFiles().Select(file => $"rules/{file.Key}"));
        var configuration = ((ConfigMapping)ConfigParser.Parse(files.Shards[0].Text)!).With("rule_files", ruleFiles);
        return
        [
            ("prometheus.yml", ConfigWriter.Write(configuration)),
            ("alertmanager.yml", await OracleFiles.RenderAlertmanagerAsync(manifests)),
            .. files.ListRuleFiles().Select(file => ($"rules/{file.Key}", (string?)file.Value)),
        ];
    }

    private static async Task<Judgement> PreviewAsync(
        MonitoringInstallation installation,
        string name,
        (string Path, string? Content)[] before,
        (string Path, string? Content)[] after
    )
    {
        using var checkout = new PreviewCheckout($"http://{await installation.FindAddressAsync("prometheus-operated")}:9090", before);
        Array.ForEach(before, file => File.Delete(Path.Combine(checkout.Git.Work, file.Path)));
        Array.ForEach(after, file => checkout.Write(file.Path, file.Content!));
        var alertmanager = $"http://{await installation.FindAddressAsync("alertmanager-operated")}:9093";
        var now = $"{TimeProvider.System.GetUtcNow():O}";

        var (code, output, errors) = await checkout.RunAsync(
            "--alertmanager-url",
            alertmanager,
            "--history",
            "10m",
            "--end",
            now,
            "--output=json"
        );

        await File.WriteAllTextAsync($"{installation.Folder}/preview-{name}.json", output, TestContext.Current.CancellationToken);
        Assert.True(code is 0 or 1, $"{name} exits with {code}: {errors}{output}");
        var result = JsonNode.Parse(output)!;
        var losses = result["losses"]!.AsArray();
        var severities = losses.Select(loss => $"{loss!["severity"]}").ToList();
        var verdict = severities switch
        {
            _ when severities.Contains("outage") => "Outage",
            _ when severities.Contains("atRisk") => "At risk",
            [] when !result["files"]!.AsArray().Any(file => $"{file!["outcome"]}" == "notPreviewed") => "Safe",
            _ => "Not checked",
        };
        Assert.True(verdict == "Safe" || code == 1, $"{name} exits with 0: {output}");
        return new($"{verdict}: {result["summary"]}", string.Join(' ', losses.Select(loss => loss!["alert"])));
    }
}
