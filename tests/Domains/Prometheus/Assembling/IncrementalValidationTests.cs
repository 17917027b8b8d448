namespace GitOpsOperator.Domains.Prometheus.Tests.Assembling;

/// <summary>Uses a promtool that logs the jobs that it receives, and rejects a scrape interval of 13 seconds.</summary>
[Tier(Tier.Test)]
public sealed class IncrementalValidationTests : IDisposable
{
    private const int MonitorCount = 520;

    private readonly string _folder = Directory.CreateTempSubdirectory("promtool-test-").FullName;
    private readonly PromtoolCheck _promtool;

    public IncrementalValidationTests()
    {
        var program = Path.Combine(Directory.CreateDirectory(Path.Combine(_folder, "3.5.3")).FullName, "promtool");
        File.WriteAllText(
            program,
            $"""
            #!/bin/sh
            for file; do :; done
            grep job_name: "$file" >>{Log}
            ! grep 'scrape_interval: 13s' "$file"

            """
        );
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        _promtool = new(_folder);
    }

    private string Log => Path.Combine(_folder, "jobs.log");

    public void Dispose()
    {
        _promtool.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Only_the_changed_monitor_is_validated_again()
    {
        await RenderAsync(firstInterval: "30s");
        Assert.Equal(MonitorCount, ListValidatedJobs().Length);

        await RenderAsync(firstInterval: "45s");

        Assert.Equal(["- job_name: serviceMonitor/monitoring/app0/0"], ListValidatedJobs());
    }

    [Fact]
    public async Task All_monitors_are_validated_again_if_the_global_settings_change()
    {
        await RenderAsync(firstInterval: "30s");

        await RenderAsync(firstInterval: "30s", globalInterval: "20s");

        Assert.Equal(MonitorCount, ListValidatedJobs().Length);
    }

    [Fact]
    public async Task Invalid_monitor_stays_rejected_after_its_neighbors_have_passed()
    {
        await RenderAsync(firstInterval: "13s");

        var rendered = await RenderAsync(firstInterval: "13s");

        Assert.Equal("ServiceMonitor monitoring/app0", Assert.Single(rendered.Selection, item => !item.IsIncluded).Name);
    }

    private string[] ListValidatedJobs() => [.. File.ReadLines(Log).Where(line => line.StartsWith("- ", StringComparison.Ordinal))];

    private Task<RenderedFiles> RenderAsync(string firstInterval, string globalInterval = "30s")
    {
        File.Delete(Log);
        var prometheus = $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main, namespace: monitoring}
            spec: {version: v3.5.3, scrapeInterval: {{globalInterval}}, serviceMonitorSelector: {} }
            """;
        var monitors = Enumerable.Range(0, MonitorCount).Select(index => WriteMonitor(index, index == 0 ? firstInterval : "30s"));
        var text = string.Join("\n---\n", monitors.Prepend(prometheus));
        var state = new ManifestReader(MonitoringKind.All).Read([new("main.yaml", "main", Encoding.UTF8.GetBytes(text))]);
        var document = (PrometheusManifest)state.Manifests.Single();
        return new PrometheusAssembly(_promtool, null).RenderAsync(document, 1, TestContext.Current.CancellationToken);
    }

    private static string WriteMonitor(int index, string interval) =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: ServiceMonitor
            metadata: {name: app{{index}}, namespace: monitoring}
            spec: {selector: {}, endpoints: [{port: web, interval: {{interval}} }]}
            """;
}
