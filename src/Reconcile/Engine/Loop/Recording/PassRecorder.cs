using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Reconcile.Engine.Loop.Recording;

/// <summary>
/// Records the desired state, observation and decision of each reconcile pass as a line of JSON. Planners are pure functions, so their
/// decisions can be replayed from the file. Recordings are used for bug reports and for comparing real runs with the planner's model. This
/// class is thread-safe.
/// </summary>
public sealed partial class PassRecorder : IDisposable
{
    /// <summary>
    /// The maximum size of a recording file. A file of this size holds about one day of passes for a cluster that is changing, or several
    /// weeks for an idle cluster.
    /// </summary>
    public const long MaxBytes = 64 * 1024 * 1024;

    public static readonly JsonSerializerOptions Options = new()
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        IgnoreReadOnlyProperties = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new JsonStringEnumConverter() },
    };

    private readonly Lock _gate = new();
    private readonly string _path;
    private readonly TimeProvider _time;
    private readonly ILogger<PassRecorder> _logger;
    private FileStream? _file;
    private bool _isStopped;

    /// <summary>
    /// Creates a recorder that appends to a file. The file is opened when the first reconcile pass is recorded. If a write fails, the
    /// recorder logs the error and stops recording.
    /// </summary>
    public PassRecorder(string path, TimeProvider time, ILogger<PassRecorder> logger)
    {
        _path = path;
        _time = time;
        _logger = logger;
    }

    /// <param name="decision">The decision as text, starting with the rule ID.</param>
    public void Record<TFacts>(ClusterKey cluster, string decision, TFacts facts)
    {
        var pass = new RecordedPass<TFacts>(_time.GetUtcNow(), cluster.ToString(), decision, facts);
        var line = Encoding.UTF8.GetBytes(JsonSerializer.Serialize(pass, Options) + "\n");
        lock (_gate)
        {
            if (_isStopped)
            {
                return;
            }

            var isWritten = TryAppendLine(line);
            _isStopped = !isWritten;
        }
    }

    private bool TryAppendLine(byte[] line)
    {
        try
        {
            // Disable buffering, so that a line is complete even if the process is killed right after the write.
            _file ??= new(_path, FileMode.Append, FileAccess.Write, FileShare.Read, bufferSize: 0);
            if (_file.Length + line.Length > MaxBytes)
            {
                LogSizeLimitReached(_path, megabytes: MaxBytes / (1024 * 1024));
                return false;
            }

            _file.Write(line);
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            LogWriteFailed(_path, exception.Message);
            return false;
        }
    }

    public void Dispose() => _file?.Dispose();

    [LoggerMessage(Level = LogLevel.Warning, Message = "Recording stopped because {File} reached the size limit of {Megabytes} MiB")]
    private partial void LogSizeLimitReached(string file, long megabytes);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Recording stopped because {File} cannot be written: {Reason}")]
    private partial void LogWriteFailed(string file, string reason);
}

/// <param name="Decision">The decision as text, starting with the rule ID.</param>
/// <param name="Facts">The observation of the cluster, in a format that depends on the workload type.</param>
public sealed record RecordedPass<TFacts>(DateTimeOffset At, string Cluster, string Decision, TFacts Facts);
