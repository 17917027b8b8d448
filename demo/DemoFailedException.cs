namespace GitOpsOperator.Demo;

/// <summary>Thrown when a demo step does not produce its expected result. The message describes the expected and actual results.</summary>
internal sealed class DemoFailedException(string message) : Exception(message);
