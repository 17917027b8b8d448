using System.Globalization;
using System.Text.RegularExpressions;
using GitOpsOperator.Reconcile.Checking;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Serving;

/// <summary>
/// Why a replica is not ready, in Kubernetes' words and its own. As long as the cause is the same the words are: what changes by itself,
/// such as times and the kubelet's pauses between two attempts, would be news with each of them.
/// </summary>
public static partial class PodMessages
{
    /// <summary>From this exit code on a process was ended by a signal, as where its node had no memory left for it.</summary>
    private const int Signal = 128;

    private const int MaxLength = 300;

    public static bool IsReady(V1Pod pod) =>
        pod.Status?.Conditions?.Any(condition => condition is { Type: "Ready", Status: "True" }) == true;

    /// <summary>
    /// Nobody hears from its node. Kubernetes' node controller then takes its readiness away, and leaves that of its containers as it was
    /// last told (MarkPodsNotReady in pkg/controller/util/node). A readiness gate, such as that of a load balancer, is no silence.
    /// </summary>
    public static bool IsNodeSilent(V1Pod pod) =>
        !IsReady(pod)
        && !IsGated(pod)
        && pod.Status?.Conditions?.Any(condition => condition is { Type: "ContainersReady", Status: "True" }) == true;

    private static bool IsGated(V1Pod pod) =>
        pod.Status?.Conditions?.Any(condition => condition is { Type: "Ready", Reason: "ReadinessGatesNotReady" }) == true;

    /// <summary>Null where it is ready, or on its way without a fault.</summary>
    public static string? NotReadyReason(V1Pod pod, V1ContainerStatus? container)
    {
        if (IsReady(pod))
        {
            return null;
        }

        // A process that ends at start is running, has ended and waits by turns; how it ended is true of all three.
        if (EndOf(container) is { } end)
        {
            return DescribeTermination(end);
        }

        if (container?.State?.Waiting is { Reason: { Length: > 0 } } waiting)
        {
            return Words(waiting, ImageOf(pod, container.Name));
        }

        if (
            pod.Status?.InitContainerStatuses?.FirstOrDefault(status =>
                EndOf(status) is not null || status.State?.Waiting?.Message is not null
            ) is
            { } initial
        )
        {
            return $"init container {initial.Name}: "
                + (EndOf(initial) is { } failed ? DescribeTermination(failed) : Words(initial.State.Waiting, ImageOf(pod, initial.Name)));
        }

        return
            pod.Status?.Conditions?.FirstOrDefault(condition => condition is { Type: "PodScheduled", Status: "False" })
                is { Message: { Length: > 0 } unscheduled }
            ? $"no node takes its pod: {Cut(unscheduled)}"
            : null;
    }

    /// <summary>How the container's process last ended by a fault; null where it did not.</summary>
    public static V1ContainerStateTerminated? EndOf(V1ContainerStatus? container) =>
        (container?.State?.Terminated ?? container?.LastState?.Terminated) is { ExitCode: not 0 } end ? end : null;

    /// <summary>
    /// What a process that ended by itself says of its error, where a line that is one is about its configuration; null otherwise. Each
    /// process speaks of its configuration when all is well, too, and one that was killed has refused nothing.
    /// </summary>
    public static string? ConfigurationError(V1ContainerStatus? container) =>
        EndOf(container) is { ExitCode: < Signal, Message: { } words }
        && words.Split('\n').Any(line => SaysError().IsMatch(line) && NamesConfiguration().IsMatch(line))
            ? ErrorIn(words)
            : null;

    /// <summary>
    /// Returns the first line of a process's last output that reports an error, without its time. If none does, returns the last line.
    /// </summary>
    public static string ErrorIn(string words)
    {
        var lines = words.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (lines.FirstOrDefault(SaysError().IsMatch) is { } error)
        {
            return Cut(Plain(error));
        }

        return lines.Any(line => line.StartsWith("--", StringComparison.Ordinal))
            ? "it does not take its arguments and shows its help; its log begins with the reason (kubectl logs --previous)"
            : Cut(Plain(lines.LastOrDefault() ?? ""));
    }

    private static string DescribeTermination(V1ContainerStateTerminated end)
    {
        var how = string.Create(CultureInfo.InvariantCulture, $"its process ended with {end.ExitCode}");
        if (end.Reason is { Length: > 0 } reason and not "Error")
        {
            return $"{how}, {reason}";
        }

        return end.Message is { Length: > 0 } words ? $"{how}: {ErrorIn(words)}" : how;
    }

    private static string Words(V1ContainerStateWaiting waiting, string? image)
    {
        if (waiting.Reason is "ErrImagePull" or "ImagePullBackOff")
        {
            return $"ErrImagePull: image {image} cannot be pulled";
        }

        return waiting.Message is { Length: > 0 } message ? $"{waiting.Reason}: {Cut(message)}" : waiting.Reason;
    }

    private static string? ImageOf(V1Pod pod, string container) =>
        (pod.Spec?.InitContainers ?? []).Concat(pod.Spec?.Containers ?? []).FirstOrDefault(one => one.Name == container)?.Image;

    /// <summary>Prometheus and Alertmanager log in logfmt or JSON: of that, what happened and why.</summary>
    private static string Plain(string line)
    {
        var said = Part().Matches(line).Select(part => Unescaped(part.Groups["text"].Value)).ToArray();
        return said.Length > 0 ? string.Join(": ", said) : Time().Replace(line, "");
    }

    private static string Unescaped(string quoted) =>
        Escape().Replace(quoted, escape => escape.Value[1] is 'n' or 't' ? " " : escape.Value[1..]);

    /// <summary>Secrets are taken out of it later, once all configurations are known that a process may speak of.</summary>
    private static string Cut(string words) => SecretMask.Shorten(words, MaxLength);

    [GeneratedRegex("level\"?[=:]\"?error|\\berror\\b|panic:", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex SaysError();

    /// <summary>As main.go of Prometheus and of Alertmanager say it, of the file itself and of what applies it.</summary>
    [GeneratedRegex("error loading (config|rule file)|loading configuration|new configuration", RegexOptions.IgnoreCase)]
    private static partial Regex NamesConfiguration();

    [GeneratedRegex("""\b(?:msg|err)"?[=:](?:"(?<text>(?:[^"\\]|\\.)*)"|(?<text>[^\s",}]+))""", RegexOptions.CultureInvariant)]
    private static partial Regex Part();

    [GeneratedRegex("""\\.""", RegexOptions.CultureInvariant)]
    private static partial Regex Escape();

    [GeneratedRegex(@"\S*\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d\S*\s*", RegexOptions.CultureInvariant)]
    private static partial Regex Time();
}
