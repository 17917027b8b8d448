namespace GitOpsOperator.Distribution.Tests.Scripts;

[Tier(Tier.Test)]
public sealed class BuildWarningTests
{
    /// <summary>A new advisory, or a warning from a newer SDK, must not break the build of an unchanged checkout.</summary>
    [Theory]
    [InlineData("Configuration=Release", "TreatWarningsAsErrors", "true", false)]
    [InlineData("Configuration=Release", "WarningsAsErrors", "NU1903", false)]
    [InlineData("TreatWarningsAsErrors=true", "WarningsNotAsErrors", "NU1903", true)]
    [InlineData("RejectAdvisories=true", "WarningsAsErrors", "NU1903", true)]
    public async Task Warnings_and_advisories_are_fatal_only_on_request(string setting, string property, string value, bool isPresent)
    {
        string[] arguments = ["msbuild", Checkout.File("src/Cli/Cli.csproj"), $"-p:{setting}", $"-getProperty:{property}"];

        var (code, output) = await Programs.RunAsync("dotnet", arguments, "", TestContext.Current.CancellationToken);

        Assert.Equal((0, isPresent), (code, output.Contains(value, StringComparison.Ordinal)));
    }
}
