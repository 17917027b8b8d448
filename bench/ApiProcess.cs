using System.Diagnostics;
using System.Globalization;
using GitOpsOperator.Sandbox.Api;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Bench;

/// <summary>
/// Runs the sandbox's API server in a separate process, so that its resource use is not attributed to the operator. The server uses
/// simulated time. Each line on its standard input advances the clock by a number of seconds.
/// </summary>
internal sealed class ApiProcess : IAsyncDisposable
{
    /// <summary>The command-line argument that starts this program as the API server.</summary>
    public const string Command = "api-server";

    private readonly Process _process;

    private ApiProcess(Process process) => _process = process;

    public int Id => _process.Id;

    /// <param name="now">The initial time of the simulated clock.</param>
    public static async Task<ApiProcess> StartAsync(string kubeconfig, DateTimeOffset now)
    {
        var ticks = now.UtcTicks.ToString(CultureInfo.InvariantCulture);
        var process = Process.Start(
            new ProcessStartInfo("dotnet", [typeof(ApiProcess).Assembly.Location, Command, kubeconfig, ticks])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            }
        )!;
        var api = new ApiProcess(process);
        await api.AnswerAsync();
        return api;
    }

    /// <summary>Runs the server in the child process until its standard input is closed.</summary>
    public static async Task<int> RunAsync(string kubeconfig, string ticks)
    {
        var time = new FakeTimeProvider(new(long.Parse(ticks, CultureInfo.InvariantCulture), TimeSpan.Zero));
        await using var api = await ApiServer.StartAsync(
            new ApiServerOptions
            {
                Time = time,
                BookmarkInterval = TimeSpan.FromMinutes(1),
                HistoryLimit = 100_000,
                WatchBuffer = 100_000,
            },
            CancellationToken.None
        );
        await api.WriteKubeconfigAsync(kubeconfig, CancellationToken.None);
        Console.WriteLine();
        while (await Console.In.ReadLineAsync() is { } seconds)
        {
            time.Advance(TimeSpan.FromSeconds(int.Parse(seconds, CultureInfo.InvariantCulture)));
            Console.WriteLine();
        }

        return 0;
    }

    public async Task AdvanceAsync(int seconds)
    {
        await _process.StandardInput.WriteLineAsync(seconds.ToString(CultureInfo.InvariantCulture));
        await AnswerAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _process.StandardInput.Close();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private async Task AnswerAsync()
    {
        if (await _process.StandardOutput.ReadLineAsync() is null)
        {
            throw new IOException("The benchmark's API server exited unexpectedly. See its output above");
        }
    }
}
