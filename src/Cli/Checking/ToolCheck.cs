using GitOpsOperator.Operator.Configuration;

namespace GitOpsOperator.Cli.Checking;

/// <summary>Checks that external validation tools, such as promtool and amtool, are installed.</summary>
internal static class ToolCheck
{
    public static IEnumerable<CheckResult> Run(OperatorConfiguration configuration) =>
        from module in configuration.Modules
        where module.IsEnabled
        from tool in module.Tools
        select tool.Versions is [_, ..] versions
            ? CheckResult.Ok(tool.Program, $"{string.Join(", ", versions)} in {tool.Folder}")
            : CheckResult.Warning(
                tool.Program,
                $"cannot find VERSION/{tool.Program} in {tool.Folder}, so configurations are not validated before use",
                $"The operator's image includes this tool. To run outside that image, "
                    + $"set {module.Options?.Section}.{tool.Program} to the tool's folder"
            );
}
