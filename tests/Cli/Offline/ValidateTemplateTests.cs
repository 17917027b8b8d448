namespace GitOpsOperator.Cli.Tests.Offline;

public sealed class ValidateTemplateTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Invalid_templates_are_reported_once_as_errors()
    {
        await WriteAsync(
            "alertmanager.yaml",
            """
            apiVersion: monitoring.coreos.com/v1
            kind: Alertmanager
            metadata: {name: main}
            spec: {}
            ---
            apiVersion: monitoring.coreos.com/v1alpha1
            kind: AlertmanagerConfig
            metadata: {name: orders}
            spec:
              route: {receiver: chat}
              receivers: [{name: chat, slackConfigs: [{text: "{{ end }}"}]}]
            """
        );
        await WriteAsync(
            "base.yaml",
            """
            apiVersion: v1
            kind: Secret
            metadata: {name: alertmanager-main}
            stringData:
              alertmanager.yaml: |
                route: {receiver: chat}
                receivers: [{name: chat, slack_configs: [{text: "{{ if .Status }}"}]}]
            """
        );
        using var output = new StringWriter();

        var code = await CommandLine.RunAsync(["validate", _folder.FullName], Modules.Create, new() { Output = output, Error = output });

        Assert.Equal(4, code);
        Assert.Collection(
            output.ToString().Split('\n').Where(line => line.Contains("[template-syntax]", StringComparison.Ordinal)),
            line => Assert.Matches(@"alertmanager\.yaml:11:[0-9]+: error", line),
            line => Assert.Matches(@"base\.yaml:7:1: error", line)
        );
    }

    private Task WriteAsync(string name, string text) =>
        File.WriteAllTextAsync(Path.Combine(_folder.FullName, name), text, TestContext.Current.CancellationToken);
}
