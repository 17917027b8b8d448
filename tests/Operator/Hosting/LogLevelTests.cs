using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using GitOpsOperator.Operator.Hosting;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Operator.Tests.Hosting;

public sealed class LogLevelTests
{
    private const string GitToken = "TokenThatMustNotBeLogged4711";

    [Theory]
    [InlineData(LogSeverity.Debug, LogLevel.Debug, LogLevel.Warning)]
    [InlineData(LogSeverity.Info, LogLevel.Information, LogLevel.Warning)]
    [InlineData(LogSeverity.Warn, LogLevel.Warning, LogLevel.Warning)]
    [InlineData(LogSeverity.Error, LogLevel.Error, LogLevel.Error)]
    public async Task Level_applies_to_the_operator_and_never_makes_libraries_verbose(LogSeverity level, LogLevel own, LogLevel library)
    {
        await using var world = await OperatorWorld.StartAsync();
        using var host = OperatorHost.Build(
            new()
            {
                Kubeconfig = world.Kubeconfig,
                Logging = new() { Level = level },
            }
        );
        var loggers = host.Services.GetRequiredService<ILoggerFactory>();

        Assert.Equal(own, Enum.GetValues<LogLevel>().First(loggers.CreateLogger<StartReport>().IsEnabled));
        Assert.Equal(library, Enum.GetValues<LogLevel>().First(loggers.CreateLogger("Grpc.Net.Client").IsEnabled));
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Debug_log_shows_polls_and_decisions_without_credentials()
    {
        await using var world = await OperatorWorld.StartAsync();
        var configuration = world.Write(
            "config.yaml",
            $"kubeconfig: {world.Kubeconfig}\nstateDirectory: {world.Folder}/state\nlogging: {{level: debug, format: json}}\n"
                + $"repositories: [{{name: platform, url: {world.RepositoryUrl}, tokenFile: {world.Write("token", GitToken)}}}]\n"
        );
        var lines = new ConcurrentQueue<string>();
        var program = Path.Combine(AppContext.BaseDirectory, "gitops-operator");
        using var process = Process.Start(
            new ProcessStartInfo(program, ["run", "--config", configuration]) { RedirectStandardOutput = true }
        )!;
        try
        {
            process.OutputDataReceived += (_, line) => lines.Enqueue(line.Data ?? "{}");
            process.BeginOutputReadLine();

            await OperatorWorld.UntilAsync(
                () => Task.FromResult(HasDebugEvent("Revision", world.Head) && HasDebugEvent("Commit", world.Head)),
                () => $"the log has a poll and a decision:\n{string.Join('\n', lines)}"
            );
        }
        finally
        {
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync(CancellationToken.None);
        }

        var apiToken = KubernetesClientConfiguration.BuildConfigFromConfigFile(world.Kubeconfig).AccessToken;
        Assert.DoesNotContain(GitToken, string.Concat(lines), StringComparison.Ordinal);
        Assert.DoesNotContain(apiToken, string.Concat(lines), StringComparison.Ordinal);

        bool HasDebugEvent(string field, string value) =>
            lines
                .Select(line => JsonElement.Parse(line))
                .Where(entry => entry.GetProperty("LogLevel").ValueEquals("Debug"))
                .Any(entry => entry.GetProperty("State").TryGetProperty(field, out var logged) && logged.ValueEquals(value));
    }
}
