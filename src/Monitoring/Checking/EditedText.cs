namespace GitOpsOperator.Monitoring.Checking;

/// <summary>Applies promtool or amtool to a file as a team writes it, with the placeholders that the team substitutes later.</summary>
public static partial class EditedText
{
    private const int MaxRuns = 50;

    private const string Placeholder =
        @"(?:[$%]\{[A-Za-z_][^}\n]*\}|\$\(\w+\)|\$[A-Z_]\w+|\{\{[^\n]*?\}\}|__[A-Z][A-Z_]*__|@[A-Z_]+@|(?<![?P])<[\w -]+>)";

    /// <summary>
    /// Only the tool knows the type of a field. Each placeholder therefore becomes a unique word, and a value that the tool then quotes in
    /// its error becomes null, which selects the field's default. A credential is required and never quoted, so it gets a valid value. All
    /// lines keep their numbers.
    /// </summary>
    public static async Task<ToolRun> ValidateAsync(string original, Func<string, Task<ToolRun>> runTool)
    {
        var result = await runTool(original);
        var placeholders = PlaceholderRegex().Matches(original).Select(match => match.Value).ToList();
        var text = PlaceholderLineRegex().Replace(CredentialRegex().Replace(original, CreateCredential), "");
        text = PlaceholderRegex().Replace(text, match => $"zq{placeholders.IndexOf(match.Value)}z");
        if (result.Error is null || text == original)
        {
            return result;
        }

        for (var run = 0; run < MaxRuns; run++)
        {
            var (isDone, error, _) = await runTool(text);
            var words = WordRegex().Matches(error ?? "").Select(match => match.Value).ToList();
            if (words.Count == 0)
            {
                var mayNeedValue = run > 0 && RequiredValueRegex().IsMatch(error ?? "");
                return new(isDone && !mayNeedValue, error);
            }

            text = ValueRegex().Replace(text, value => words.Exists(value.Value.Contains) && value.Value[^1] != ':' ? "null" : value.Value);
        }

        return result with
        {
            IsDone = false,
        };
    }

    /// <summary>Only YAML errors have a line number. Other errors can quote the invalid value, which follows the first edit.</summary>
    /// <param name="addedLines">The number of lines that preceded the text in the tool's input.</param>
    public static int FindErrorLineIndex(string error, string text, string? previousText, int addedLines = 0)
    {
        if (LineRegex().Match(error) is { Success: true } position)
        {
            return int.Parse(position.Groups["line"].Value, CultureInfo.InvariantCulture) - 1 - addedLines;
        }

        var lines = text.Split('\n');
        var firstEdit = Math.Min(lines.AsSpan().CommonPrefixLength((previousText ?? "").Split('\n')), lines.Length - 1);
        var quotingLines =
            from value in QuotedValueRegex().Matches(error).Select(match => match.Groups["value"].Value)
            orderby value.Length descending
            select Array.FindIndex(lines, firstEdit, line => Regex.IsMatch(line, $@"(?<!\w){Regex.Escape(value)}(?!\w)"));
        return quotingLines.FirstOrDefault(index => index >= 0, firstEdit);
    }

    /// <summary>Removes the parts of an error that change if an edit moves it.</summary>
    public static string RemovePositions(string? error) => NoiseRegex().Replace(LineRegex().Replace(error ?? "", ""), "").Trim();

    private static string CreateCredential(Match field) =>
        field.Groups["key"].Value switch
        {
            "url" => "'https://placeholder.invalid/'",
            "smarthost" => "'placeholder.invalid:25'",
            _ => "1",
        };

    /// <summary>Teams keep credentials out of Git, and insert them when they deploy. amtool checks the format of these fields.</summary>
    [GeneratedRegex(
        """
            (?<=(?<key>url|smarthost|chat_id)["']?:[ ]+)
            (?: "(?:[$<]|\{\{|[A-Z_]{4})[^"\n]*" | '(?:[$<]|\{\{|[A-Z_]{4})[^'\n]*'
              | ["']?value-not-in-git["']? | <[^>\n]*> | (?=\$|[A-Z_]{4})(?:\$\{[^}\n]*\}|[^\s,}\]])+ )
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex CredentialRegex();

    [GeneratedRegex(Placeholder)]
    private static partial Regex PlaceholderRegex();

    [GeneratedRegex($@"^[ \t]*{Placeholder}[ \t\r]*$", RegexOptions.Multiline)]
    private static partial Regex PlaceholderLineRegex();

    [GeneratedRegex("zq[0-9]+z")]
    private static partial Regex WordRegex();

    [GeneratedRegex("""'[^'\n]*'|"[^"\n]*"|[^\s,\[\]{}]+""")]
    private static partial Regex ValueRegex();

    [GeneratedRegex("missing|empty|require|greater than|\"\"")]
    private static partial Regex RequiredValueRegex();

    [GeneratedRegex("""'(?<value>[^']+)'|"(?<value>[^"]+)"|`\^\(\?s?:(?<value>.+)\)\$`""")]
    private static partial Regex QuotedValueRegex();

    [GeneratedRegex(@"(?:line |template: [0-9]+\.yaml:)(?<line>[0-9]{1,9}): ")]
    private static partial Regex LineRegex();

    [GeneratedRegex(
        @"\A.*amtool: error: failed to validate 1 file\(s\)|yaml: unmarshal errors: |parsing YAML file the file: "
            + @"|SUCCESS Found:.*? templates|checking SD file ""[^""]*"": |(?<=, rule )[0-9]+"
    )]
    private static partial Regex NoiseRegex();
}
