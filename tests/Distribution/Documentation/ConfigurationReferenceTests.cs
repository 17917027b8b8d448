namespace GitOpsOperator.Distribution.Tests.Documentation;

public sealed class ConfigurationReferenceTests
{
    /// <summary>Set UPDATE_DOCS=1 to regenerate the page.</summary>
    [Fact]
    public void Configuration_reference_page_is_up_to_date() =>
        GeneratedPage.Matches(ConfigurationReference.Write(), "docs", "configuration.md");
}
