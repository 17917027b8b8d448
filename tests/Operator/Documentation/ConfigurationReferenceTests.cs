using GitOpsOperator.TestKit;

namespace GitOpsOperator.Operator.Tests.Documentation;

public sealed class ConfigurationReferenceTests
{
    /// <summary>With UPDATE_DOCS=1 it writes the page instead.</summary>
    [Fact]
    public void Configuration_reference_page_is_up_to_date() =>
        GeneratedPage.Matches(ConfigurationReference.Write(), "docs", "configuration.md");
}
