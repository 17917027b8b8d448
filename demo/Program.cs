using GitOpsOperator.Demo;

// After an interruption, the demo needs time to stop its sandbox. Otherwise, the sandbox's processes would keep running.
return await DemoCommands.Create().Parse(args).InvokeAsync(new() { ProcessTerminationTimeout = TimeSpan.FromMinutes(1) });
