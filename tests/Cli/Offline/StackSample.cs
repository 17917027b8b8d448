using GitOpsOperator.OperatorKit.Deploy;

namespace GitOpsOperator.Cli.Tests.Offline;

/// <summary>Builds a small release in the style of kube-prometheus-stack, and runs <c>convert</c> in a temporary Git checkout.</summary>
internal sealed class StackSample : IDisposable
{
    public const string Password = "c2VjcmV0LXBhZ2VyLWtleQ==";
    public const string PrometheusFile = "clusters/prometheus-obs-prometheus.yaml";
    public const string AlertmanagerFile = "clusters/alertmanager-obs-alertmanager.yaml";
    public const string StackValues = "migration/stack-values.yaml";
    public const string OperatorValues = "migration/operator-values.yaml";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("convert-");

    public StackSample()
    {
        Directory.CreateDirectory(GetPath(".git"));
        File.WriteAllText(GetPath(".git/HEAD"), "ref: refs/heads/trunk\n");
    }

    public static string Secret => Object("v1", "Secret", "alertmanager-obs-alertmanager", $"data: {{alertmanager.yaml: {Password}}}");

    public static string Prometheus(string fields = "") =>
        Server("Prometheus", "obs-prometheus", $"version: v3.5.3, paused: false, ruleSelector: {{}}, {fields}");

    public static string Alertmanager(string fields = "replicas: 2") => Server("Alertmanager", "obs-alertmanager", fields);

    public static string Server(string kind, string name, string fields = "") =>
        Object($"monitoring.coreos.com/{(kind == "PrometheusAgent" ? "v1alpha1" : "v1")}", kind, name, $"spec: {{{fields}}}");

    public static string OperatorDeployment(string flags = "") =>
        Object(
            "apps/v1",
            "Deployment",
            "obs-operator",
            $$"""
            spec:
              selector: {matchLabels: {app: operator} }
              template:
                metadata: {labels: {app: operator} }
                spec:
                  containers:
                    - name: operator
                      image: operator
                      args: [--prometheus-config-reloader=reloader, --kubelet-service=kube-system/obs-kubelet, {{flags}}]
            """
        );

    public static string Object(string apiVersion, string kind, string name, string body) =>
        $$"""
            ---
            apiVersion: {{apiVersion}}
            kind: {{kind}}
            metadata:
              name: {{name}}
              namespace: metrics
              labels: {release: obs, chart: kube-prometheus-stack-70.1.2, heritage: Helm}
            {{body}}

            """;

    public string GetPath(string file) => Path.Combine(_folder.FullName, file);

    public JsonNode Read(string file) => Manifests.Parse(File.ReadAllText(GetPath(file)))!;

    public IEnumerable<string> ListOutput() =>
        _folder
            .EnumerateFiles("*.yaml", SearchOption.AllDirectories)
            .Where(file => file.Name != "input.yaml")
            .Select(file => file.FullName);

    /// <param name="input">The rendered release, or null to pass no file.</param>
    public async Task<(ExitCode Code, string Output, string Error)> ConvertAsync(string? input, params string[] options)
    {
        if (input is not null)
        {
            await File.WriteAllTextAsync(GetPath("input.yaml"), input, TestContext.Current.CancellationToken);
        }

        string[] file = input is null ? [] : [GetPath("input.yaml")];
        return await RunAsync(["convert", .. file, "--manifests", GetPath("clusters"), "--values-dir", GetPath("migration"), .. options]);
    }

    public static async Task<(ExitCode Code, string Output, string Error)> RunAsync(params string[] arguments)
    {
        await using var output = new StringWriter();
        await using var error = new StringWriter();
        var code = await CommandLine.RunAsync(arguments, Modules.Create, new() { Output = output, Error = error });
        TestContext.Current.TestOutputHelper?.WriteLine($"{code}\n{output}{error}");
        return ((ExitCode)code, output.ToString(), error.ToString());
    }

    public static void AssertYaml(string expected, JsonNode? actual) =>
        Assert.Equal(Manifests.Text(Manifests.Parse(expected)), Manifests.Text(actual));

    public void Dispose() => _folder.Delete(recursive: true);
}
