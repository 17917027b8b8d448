using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Alertmanager.Assembling;
using GitOpsOperator.Domains.Alertmanager.Checking;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Reconcile.Objects.References;

namespace GitOpsOperator.Preview.Tests.Oracle;

/// <summary>
/// Writes the files that the operator renders for a commit, so that servers outside a pod can load them. Only paths and addresses are
/// replaced, and one route for the heartbeat is added.
/// </summary>
internal sealed partial class OracleFiles(string folder, ManifestSet manifests)
{
    /// <summary>The name of the heartbeat's alert and webhook.</summary>
    public const string Heartbeat = "OracleHeartbeat";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Writes <c>prometheus.yaml</c> and the rule files, and returns the names of the jobs.</summary>
    public async Task<List<string>> WritePrometheusAsync(string alertmanagerAddress)
    {
        var files = await PreviewManifests.RenderAsync(PreviewManifests.Read<PrometheusManifest>(manifests.Text));
        var rulesFolder = Directory.CreateDirectory(Path.Combine(folder, "rules")).FullName;
        foreach (var (name, ruleFile) in files.ListRuleFiles())
        {
            await File.WriteAllTextAsync(Path.Combine(rulesFolder, name), ruleFile, Token);
        }

        var text = DiscoveryRole().Replace(files.Shards[0].Text, $"$0\n$1  kubeconfig_file: {MonitoringInstallation.Kubeconfig}");
        var configuration = ParseMapping(text).With("rule_files", ConfigSequence.FromTexts([$"{rulesFolder}/*"]));
        foreach (
            var endpoint in ((configuration["alerting"] as ConfigMapping)?["alertmanagers"] as ConfigSequence ?? []).Cast<ConfigMapping>()
        )
        {
            // This rule comes last, so the endpoint must still discover the installation's Alertmanager and select its web port.
            var redirect =
                $"{{source_labels: [__address__], regex: '.+:9093', target_label: __address__, replacement: '{alertmanagerAddress}'}}";
            ((ConfigSequence)endpoint["relabel_configs"]!).Add(ParseMapping(redirect));
        }

        await File.WriteAllTextAsync(Path.Combine(folder, "prometheus.yaml"), ConfigWriter.Write(configuration), Token);
        return [.. files.ListJobNames()];
    }

    /// <summary>Writes <c>alertmanager.yaml</c>.</summary>
    /// <param name="sender">The name under which the webhook records this Alertmanager's notifications.</param>
    public async Task WriteAlertmanagerAsync(string sender)
    {
        var rendered = await RenderAlertmanagerAsync(manifests);
        var text = rendered.Replace(WebhookReceiver.GetUrl(""), WebhookReceiver.GetUrl("", sender), StringComparison.Ordinal);
        var configuration = ParseMapping(text);
        var root = (ConfigMapping)configuration["route"]!;
        var heartbeatRoute = ParseMapping($"{{receiver: {Heartbeat}, matchers: [alertname={Heartbeat}], group_wait: 100ms}}");
        var heartbeatReceiver = ParseMapping(
            $"{{name: {Heartbeat}, webhook_configs: [{{url: '{WebhookReceiver.GetUrl(Heartbeat, sender)}'}}]}}"
        );
        ((ConfigSequence)configuration["receivers"]!).Add(heartbeatReceiver);
        var routes = new ConfigSequence([heartbeatRoute, .. root["routes"] as ConfigSequence ?? []]);
        configuration = configuration.With("route", root.With("routes", routes));
        await File.WriteAllTextAsync(Path.Combine(folder, "alertmanager.yaml"), ConfigWriter.Write(configuration), Token);
    }

    public static async Task<string> RenderAlertmanagerAsync(ManifestSet manifests)
    {
        using var amtool = new AmtoolCheck(folder: "");
        var assembly = new ConfigurationAssembly(amtool, new SlackSecret(), TimeProvider.System);
        var rendered = await assembly.RenderAsync(PreviewManifests.Read<AlertmanagerManifest>(manifests.Text), live: null, Token);
        Assert.True(rendered.Files is not null, rendered.Refusal);
        return rendered.Files.Text;
    }

    private static ConfigMapping ParseMapping(string yaml) => (ConfigMapping)ConfigParser.Parse(yaml)!;

    [GeneratedRegex("^( *)- role: .+$", RegexOptions.Multiline)]
    private static partial Regex DiscoveryRole();

    private sealed class SlackSecret : IReferencedObjects
    {
        public Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject reference, CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyDictionary<string, string>?>(
                new Dictionary<string, string> { ["url"] = WebhookReceiver.GetUrl(WebhookReceiver.Slack) }
            );
    }
}
