using System.Text.Json;
using System.Text.Json.Nodes;

namespace GitOpsOperator.Domains.Etcd.Planning.Membership;

/// <summary>Explains why members are not running, based on node status, pod status and container termination messages.</summary>
internal static class MemberDiagnostics
{
    public const string OomKilled = "OOMKilled: raise spec.resources.limits.memory";

    public static string DescribeCauses(IReadOnlyList<MemberLive> members)
    {
        const int MaxReasons = 3;
        var reasons = members.Select(MemberHealth.GetNotRunningReason).OfType<string>().Distinct().Take(MaxReasons);
        return JoinInParentheses([.. reasons, .. ListLastLogMessage(members)]);
    }

    public static string FormatStartProblemSuffix(MemberLive member) => DescribeStartProblem(member) is { } problem ? $": {problem}" : "";

    public static string? DescribeStartProblem(MemberLive member) =>
        MemberHealth.IsUnresponsive(member) && FindStartProblem(member) is { } problem
            ? $"{problem}{FormatLastLogMessage([member])}"
            : null;

    private static string? FindStartProblem(MemberLive member) =>
        member.Pod switch
        {
            { NodeNotReadyReason: { } reason } => reason,
            { Problem: not null, WaitingReason: { } reason } => reason,
            { Problem: { } error } => error,
            null => member.StatefulSet?.PodRefusal,
            _ => null,
        };

    /// <summary>Suggests a fix for the problem that prevents a member from starting. The text has no trailing period.</summary>
    public static string SuggestFix(MemberLive member) =>
        member.Pod switch
        {
            null when member.StatefulSet?.PodRefusal is not null =>
                "Adjust the namespace's quota and policies to admit the pod, or change the manifest to comply with them",
            null => "Check the StatefulSet's events. A quota or an admission webhook may be rejecting the pod",
            { Node: null } => "Adjust nodeSelector, affinity, tolerations, resources or storageClassName so that the pod can be scheduled",
            { IsImageUnavailable: true } =>
                "Set spec.version and spec.image.repository to an existing image. If the registry requires a login, set imagePullSecrets",
            { Problem: not null, WasOomKilled: true } => "Raise spec.resources.limits.memory, because etcd was OOMKilled",
            { Problem: not null, TerminationMessage: { } log } when IsNewerDataError(log) =>
                "Set spec.version to the etcd version that wrote the data, or to a later version",
            { Problem: not null, WaitingReason: null } => "Use only options that this etcd release supports",
            _ => "Check the pod's events and logs",
        };

    public static string GetEventSource(EtcdPlanningContext context, MemberLive member) =>
        member.Pod is null ? $"StatefulSet {context.GetName(member.Index)}" : $"pod {context.Names.GetPodName(member.Index)}";

    public static string FormatLastLogMessage(IEnumerable<MemberLive> members) => JoinInParentheses([.. ListLastLogMessage(members)]);

    /// <summary>A process that the kernel killed logs no reason, so its last log line would be misleading.</summary>
    private static string[] ListLastLogMessage(IEnumerable<MemberLive> members)
    {
        if (members.Any(member => member.Pod is { Problem: not null, WasOomKilled: true }))
        {
            return [OomKilled];
        }

        var fatalLine = members.Select(member => FindFatalLine(member.Pod?.TerminationMessage)).OfType<string>().FirstOrDefault();
        return fatalLine is null ? [] : [$"etcd logged: {fatalLine}"];
    }

    private static string JoinInParentheses(string[] details) => details.Length == 0 ? "" : $" ({string.Join("; ", details)})";

    /// <summary>
    /// Returns whether etcd exited because its data is from a newer minor release. Matches the messages of etcd 3.6 and of earlier
    /// releases.
    /// </summary>
    private static bool IsNewerDataError(string log)
    {
        var isUnsupportedVersion =
            log.Contains("is not supported", StringComparison.Ordinal) && log.Contains("discovery failed", StringComparison.Ordinal);
        var isInvalidDowngrade = log.Contains("invalid downgrade; server version is lower", StringComparison.Ordinal);
        return isUnsupportedVersion || isInvalidDowngrade;
    }

    /// <summary>
    /// Returns the log line that explains why etcd exited, usually a fatal or panic line. The line is truncated, because container output
    /// has no length limit.
    /// </summary>
    public static string? FindFatalLine(string? log)
    {
        const int MaxLength = 400;
        var lines = (log ?? "").Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

        // For an unknown flag, etcd prints the error first and then the usage text.
        var flagError = lines.Contains("Usage:") ? lines[0] : null;
        var line = flagError
            ?? lines.FirstOrDefault(candidate => candidate.StartsWith("panic: ", StringComparison.Ordinal))
            ?? lines.LastOrDefault(candidate => IsFatal(candidate) || candidate.Contains("panic", StringComparison.Ordinal))
            ?? lines.LastOrDefault();

        if (line is null)
        {
            return null;
        }

        var message = ExtractMessage(line);
        return message.Length > MaxLength ? message[..MaxLength] + "…" : message;
    }

    /// <summary>Returns whether the etcd log line is fatal. Supports both the JSON and console log formats.</summary>
    private static bool IsFatal(string line) =>
        line.Contains("\"fatal\"", StringComparison.Ordinal) || line.Contains("\tfatal\t", StringComparison.Ordinal);

    /// <summary>
    /// Extracts the message and error from a log line, omitting the timestamp and source location. A line is in either JSON or console
    /// format. The console format separates the time, level, location, message and JSON fields with tabs.
    /// </summary>
    private static string ExtractMessage(string line)
    {
        const int MessageColumn = 3;
        var consoleColumns = line.Split('\t');
        if (consoleColumns.Length > MessageColumn)
        {
            var message = consoleColumns[MessageColumn];
            var trailingColumns = consoleColumns[(MessageColumn + 1)..];
            return trailingColumns is [var jsonFields] ? AppendError(message, TryParseJson(jsonFields)) : message;
        }

        var jsonEntry = TryParseJson(line);
        return jsonEntry?["msg"] is { } jsonMessage ? AppendError(jsonMessage.ToString(), jsonEntry) : line;
    }

    private static string AppendError(string message, JsonObject? logFields) =>
        logFields?["error"] is { } error ? $"{message}: {error}" : message;

    private static JsonObject? TryParseJson(string json)
    {
        try
        {
            return JsonNode.Parse(json) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
