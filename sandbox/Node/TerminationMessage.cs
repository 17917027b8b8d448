using System.Text;
using k8s.Models;

namespace GitOpsOperator.Sandbox.Node;

/// <summary>
/// Reads a container's termination message from its message file, or from the end of its log if the pod's policy allows that.
/// </summary>
internal static class TerminationMessage
{
    public const string DefaultPath = "/dev/termination-log";

    // These limits are the same as in the kubelet.
    private const int MaxBytesOfFile = 4096;
    private const int MaxBytesOfLog = 2048;
    private const int MaxLinesOfLog = 80;

    /// <param name="logStart">The offset at which this run's output starts. All runs of a container share one log file.</param>
    public static string? Read(V1Container container, string file, string log, long logStart, int exitCode)
    {
        var message = Tail(file, 0, MaxBytesOfFile);
        if (message.Length == 0 && exitCode != 0 && container.TerminationMessagePolicy == "FallbackToLogsOnError")
        {
            message = LastLines(Tail(log, logStart, MaxBytesOfLog));
        }

        return message.Length == 0 ? null : message;
    }

    private static string Tail(string path, long from, int maxBytes)
    {
        if (!File.Exists(path))
        {
            return "";
        }

        using var stream = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        stream.Position = Math.Max(Math.Min(from, stream.Length), stream.Length - maxBytes);
        var bytes = new byte[stream.Length - stream.Position];
        var length = stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
        return Encoding.UTF8.GetString(bytes, 0, length);
    }

    private static string LastLines(string text)
    {
        var lines = text.TrimEnd('\n').Split('\n');
        return string.Join('\n', lines.TakeLast(MaxLinesOfLog));
    }
}
