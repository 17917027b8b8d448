using System.Text.RegularExpressions;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>Extracts shell commands from docs/etcd/authentication.md, so that tests run the commands exactly as documented.</summary>
internal static partial class Runbook
{
    /// <param name="step">The name in the <c>runbook:</c> HTML comment that precedes the code block.</param>
    public static string Commands(string step)
    {
        var page = File.ReadAllText(Checkout.File("docs", "etcd", "authentication.md"));
        var block = Step().Matches(page).SingleOrDefault(match => match.Groups["step"].Value == step);
        if (block is null)
        {
            throw new InvalidOperationException($"docs/etcd/authentication.md has no commands for: {step}");
        }

        return string.Join(
            '\n',
            block.Groups["commands"].Value.Split('\n').Select(line => line[Math.Min(line.Length, block.Groups["indent"].Length)..])
        );
    }

    [GeneratedRegex(@"<!-- runbook: (?<step>[^\n]+) -->\n(?<indent> *)```sh\n(?<commands>.*?)\n\s*```", RegexOptions.Singleline)]
    private static partial Regex Step();
}
