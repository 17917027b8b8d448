namespace GitOpsOperator.Cli.Checking;

/// <summary>Checks that external validation tools, such as promtool and amtool, are installed.</summary>
internal static class ToolCheck
{
    public static IEnumerable<CheckResult> Run(OperatorConfiguration configuration)
    {
        foreach (var module in configuration.Modules.Where(module => module.IsEnabled))
        {
            foreach (var tool in module.Tools)
            {
                yield return CheckToolInstalled(tool, module);
            }
        }
    }

    private static CheckResult CheckToolInstalled(DomainTool tool, IDomainModule module)
    {
        var versions = tool.Versions;
        if (versions.Count > 0)
        {
            return CheckResult.Ok(tool.Program, $"{string.Join(", ", versions)} in {tool.Folder}");
        }

        return CheckResult.Warning(
            tool.Program,
            $"cannot find VERSION/{tool.Program} in {tool.Folder}, so configurations are not validated before use",
            "The operator's image includes this tool. To run outside that image, "
                + $"set {module.Options?.Section}.{tool.Program} to the tool's folder"
        );
    }
}
