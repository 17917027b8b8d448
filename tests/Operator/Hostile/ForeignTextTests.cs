using GitOpsOperator.Operator.Hosting;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Plans.Text;
using GitOpsOperator.Specs.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace GitOpsOperator.Operator.Tests.Hostile;

/// <summary>Text from manifests and servers cannot inject commands into a terminal, a CI runner or a Git provider.</summary>
public sealed class ForeignTextTests
{
    private const string Orders = "a\u001b[2J ##vso[task.setvariable variable=x]y";

    [Fact]
    public void Untrusted_text_is_escaped_in_log_lines()
    {
        using var line = new StringWriter();

        new LineFormatter(TimeProvider.System).Write(
            new LogEntry<string>(LogLevel.Warning, "pod", default, Orders, null, (text, _) => text),
            null,
            line
        );

        AssertHarmless(line.ToString(), times: 1);
    }

    [Fact]
    public void Untrusted_text_is_escaped_in_plans()
    {
        var plan = new PlanForecast(
            new("etcd", "default", "a"),
            Orders,
            "c0ffee05",
            [Orders],
            [],
            default,
            [],
            PlanVerdict.NothingToDo,
            null
        )
        {
            Noun = "member",
            Warnings = [Orders],
        };

        AssertHarmless(PlanText.Render(plan), times: 3);
    }

    [Theory]
    [InlineData("%3")]
    [InlineData("GL-12")]
    [InlineData("GH-12")]
    [InlineData("!4")]
    public void Untrusted_text_cannot_create_references_in_pull_request_comments(string reference)
    {
        var escaped = MarkdownText.Escape($"see {reference}");

        Assert.DoesNotContain(reference, escaped, StringComparison.Ordinal);
        Assert.Equal($"see {reference}", escaped.Replace("\u200b", "", StringComparison.Ordinal));
    }

    private static void AssertHarmless(string text, int times)
    {
        Assert.Equal(times, text.AsSpan().Count("task.setvariable"));
        Assert.DoesNotContain('\u001b', text);
        Assert.DoesNotContain("##vso[", text, StringComparison.Ordinal);
    }
}
