namespace GitOpsOperator.OperatorKit.Tools;

/// <summary>Checks metrics and rules with the newest promtool that <c>scripts/binaries.sh prometheus</c> has downloaded.</summary>
internal static class Promtool
{
    private static readonly string Folder = Path.Combine(Binaries.Folder, "prometheus");

    private static string? Newest =>
        Directory.Exists(Folder)
            ? Directory
                .EnumerateDirectories(Folder)
                .Where(path => Version.TryParse(Path.GetFileName(path), out _))
                .MaxBy(path => Version.Parse(Path.GetFileName(path)))
            : null;

    /// <summary>The folder that contains <c>VERSION/promtool</c>. Reading this property skips the test if promtool is missing.</summary>
    public static string Versions
    {
        get
        {
            Assert.SkipWhen(Newest is null, $"{Folder} holds no promtool; run `scripts/binaries.sh prometheus`");
            return Folder;
        }
    }

    /// <summary>Asserts that promtool succeeds. Skips the test if promtool is missing.</summary>
    public static async Task AcceptsAsync(IReadOnlyList<string> arguments, string input, CancellationToken cancellationToken)
    {
        var program = Path.Combine(Versions, Newest!, "promtool");
        var (code, text) = await Programs.RunAsync(program, arguments, input, cancellationToken);
        Assert.True(code == 0, text);
    }
}
