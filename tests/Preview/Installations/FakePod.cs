namespace GitOpsOperator.Preview.Tests.Installations;

/// <summary>A pod that Kubernetes lists as ready, but whose ports the test serves.</summary>
/// <param name="Host">The last number of the pod's address.</param>
/// <param name="Labels">Comma-separated <c>name=value</c> pairs.</param>
internal sealed record FakePod(string Namespace, string Name, int Host, string Labels, params FakePort[] Ports)
{
    public string Address => GetAddress(Host);

    /// <summary>Returns an address of the sandbox's pod network that is far above those of its real pods.</summary>
    public static string GetAddress(int host) => $"10.128.250.{host}";
}

/// <param name="Respond">Returns the response's text, or null for the status 404.</param>
internal sealed record FakePort(string Name, int Number, Func<HttpRequest, Task<string?>> Respond)
{
    public bool UsesTls => Name.StartsWith("https", StringComparison.Ordinal);

    /// <summary>Creates a port that serves metrics at <c>/metrics</c>.</summary>
    public static FakePort ForMetrics(string name, int number, Func<string?> writeMetrics) =>
        new(name, number, request => Task.FromResult(request.Path == "/metrics" ? writeMetrics() : null));
}
