using GitOpsOperator.TestKit.Runs;

namespace GitOpsOperator.Preview.Tests;

public sealed class PreviewPropertyTests
{
    [Fact, Tier(Tier.Test)]
    public Task Exit_code_is_0_only_if_the_deployed_alerting_is_unchanged() => CheckAsync(editsPerLayout: 1);

    [Fact, Tier(Tier.Long)]
    public Task Exit_code_is_correct_for_an_edit_of_every_value() => CheckAsync(editsPerLayout: int.MaxValue);

    /// <summary>Combines each layout with random others, and edits one number at a time.</summary>
    private static async Task CheckAsync(int editsPerLayout)
    {
        var random = new Random(TestSeed.Choose());
        await using var server = await MockPrometheus.StartAsync();
        var failures = new List<string>();
        foreach (var layout in GeneratedLayouts.Alerting.Concat(GeneratedLayouts.Unrelated))
        {
            var numbers = random.GetItems<int>([1, 2, 3, 4, 5, 6, 7, 8], 20);
            var neighbors = random.GetItems(GeneratedLayouts.Alerting, 2).Concat(random.GetItems(GeneratedLayouts.Unrelated, 2));
            var files = neighbors.SelectMany((neighbor, index) => GeneratedLayouts.Render(neighbor, $"other{index}", numbers));
            using var checkout = new PreviewCheckout(
                $"http://127.0.0.1:{server.Port}",
                [
                    .. files,
                    .. GeneratedLayouts.Render(layout, "edited", numbers),
                    ("deploy/up.yml", PreviewCheckout.RuleFile("alert: Up, expr: up")),
                ]
            )
            {
                Folder = "deploy",
            };
            var positions = Enumerable.Range(0, layout.Sum(file => file.Text.Count('@'))).OrderBy(_ => random.Next());
            foreach (var position in positions.Take(editsPerLayout))
            {
                var edited = GeneratedLayouts.Render(layout, "edited", numbers.Select((number, index) => index == position ? 9 : number));
                edited.ForEach(file => checkout.Write(file.Path, file.Text!));

                var (code, output, errors) = await checkout.RunAsync("--max-queries=0");

                var isCorrect = GeneratedLayouts.Alerting.Contains(layout) ? code == 1 : (code, output) == (0, "No rule has changed.\n");
                failures.AddRange(isCorrect ? [] : [$"exit code {code} for number {position} of {layout[0]}: {errors}{output}"]);
            }
        }

        Assert.True(failures.Count == 0, string.Join('\n', failures));
    }
}
