return await CommandLine.RunAsync(args, Modules.Create);
