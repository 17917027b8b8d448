using System.Text.Json;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Reconcile.Objects.Writing;

/// <summary>An error from deserializing a manifest value into a type of the Kubernetes client.</summary>
/// <param name="Path">The location within the value, such as <c>[0].weight</c>. Empty if the client does not report a location.</param>
public sealed record KubernetesFieldError(string Path, string Cause)
{
    private const int MaxLength = 200;

    /// <summary>The validation message, which is displayed after the field name.</summary>
    public string Message => $"invalid value: {Cause}. See the Kubernetes API reference for valid values";

    /// <summary>Runs a deserialization and returns its error, or null if it succeeds.</summary>
    public static KubernetesFieldError? Find(Action deserialize)
    {
        try
        {
            deserialize();
            return null;
        }
        catch (JsonException exception)
        {
            // Prefer the inner exception's message. The outer message is less specific and repeats the path.
            var cause = exception.InnerException?.Message ?? exception.Message.Split(" Path: ")[0];
            return new(DisplayText.EscapeAndShorten(exception.Path?.TrimStart('$') ?? "", MaxLength), FormatCause(cause));
        }
        catch (Exception exception)
            when (exception
                    is FormatException
                        or ArgumentException
                        or ArithmeticException
                        or InvalidOperationException
                        or NotSupportedException
            )
        {
            // The client's converters, such as the timestamp converter, throw exceptions that the serializer does not wrap.
            return new("", FormatCause(exception.Message));
        }
    }

    private static string FormatCause(string message) => DisplayText.EscapeAndShorten(message, MaxLength).TrimEnd('.');
}
