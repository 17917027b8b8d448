using System.Text.Json;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Reconcile.Rendering;

/// <summary>Why a value of a document cannot be read as the Kubernetes client's own type.</summary>
/// <param name="Path">Where in the value, such as <c>[0].weight</c>; empty where the client does not say it.</param>
public sealed record KubernetesFault(string Path, string Cause)
{
    private const int Longest = 200;

    /// <summary>The end of a finding that begins with the field.</summary>
    public string Message => $"is no value that Kubernetes takes there: {Cause}; give one as the Kubernetes API describes it";

    /// <summary>Reads a value. Returns null if that succeeds.</summary>
    public static KubernetesFault? Find(Action read)
    {
        try
        {
            read();
            return null;
        }
        catch (JsonException fault)
        {
            // The message repeats the path, and the inner one is more exact.
            var cause = fault.InnerException?.Message ?? fault.Message.Split(" Path: ")[0];
            return new(Shown.Shorten(fault.Path?.TrimStart('$') ?? "", Longest), CauseOf(cause));
        }
        catch (Exception fault)
            when (fault is FormatException or ArgumentException or ArithmeticException or InvalidOperationException or NotSupportedException
            )
        {
            // The client's converters, such as that of times, throw what the serializer does not wrap.
            return new("", CauseOf(fault.Message));
        }
    }

    private static string CauseOf(string message) => Shown.Shorten(message, Longest).TrimEnd('.');
}
