namespace GitOpsOperator.Cli.Tests.Offline;

public sealed class ValidateServerTests : IDisposable
{
    private const string Claim = "volumeClaimTemplate: {spec: {resources: {requests: {storage: 10Gi}}}}";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("server-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData($"retention: 15d, storage: {{{Claim}}}", true)]
    [InlineData($"retentionSize: '0', retention: 15d, storage: {{{Claim}}}", true)]
    [InlineData($"retentionSize: 8GB, storage: {{{Claim}}}", false)]
    [InlineData($"retentionPercentage: 80, storage: {{{Claim}}}", false)]
    [InlineData("retention: 15d", false)]
    public async Task Prometheus_with_a_PVC_but_no_size_limit_gets_only_a_note(string fields, bool hasNote)
    {
        var (code, output) = await ValidateAsync(annotations: "", fields);

        Assert.Equal(0, code);
        Assert.Equal(hasNote, output.Contains("Set spec.retentionSize to 8192MB", StringComparison.Ordinal));
        Assert.EndsWith("0 errors, 0 warnings\n", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("labels", @"team=shop, app.kubernetes.io/part-of=web\nempty=\n", "0 errors")]
    [InlineData("annotations", "Example.com/contact=a, b=c", "0 errors")]
    [InlineData("labels", "team: shop", "Write one KEY=VALUE on each line")]
    [InlineData("labels", "team=a b", "invalid label value")]
    [InlineData("labels", "team=a,team=b", "duplicate key team")]
    [InlineData("labels", "gitops-operator.dev/owner=a", "is reserved")]
    [InlineData("labels", "app.kubernetes.io/name=a", "is reserved")]
    [InlineData("annotations", "container.apparmor.security.beta.kubernetes.io/save=unconfined", "is reserved")]
    public async Task Labels_and_annotations_for_objects_are_validated(string kind, string entries, string expected)
    {
        var (code, output) = await ValidateAsync($"gitops-operator.dev/object-{kind}: \"{entries}\"", fields: "");

        Assert.Contains(expected, output, StringComparison.Ordinal);
        Assert.Equal(expected == "0 errors" ? 0 : 4, code);
    }

    private async Task<(int Code, string Output)> ValidateAsync(string annotations, string fields)
    {
        var file = Path.Combine(_folder.FullName, "server.yaml");
        var manifest = $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main, annotations: { {{annotations}} } }
            spec: {version: v3.11.0, securityContext: {fsGroup: 65534}, {{fields}} }
            """;
        await File.WriteAllTextAsync(file, manifest, TestContext.Current.CancellationToken);
        using var output = new StringWriter();
        var code = await CommandLine.RunAsync(
            ["validate", file, "--promtool", _folder.FullName],
            Modules.Create,
            new() { Output = output }
        );
        return (code, output.ToString());
    }
}
