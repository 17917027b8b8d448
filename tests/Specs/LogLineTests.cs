namespace GitOpsOperator.Specs.Tests;

/// <summary>What runners of CI carry out is written in their documentation, "Workflow commands" and "Logging commands".</summary>
public sealed class LogLineTests
{
    [Theory]
    [InlineData("::error file=x::y.yaml")]
    [InlineData("  ::add-mask::x.yaml")]
    [InlineData("a ##vso[task.setvariable variable=x]y.yaml")]
    [InlineData("##[error]x.yaml")]
    [InlineData("##teamcity[buildStop].yaml")]
    public void A_file_named_like_a_command_is_none_in_a_log(string file)
    {
        var line = new Finding(FindingSeverity.Error, new(file, 1, 1), "", "is broken", "broken-yaml").ToString();

        Assert.DoesNotMatch(@"^\s*::|##[a-z]*\[", line);
        Assert.Equal($"{file}:1:1: error: is broken [broken-yaml]", line.Replace("\u200b", "", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("clusters/orders.yaml:3:5: error: C::D ## [x]")]
    [InlineData("## A title")]
    public void Other_lines_stay_as_they_are(string line) => Assert.Equal(line, LogLine.Sanitize(line));
}
