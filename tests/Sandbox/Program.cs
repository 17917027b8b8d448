using GitOpsOperator.Sandbox;
using GitOpsOperator.Sandbox.Tests;
using Xunit.MicrosoftTestingPlatform;
using Xunit.Runner.InProc.SystemConsole;

// The sandbox starts its own executable again inside the Linux namespaces. During a test run, that executable is this test program.
if (args is [SandboxCommand.NodeArgument, ..])
{
    return await SandboxCommand.RunNodeAsync(args, CancellationToken.None);
}

// This matches xunit's generated entry point. The first branch handles `dotnet test`, and the second handles a direct run.
return args.Any(argument => argument is "--server" or "--internal-msbuild-node")
    ? await TestPlatformTestFramework.RunAsync(args, SelfRegisteredExtensions.AddSelfRegisteredExtensions)
    : await ConsoleRunner.Run(args);
