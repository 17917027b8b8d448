using System.Globalization;
using System.Text.RegularExpressions;
using GitOpsOperator.Reconcile.Checking;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Serving;

/// <summary>
/// Explains why a replica is not ready, based on the pod's status and the process's output. The same cause always produces the same
/// message. Messages omit volatile details, such as timestamps and the kubelet's backoff delay. Otherwise, the operator would report each
/// changed message as a new problem.
/// </summary>
public static partial class PodMessages
{
    /// <summary>
    /// Exit codes of this value or higher mean that a signal terminated the process, for example after the node ran out of memory.
    /// </summary>
    private const int Signal = 128;

    private const int MaxLength = 300;

    public static bool IsReady(V1Pod pod) =>
        pod.Status?.Conditions?.Any(condition => condition is { Type: "Ready", Status: "True" }) == true;

    /// <summary>
    /// Returns true if the pod's node is unresponsive. In that case, the node controller marks the pod as not ready but does not update the
    /// readiness of the containers (see MarkPodsNotReady in pkg/controller/util/node). A pending readiness gate, such as a load balancer's
    /// gate, produces the same pod conditions. The method therefore returns false for a pod with a pending gate.
    /// </summary>
    public static bool IsNodeSilent(V1Pod pod) =>
        !IsReady(pod)
        && !IsGated(pod)
        && pod.Status?.Conditions?.Any(condition => condition is { Type: "ContainersReady", Status: "True" }) == true;

    private static bool IsGated(V1Pod pod) =>
        pod.Status?.Conditions?.Any(condition => condition is { Type: "Ready", Reason: "ReadinessGatesNotReady" }) == true;

    /// <summary>Returns the reason why a pod is not ready, or null if the pod is ready or starting normally.</summary>
    public static string? NotReadyReason(V1Pod pod, V1ContainerStatus? container)
    {
        if (IsReady(pod))
        {
            return null;
        }

        // A crash-looping container cycles through the states running, terminated and waiting. Use its last termination, which is the same
        // in all three states.
        if (EndOf(container) is { } end)
        {
            return DescribeTermination(end);
        }

        if (container?.State?.Waiting is { Reason: { Length: > 0 } } waiting)
        {
            return DescribeWaiting(waiting, ImageOf(pod, container.Name));
        }

        if (
            pod.Status?.InitContainerStatuses?.FirstOrDefault(status =>
                EndOf(status) is not null || status.State?.Waiting?.Message is not null
            ) is
            { } initial
        )
        {
            return $"init container {initial.Name}: "
                + (
                    EndOf(initial) is { } failed
                        ? DescribeTermination(failed)
                        : DescribeWaiting(initial.State.Waiting, ImageOf(pod, initial.Name))
                );
        }

        return
            pod.Status?.Conditions?.FirstOrDefault(condition => condition is { Type: "PodScheduled", Status: "False" })
                is { Message: { Length: > 0 } unscheduled }
            ? $"the pod cannot be scheduled: {Cut(unscheduled)}"
            : null;
    }

    /// <summary>Returns the container's last termination if the exit code was nonzero, or null otherwise.</summary>
    public static V1ContainerStateTerminated? EndOf(V1ContainerStatus? container) =>
        (container?.State?.Terminated ?? container?.LastState?.Terminated) is { ExitCode: not 0 } end ? end : null;

    /// <summary>
    /// If a process exited because of its configuration, returns the error that the process logged. Otherwise, returns null. The method
    /// considers only error lines, because a healthy process also logs messages about its configuration. The method returns null if a
    /// signal terminated the process, because such a process did not reject the configuration.
    /// </summary>
    public static string? ConfigurationError(V1ContainerStatus? container) =>
        EndOf(container) is { ExitCode: < Signal, Message: { } words }
        && words.Split('\n').Any(line => ErrorLinePattern().IsMatch(line) && NamesConfiguration().IsMatch(line))
            ? ErrorIn(words)
            : null;

    /// <summary>
    /// Returns the first error line in a process's final output, without its timestamp. Returns the last line if no line reports an error.
    /// </summary>
    public static string ErrorIn(string words)
    {
        var lines = words.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (lines.FirstOrDefault(ErrorLinePattern().IsMatch) is { } error)
        {
            return Cut(Plain(error));
        }

        return lines.Any(line => line.StartsWith("--", StringComparison.Ordinal))
            ? "invalid command-line arguments. See the start of the log for the reason (kubectl logs --previous)"
            : Cut(Plain(lines.LastOrDefault() ?? ""));
    }

    private static string DescribeTermination(V1ContainerStateTerminated end)
    {
        var how = string.Create(CultureInfo.InvariantCulture, $"the process exited with code {end.ExitCode}");
        if (end.Reason is { Length: > 0 } reason and not "Error")
        {
            return $"{how} ({reason})";
        }

        return end.Message is { Length: > 0 } words ? $"{how}: {ErrorIn(words)}" : how;
    }

    private static string DescribeWaiting(V1ContainerStateWaiting waiting, string? image)
    {
        if (waiting.Reason is "ErrImagePull" or "ImagePullBackOff")
        {
            return $"ErrImagePull: cannot pull image {image}";
        }

        return waiting.Message is { Length: > 0 } message ? $"{waiting.Reason}: {Cut(message)}" : waiting.Reason;
    }

    private static string? ImageOf(V1Pod pod, string container) =>
        (pod.Spec?.InitContainers ?? []).Concat(pod.Spec?.Containers ?? []).FirstOrDefault(one => one.Name == container)?.Image;

    /// <summary>Extracts the message and error from a log line. Prometheus and Alertmanager log in logfmt or JSON.</summary>
    private static string Plain(string line)
    {
        var said = Part().Matches(line).Select(part => Unescaped(part.Groups["text"].Value)).ToArray();
        return said.Length > 0 ? string.Join(": ", said) : Time().Replace(line, "");
    }

    private static string Unescaped(string quoted) =>
        Escape().Replace(quoted, escape => escape.Value[1] is 'n' or 't' ? " " : escape.Value[1..]);

    /// <summary>
    /// Truncates a message without redacting secrets. The operator redacts secrets later, when it knows every configuration that the
    /// process may have loaded.
    /// </summary>
    private static string Cut(string words) => SecretMask.Shorten(words, MaxLength);

    [GeneratedRegex("level\"?[=:]\"?error|\\berror\\b|panic:", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex ErrorLinePattern();

    /// <summary>
    /// Matches the errors that Prometheus and Alertmanager log when they fail to load or apply a configuration. The messages come from
    /// main.go in each project.
    /// </summary>
    [GeneratedRegex("error loading (config|rule file)|loading configuration|new configuration", RegexOptions.IgnoreCase)]
    private static partial Regex NamesConfiguration();

    [GeneratedRegex("""\b(?:msg|err)"?[=:](?:"(?<text>(?:[^"\\]|\\.)*)"|(?<text>[^\s",}]+))""", RegexOptions.CultureInvariant)]
    private static partial Regex Part();

    [GeneratedRegex("""\\.""", RegexOptions.CultureInvariant)]
    private static partial Regex Escape();

    [GeneratedRegex(@"\S*\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d\S*\s*", RegexOptions.CultureInvariant)]
    private static partial Regex Time();
}
