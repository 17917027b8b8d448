namespace GitOpsOperator.EndToEnd.Tests.Installation;

/// <summary>Turns the numbered steps of docs/quick-start.md into a Bash script for an existing Kubernetes cluster.</summary>
internal static partial class QuickStartPage
{
    public const string ExampleRepository = "https://git.example.com/you/desired-state.git";

    /// <summary>The page's text, split at its steps. The etcd version is replaced with one that the tests have an image for.</summary>
    private static string[] Steps =>
        EtcdVersion().Replace(File.ReadAllText(Checkout.File("docs", "quick-start.md")), Binaries.FindLatest("etcd")).Split("\n## ");

    /// <param name="home">The home folder, in which the page creates its working folder.</param>
    public static string WriteScript(string home, int lastStep) =>
        $"""
            set -eu
            cd '{Checkout.Root}'
            export HOME='{home}' PATH="{Path.GetDirectoryName(SandboxRun.OperatorProgram)}:{Path.Combine(Binaries.Folder, "tools")}:$PATH"
            export GIT_AUTHOR_NAME=Ana GIT_AUTHOR_EMAIL=ana@example.com GIT_COMMITTER_NAME=Ana GIT_COMMITTER_EMAIL=ana@example.com
            {string.Join('\n', Enumerable.Range(1, lastStep).Select(ReadStep))}
            """;

    /// <summary>Returns a step's commands, and commands for the files that the step asks the reader to save.</summary>
    public static string ReadStep(int number) => string.Concat(Block().Matches(Steps[number]).Select(Translate));

    /// <summary>Checks that each line of the page's sample output was printed, apart from digests and durations.</summary>
    public static void AssertSampleOutput(string output, int lastStep)
    {
        var samples = Steps[..(lastStep + 1)]
            .SelectMany(step => Block().Matches(step))
            .Where(block => block.Groups["type"].Value == "text");
        var lines = samples.SelectMany(block => block.Groups["text"].Value.Split('\n')).Where(line => line is not ("" or "..."));
        Assert.All(lines, line =>
            Assert.Contains(VaryingText().Replace(line, ""), VaryingText().Replace(output, ""), StringComparison.Ordinal)
        );
    }

    private static string Translate(Match block)
    {
        var (introduction, text) = (block.Groups["introduction"].Value, block.Groups["text"].Value);
        var file = introduction.StartsWith("Save ", StringComparison.Ordinal) ? introduction.Split('`')[1] : null;
        var commands = Plan().Replace(Preparation().Replace(text, ""), "code=0; $0 || code=$$?; [ $$code = 1 ]");
        return block.Groups["type"].Value switch
        {
            "yaml" => $"cat >{file} <<'MANIFEST'\n{text}MANIFEST\n",
            "sh" when file is not null => $"printf secret >{file}\n{commands}",
            "sh" => commands,
            _ => "",
        };
    }

    [GeneratedRegex(
        @"^(?:(?<introduction>[^`\n][^\n]*)\n\n)?```(?<type>\w+)\n(?<text>.*?)^```$",
        RegexOptions.Multiline | RegexOptions.Singleline
    )]
    private static partial Regex Block();

    /// <summary>The tests provide the programs and the Kubernetes cluster themselves.</summary>
    [GeneratedRegex("^(make|kind|export PATH=).*", RegexOptions.Multiline)]
    private static partial Regex Preparation();

    /// <summary>A plan with changes exits with code 1.</summary>
    [GeneratedRegex("^gitops-operator plan .*", RegexOptions.Multiline)]
    private static partial Regex Plan();

    [GeneratedRegex(@"\b3\.\d\.\d+\b")]
    private static partial Regex EtcdVersion();

    [GeneratedRegex(@"\b[0-9a-f]{12,}\b|\b(\d+[ms])+\b| +")]
    private static partial Regex VaryingText();
}
