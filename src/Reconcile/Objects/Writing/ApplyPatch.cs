using System.Text.RegularExpressions;

namespace GitOpsOperator.Reconcile.Objects.Writing;

public static partial class ApplyPatch
{
    /// <summary>
    /// Returns the patch that applies an object. The API server parses the patch as YAML, which does not support escaped surrogate pairs.
    /// Characters above U+FFFF, such as emoji in alerts, are therefore written unescaped.
    /// </summary>
    public static V1Patch Create(object desired) =>
        new(EscapeRegex().Replace(KubernetesJson.Serialize(desired), Unescape), V1Patch.PatchType.ApplyPatch);

    private static string Unescape(Match escape) =>
        escape.Groups["high"].Success ? $"{ParseCodeUnit(escape.Groups["high"])}{ParseCodeUnit(escape.Groups["low"])}" : escape.Value;

    private static char ParseCodeUnit(Group digits) =>
        (char)ushort.Parse(digits.ValueSpan, NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    /// <summary>
    /// Matches an escaped surrogate pair. Also matches an escaped backslash, so that the text after the backslash is not mistaken for a
    /// surrogate pair.
    /// </summary>
    [GeneratedRegex(@"\\\\|\\u(?<high>D[89AB][0-9A-F]{2})\\u(?<low>D[C-F][0-9A-F]{2})", RegexOptions.IgnoreCase)]
    private static partial Regex EscapeRegex();
}
