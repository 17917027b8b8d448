using GitOpsOperator.Operator.Configuration;

namespace GitOpsOperator.Operator.Commands.Checking;

/// <summary>Checks that the external tools that validate server configurations, such as promtool and amtool, are installed.</summary>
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
                $"{tool.Folder} has no VERSION/{tool.Program}, so that configurations are not read before they are used",
                $"It is in the operator's own pods; elsewhere name its folder by {module.Options?.Section}.{tool.Program}"
            );
}
