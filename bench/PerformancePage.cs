using System.Text.RegularExpressions;

namespace GitOpsOperator.Bench;

/// <summary>
/// Updates the tables in docs/performance.md with benchmark results. Each table is followed by its command, the number of cores and the
/// .NET version. The surrounding text is maintained by hand.
/// </summary>
internal sealed partial class PerformancePage(string path)
{
    private readonly Dictionary<string, string> _tables = [];

    /// <summary>Runs a benchmark, prints its output and collects its tables.</summary>
    public async Task TakeAsync(string name, Func<Task> runAsync)
    {
        var console = Console.Out;
        using var printed = new StringWriter();
        Console.SetOut(printed);
        try
        {
            await runAsync();
        }
        finally
        {
            Console.SetOut(console);
            Console.Write(printed);
        }

        foreach (Match section in Section().Matches(printed.ToString()))
        {
            _tables[section.Groups["title"].Value] =
                $"{section.Groups["table"].Value}\n"
                + $"`make bench ONLY={name}`, {Environment.ProcessorCount} cores, .NET {Environment.Version}\n";
        }
    }

    /// <summary>Replaces the page's tables with the collected tables. The page shows only the tables that users need.</summary>
    public void Update()
    {
        var page = File.ReadAllText(path);
        foreach (var (title, table) in _tables)
        {
            var tableGroup = Section().Matches(page).SingleOrDefault(section => section.Groups["title"].Value == title)?.Groups["table"];
            if (tableGroup is null)
            {
                Console.WriteLine($"Skipped '{title}', because {path} has no table under that heading");
                continue;
            }

            page = page[..tableGroup.Index] + table + page[(tableGroup.Index + tableGroup.Length)..];
        }

        File.WriteAllText(path, page);
    }

    /// <summary>Matches a heading, its introduction, its table and the optional command line after the table.</summary>
    [GeneratedRegex(@"^### (?<title>.*)\n(?:(?!#|\|).*\n)*(?<table>(?:\|.*\n)+(?:\n`make bench .*\n)?)", RegexOptions.Multiline)]
    private static partial Regex Section();
}
