using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Live;

public sealed class ProcessOutputTests
{
    /// <summary>After a rollback, a process's error can quote a configuration that is no longer published.</summary>
    [Theory]
    [InlineData("published")]
    [InlineData("confirmed")]
    [InlineData("desired")]
    [InlineData("for-what-runs")]
    public async Task Process_errors_mask_secrets_from_every_known_configuration_version(string source)
    {
        var desired = Desired("replicas: 1");
        var live = await ReachedAsync(desired);
        live = live with
        {
            Confirmed = Files("confirmed"),
            Rendered = live.Rendered with { Files = Files("desired"), ForRunningPods = Files("for-what-runs") },
        };
        live = live.With(0, member =>
            member with
            {
                StartError = $"unsupported scheme in {GetUrl(source)}",
                NotReadyReason = $"the process exited with code 1: unsupported scheme in {GetUrl(source)}",
            }
        );

        await using var cluster = await ObservedCluster.StartAsync(desired, TestContext.Current.CancellationToken);
        await cluster.ApplyAsync(AlertmanagerRendering.RenderConfigSecret(desired, Files("published")));

        var output = new ProcessOutput(cluster.View, ConfigurationFiles.ConfigurationKey, SensitiveConfigValues.MaskInMessage);
        var member = output.Mask(live).Replicas[0];

        Assert.Equal("unsupported scheme in (secret)", member.StartError);
        Assert.Equal("the process exited with code 1: unsupported scheme in (secret)", member.NotReadyReason);
    }

    private static string GetUrl(string source) => $"ftp://{source}.example/token";

    private static ConfigurationFiles Files(string source) =>
        ConfigurationFiles.Create($"receivers: [{{name: web, webhook_configs: [{{url: '{GetUrl(source)}'}}]}}]\n", []);
}
