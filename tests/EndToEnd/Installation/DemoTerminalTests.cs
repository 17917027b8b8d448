using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.EndToEnd.Tests.Installation;

[Tier(Tier.Check)]
public sealed class DemoTerminalTests
{
    [Theory]
    [InlineData("see https://example.com/pull/1 or www.example.com [etcd-release]")]
    [InlineData("<b> & @dana #12 a_b *c* `d` | ~e $1")]
    [InlineData(@"text that looks escaped: &#58; &amp; \[ \\")]
    public void Quoted_Markdown_shows_the_text_that_the_operator_escaped(string text)
    {
        using var output = new StringWriter();

        new Terminal(output, colour: false).QuoteMarkdown(MarkdownText.Escape(text));

        Assert.Equal(text, output.ToString().Trim());
    }
}
