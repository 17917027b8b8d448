using System.Text.RegularExpressions;

namespace GitOpsOperator.Sandbox.Api;

/// <summary>The naming rules of Kubernetes and their error messages (apimachinery, pkg/util/validation).</summary>
internal static partial class Names
{
    public const string SubdomainAllowed =
        "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an "
        + "alphanumeric character";

    public const string LabelAllowed =
        "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric "
        + "character, and have at most 63 characters";

    public const string LabelValueAllowed =
        "a valid label must be an empty string or at most 63 alphanumeric characters, '-', '_' or '.', and must start and end with an "
        + "alphanumeric character";

    public const string PortAllowed =
        "must be 1 to 15 lower case alphanumeric characters or '-', one of them a letter, with no '-' at an end or beside another";

    public const string DataKeyAllowed = "a valid config key must consist of alphanumeric characters, '-', '_' or '.'";

    private const int MaxLabelLength = 63;
    private const int MaxSubdomainLength = 253;
    private const int MaxPortNameLength = 15;

    public static bool IsSubdomain(string text) => text.Length <= MaxSubdomainLength && Subdomain().IsMatch(text);

    public static bool IsLabel(string text) => text.Length <= MaxLabelLength && Label().IsMatch(text);

    public static bool IsLabelValue(string text) => text.Length <= MaxLabelLength && LabelValue().IsMatch(text);

    public static bool IsPort(string text) =>
        text.Length <= MaxPortNameLength
        && Label().IsMatch(text)
        && text.Any(char.IsAsciiLetter)
        && !text.Contains("--", StringComparison.Ordinal);

    /// <summary>Checks a key of a Secret or ConfigMap. The key must be usable as a file name.</summary>
    public static bool IsDataKey(string text) =>
        text.Length <= MaxSubdomainLength && DataKey().IsMatch(text) && text != "." && !text.StartsWith("..", StringComparison.Ordinal);

    [GeneratedRegex(@"\A[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*\z")]
    private static partial Regex Subdomain();

    [GeneratedRegex(@"\A[a-z0-9]([-a-z0-9]*[a-z0-9])?\z")]
    private static partial Regex Label();

    [GeneratedRegex(@"\A[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?\z")]
    private static partial Regex LabelValue();

    [GeneratedRegex(@"\A[-._a-zA-Z0-9]+\z")]
    private static partial Regex DataKey();
}
