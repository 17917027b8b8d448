using System.Diagnostics;

namespace GitOpsOperator.TestKit;

/// <summary>A real Prometheus on loopback that serves generated samples.</summary>
public sealed class BackfilledPrometheus : IAsyncDisposable
{
    /// <summary>The time of the first sample. The samples are one minute apart.</summary>
    public static readonly DateTimeOffset Start = new(2025, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly string _folder = Directory.CreateTempSubdirectory("backfill-").FullName;
    private readonly string _address = $"127.0.0.1:{LoopbackPorts.Free()}";
    private Process? _process;

    public int ProcessId => _process!.Id;

    public string Url => $"http://{_address}";

    /// <param name="series">The values of each series. Null is a missing sample.</param>
    public static async Task<BackfilledPrometheus> StartAsync(
        string version,
        IEnumerable<(string Name, int?[] Values)> series,
        string configuration,
        CancellationToken cancellationToken
    )
    {
        var server = new BackfilledPrometheus();
        try
        {
            await server.LoadAsync(Path.Combine(Binaries.Folder, "prometheus", version), series, configuration, cancellationToken);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
        {
            _process.Kill();
            await _process.WaitForExitAsync();
            _process.Dispose();
        }

        Directory.Delete(_folder, recursive: true);
    }

    private async Task LoadAsync(
        string programs,
        IEnumerable<(string Name, int?[] Values)> series,
        string configuration,
        CancellationToken cancellationToken
    )
    {
        // promtool rejects a sample that is much older than the previous one.
        var lines =
            from entry in series
            from sample in entry.Values.Index()
            where sample.Item is not null
            orderby sample.Index
            select $"{entry.Name} {sample.Item} {Start.AddMinutes(sample.Index).ToUnixTimeSeconds()}";
        await File.WriteAllLinesAsync($"{_folder}/samples", lines.Append("# EOF"), cancellationToken);
        await File.WriteAllTextAsync($"{_folder}/prometheus.yaml", configuration, cancellationToken);
        await ProgramRun.OutputAsync(
            [
                $"{programs}/promtool",
                "tsdb",
                "create-blocks-from",
                "--max-block-duration=500h",
                "openmetrics",
                $"{_folder}/samples",
                $"{_folder}/data",
            ],
            null,
            cancellationToken
        );
        _process = Process.Start(
            $"{programs}/prometheus",
            [
                $"--config.file={_folder}/prometheus.yaml",
                $"--storage.tsdb.path={_folder}/data",
                $"--web.listen-address={_address}",
                "--log.level=error",
            ]
        );
        using var http = new HttpClient();
        await Eventually.SucceedsAsync(
            () => http.GetStringAsync($"{Url}/-/ready", cancellationToken),
            () => "Prometheus starts",
            cancellationToken
        );
    }
}
