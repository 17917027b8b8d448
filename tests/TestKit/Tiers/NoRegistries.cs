using System.Runtime.CompilerServices;

namespace GitOpsOperator.Tests;

/// <summary>
/// Turns the image lookup off in the test process and its children, because default images name real registries. A test of the lookup
/// sets <c>imageLookup.enabled</c>, and lists only its own server in <c>imageLookup.locations</c>.
/// </summary>
internal static class NoRegistries
{
    [ModuleInitializer]
    internal static void TurnLookupOff() => Environment.SetEnvironmentVariable("GITOPS_OPERATOR_IMAGE_LOOKUP", "false");
}
