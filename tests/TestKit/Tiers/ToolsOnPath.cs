using System.Runtime.CompilerServices;

namespace GitOpsOperator.Tests;

/// <summary>The operator looks for kustomize on the PATH, both inside a test process and as a child process of a test.</summary>
internal static class ToolsOnPath
{
    [ModuleInitializer]
    internal static void Add() => TestKit.Binaries.AddToolsToPath();
}
