namespace GitOpsOperator.Cli.Tests.Results;

public sealed partial class ColorTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("colors-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(true, null, "xterm", true)]
    [InlineData(true, "", "xterm", true)]
    [InlineData(false, null, "xterm", false)]
    [InlineData(true, "1", "xterm", false)]
    [InlineData(true, null, "dumb", false)]
    public void Colors_require_a_capable_terminal_and_respect_NO_COLOR(bool isTerminal, string? noColor, string term, bool expected) =>
        Assert.Equal(expected, CommonOptions.ShouldUseColors(isTerminal, variable => variable == "NO_COLOR" ? noColor : term));

    [Fact]
    public async Task Colors_are_off_for_redirected_output_and_do_not_change_the_text()
    {
        var path = Path.Combine(_folder.FullName, "orders.yaml");
        await File.WriteAllTextAsync(
            path,
            "apiVersion: gitops-operator.dev/v1alpha1\nkind: EtcdCluster\nmetadata: {name: orders}\nspec: {size: 0}\n",
            TestContext.Current.CancellationToken
        );

        var plain = await ValidateAsync(path);
        var colored = await ValidateAsync(path, "--color", "always");

        Assert.DoesNotContain('\u001b', plain);
        Assert.Equal(plain, await ValidateAsync(path, "--color", "never"));
        Assert.Contains(": \u001b[31merror\u001b[0m: spec.size: ", colored, StringComparison.Ordinal);
        Assert.Equal(plain, Color().Replace(colored, ""));
    }

    [Fact]
    public void Colors_do_not_affect_table_column_alignment()
    {
        TextCell[][] rows =
        [
            ["CLUSTER", "PHASE", "DOING"],
            ["etcd/orders", new("Blocked", TextColor.Red), "waits"],
            ["etcd/a", new("Converged", TextColor.Green), ""],
        ];

        var colored = TextTable.Format(rows, new(isEnabled: true));

        Assert.Equal(
            "CLUSTER       PHASE       DOING\n"
                + "etcd/orders   \u001b[31mBlocked\u001b[0m     waits\n"
                + "etcd/a        \u001b[32mConverged\u001b[0m\n",
            colored
        );
        Assert.Equal(Color().Replace(colored, ""), TextTable.Format(rows, TerminalColors.Disabled));
    }

    private static async Task<string> ValidateAsync(params string[] arguments)
    {
        await using var output = new StringWriter();
        Assert.Equal(4, await CommandLine.RunAsync(["validate", .. arguments], Modules.Create, new() { Output = output, Error = output }));
        return output.ToString();
    }

    [GeneratedRegex("\u001b\\[[0-9]+m")]
    private static partial Regex Color();
}
