using GitOpsOperator.Cli;
using GitOpsOperator.Operator;

return await CommandLine.RunAsync(args, Modules.Create);
