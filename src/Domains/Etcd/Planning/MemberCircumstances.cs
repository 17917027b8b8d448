using System.Text.Json;
using System.Text.Json.Nodes;
using GitOpsOperator.Domains.Etcd.Live;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>What is said of members that do not run: by their nodes, by Kubernetes and by themselves.</summary>
internal static class MemberCircumstances
{
    /// <summary>What keeps members from running, as far as their nodes and their own last words tell; empty where they do not.</summary>
    public static string Circumstances(IReadOnlyList<MemberLive> members) =>
        string.Concat(members.Select(MemberHealth.Hindrance).OfType<string>().Distinct().Take(3).Select(reason => $"; {reason}"))
        + LastWords(members);

    /// <summary>What keeps a member from starting just now, as the end of a sentence; empty where nothing is known to.</summary>
    public static string Trouble(MemberLive member) =>
        MemberHealth.IsSilent(member) && TroubleOf(member) is { } trouble ? $": {trouble}{LastWords([member])}" : "";

    private static string? TroubleOf(MemberLive member) =>
        member.Pod switch
        {
            { NodeNotReadyReason: { } reason } => reason,
            { Fault: not null, WaitingReason: { } reason } => reason,
            { Fault: { } fault } => fault,
            null => member.StatefulSet?.PodRefusal,
            _ => null,
        };

    /// <summary>What a document has to say for a member that does not start, by what keeps it; a sentence without a full stop.</summary>
    public static string Cure(MemberLive member) =>
        member.Pod switch
        {
            null when member.StatefulSet?.PodRefusal is not null =>
                "Let the namespace's quota and policies pass the pod, or give a document whose pods they pass",
            null => "Look at the events of its StatefulSet: a quota or an admission webhook may refuse the pod",
            { Node: null } => "Give a nodeSelector, affinity, tolerations, resources and a storageClassName that some node can meet",
            { WaitingReason: { } reason } when reason.Contains("Image", StringComparison.Ordinal) =>
                "Give a spec.version and a spec.image.repository that the registry has, and imagePullSecrets where it asks for them",
            { Fault: not null, TerminationMessage: { } last } when IsOfNewerData(last) =>
                "Give the spec.version that the data is of, or a later one",
            { Fault: not null, WaitingReason: null } => "Give options that this release of etcd starts with",
            _ => "Look at the pod's events and log",
        };

    /// <summary>The object whose events say more about a member that does not run.</summary>
    public static string Evented(EtcdPlanningContext context, MemberLive member) =>
        member.Pod is null ? $"StatefulSet {context.Name(member.Index)}" : $"pod {context.Names.Pod(member.Index)}";

    public static string LastWords(IEnumerable<MemberLive> members) =>
        string.Concat(
            members.Select(m => FatalLine(m.Pod?.TerminationMessage)).OfType<string>().Take(1).Select(line => $"; last words: {line}")
        );

    /// <summary>Whether etcd has ended since its data is of a newer minor release: the words of 3.6, and of those before.</summary>
    private static bool IsOfNewerData(string log) =>
        log.Contains("is not supported", StringComparison.Ordinal) && log.Contains("discovery failed", StringComparison.Ordinal)
        || log.Contains("invalid downgrade; server version is lower", StringComparison.Ordinal);

    /// <summary>
    /// The line that says why, among the last of a log: etcd marks it as fatal or panic. Cut, since what a container says has no bound.
    /// </summary>
    public static string? FatalLine(string? log)
    {
        const int Longest = 400;
        var lines = (log ?? "").Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

        // Of a flag that it does not take etcd complains first, and then explains all the others.
        var line =
            (lines.Contains("Usage:") ? lines[0] : null)
            ?? lines.FirstOrDefault(l => l.StartsWith("panic: ", StringComparison.Ordinal))
            ?? lines.LastOrDefault(l => IsFatal(l) || l.Contains("panic", StringComparison.Ordinal))
            ?? lines.LastOrDefault();

        line = line is null ? null : Words(line);
        return line is { Length: > Longest } ? line[..Longest] + "…" : line;
    }

    /// <summary>Recognises a fatal log line, in JSON or with <c>log-format: console</c>.</summary>
    private static bool IsFatal(string line) =>
        line.Contains("\"fatal\"", StringComparison.Ordinal) || line.Contains("\tfatal\t", StringComparison.Ordinal);

    /// <summary>
    /// Leaves out when and where in etcd's code it happened, which tells people here nothing. Its lines are JSON, or on a console time,
    /// level, place, message and JSON, with tabs between them.
    /// </summary>
    private static string Words(string line)
    {
        if (line.Split('\t') is [_, _, _, var message, .. var fields])
        {
            return fields is [var json] && Read(json)?["error"] is { } error ? $"{message}: {error}" : message;
        }

        return Read(line) is { } said && said["msg"] is { } words
            ? string.Join(": ", ((JsonNode?[])[words, said["error"]]).OfType<JsonNode>().Select(part => part.ToString()))
            : line;
    }

    private static JsonObject? Read(string json)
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
