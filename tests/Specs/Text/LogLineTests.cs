using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Specs.Tests.Text;

/// <summary>
/// CI runners execute commands that appear in the log. Their manuals describe the syntax under "Workflow commands" and "Logging commands".
/// </summary>
public sealed class LogLineTests
{
    [Theory]
    [InlineData("::error file=x::y.yaml")]
    [InlineData("  ::add-mask::x.yaml")]
    [InlineData("a ##vso[task.setvariable variable=x]y.yaml")]
    [InlineData("##[error]x.yaml")]
    [InlineData("##teamcity[buildStop].yaml")]
    public void File_name_cannot_inject_a_CI_command_into_the_log(string file)
    {
        var line = new Finding(FindingSeverity.Error, new(file, 1, 1), "", "is broken", "broken-yaml").ToString();

        Assert.DoesNotMatch(@"^\s*::|##[a-z]*\[", line);
        Assert.Equal($"{file}:1:1: error: is broken [broken-yaml]", line.Replace("\u200b", "", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("clusters/orders.yaml:3:5: error: C::D ## [x]")]
    [InlineData("## A title")]
    public void Ordinary_lines_are_unchanged(string line) => Assert.Equal(line, LogLine.Sanitize(line));
}
