using System.Globalization;
using System.Text.Json;
using GitOpsOperator.Sandbox.Cli;
using GitOpsOperator.TestKit;

namespace GitOpsOperator.Operator.Tests.Deploy;

/// <summary>Evaluates the health checks with Argo CD's own program, which needs no server for that.</summary>
[Tier(Tier.Long)]
public sealed class ArgoHealthTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("health-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <param name="conditions">Each is TYPE or TYPE:REASON. With a leading !, it is false. Its message is "about TYPE".</param>
    /// <param name="minutes">The age of the spec and of the conditions.</param>
    /// <param name="observed">The generation that the conditions describe. The object's generation is 2.</param>
    [Theory]
    [InlineData("EtcdCluster", "", "Progressing", "No operator")]
    [InlineData("EtcdCluster", "", "Degraded", "No operator", 20)]
    [InlineData("EtcdCluster", "Ready !Reconciling !Stalled", "Progressing", "No operator", 0, 1)]
    [InlineData("EtcdCluster", "!Ready !Reconciling Stalled", "Progressing", "No operator", 0, 1)]
    [InlineData("EtcdCluster", "Ready", "Progressing", "No operator")]
    [InlineData("Valkey", "Ready !Reconciling !Stalled", "Healthy", "about Ready", 20)]
    [InlineData("Valkey", "!Ready Reconciling !Stalled", "Progressing", "about Ready", 20)]
    [InlineData("Valkey", "!Ready !Reconciling Stalled", "Degraded", "about Stalled")]
    [InlineData("Valkey", "!Ready:NotFromGit", "Progressing", "about Ready")]
    [InlineData("Valkey", "!Ready:NotFromGit", "Degraded", "about Ready", 20)]
    [InlineData("Prometheus", "!Ready Available !Reconciling Stalled !Reconciled", "Degraded", "about Stalled")]
    [InlineData("Prometheus", "Available Reconciled", "Healthy", "about Available")]
    [InlineData("Prometheus", "Available !Reconciled:NeedsApproval", "Degraded", "about Reconciled")]
    [InlineData("PrometheusAgent", "Available !Reconciled:Progressing", "Progressing", "about Reconciled", 20)]
    [InlineData("PrometheusAgent", "Available !Reconciled:Suspended", "Healthy", "about Available")]
    [InlineData("Alertmanager", "Available !Reconciled:SpecIgnored", "Progressing", "about Reconciled")]
    [InlineData("Alertmanager", "Available !Reconciled:SpecIgnored", "Degraded", "about Reconciled", 20)]
    [InlineData("Alertmanager", "!Available Reconciled", "Degraded", "about Available", 20)]
    public async Task Health_follows_the_conditions_of_the_current_generation(
        string kind,
        string conditions,
        string health,
        string message,
        int minutes = 0,
        int observed = 2
    )
    {
        var program = SandboxBinaries.FindInCache("argocd/argocd");
        Assert.SkipUnless(File.Exists(program), "Argo CD is missing. To download it, run scripts/binaries.sh argocd");
        var time = TimeProvider.System.GetUtcNow().AddMinutes(-minutes).ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture);
        var resource = new
        {
            apiVersion = kind is "EtcdCluster" or "Valkey" ? "gitops-operator.dev/v1alpha1" : "monitoring.coreos.com/v1",
            kind,
            metadata = new
            {
                name = "main",
                generation = 2,
                managedFields = new[] { new { time } },
            },
            status = new
            {
                phase = conditions.Contains("NotFromGit", StringComparison.Ordinal) ? "Unmanaged" : "",
                conditions = from text in conditions.Split(' ', StringSplitOptions.RemoveEmptyEntries)
                let parts = text.TrimStart('!').Split(':')
                select new
                {
                    type = parts[0],
                    status = $"{text[0] != '!'}",
                    reason = parts[^1],
                    message = $"about {parts[0]}",
                    observedGeneration = observed,
                    lastTransitionTime = time,
                },
            },
        };
        var (objectFile, settingsFile) = (Path.Combine(_folder.FullName, "object.json"), Path.Combine(_folder.FullName, "settings.yaml"));
        var checks = await File.ReadAllTextAsync(Checkout.File("deploy", "argocd", "health.yaml"), Token);
        await File.WriteAllTextAsync(objectFile, JsonSerializer.Serialize(resource), Token);
        await File.WriteAllTextAsync(settingsFile, $"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: argocd-cm}}\n{checks}", Token);

        string[] command = ["admin", "settings", "resource-overrides", "health", objectFile, "--argocd-cm-path", settingsFile];
        var (_, output) = await Programs.RunAsync(program, command, "", Token);

        Assert.Contains($"STATUS: {health}\nMESSAGE: {message}", output, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Delete(recursive: true);
}
