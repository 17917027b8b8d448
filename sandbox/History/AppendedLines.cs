using System.Text.Json;
using System.Text.Json.Serialization;

namespace GitOpsOperator.Sandbox.History;

/// <summary>
/// An append-only file with one JSON record per line. Concurrent appends are serialized. Writes are unbuffered, so records are not lost if
/// the process is killed.
/// </summary>
internal sealed class AppendedLines(string path) : IDisposable
{
    private static readonly JsonSerializerOptions Compact = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    private readonly FileStream _file = new(path, FileMode.Append, FileAccess.Write, FileShare.Read, bufferSize: 0);
    private readonly Lock _lock = new();

    public void Append<T>(T entry)
    {
        byte[] line = [.. JsonSerializer.SerializeToUtf8Bytes(entry, Compact), (byte)'\n'];
        lock (_lock)
        {
            _file.Write(line);
        }
    }

    /// <summary>
    /// Reads all records from a file that may still be open for writing. An incomplete last line is ignored, but any other invalid line is
    /// an error.
    /// </summary>
    public static async Task<IReadOnlyList<T>> ReadAsync<T>(string path, CancellationToken cancellationToken)
    {
        await using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        using var reader = new StreamReader(file);
        var text = await reader.ReadToEndAsync(cancellationToken);
        return
        [
            .. text[..(text.LastIndexOf('\n') + 1)]
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line =>
                    JsonSerializer.Deserialize<T>(line, Compact) ?? throw new JsonException($"Invalid line in the history file: {line}")
                ),
        ];
    }

    public void Dispose() => _file.Dispose();
}
