using System.Collections.Concurrent;
using GitOpsOperator.Sandbox.Launch;

namespace GitOpsOperator.TestKit;

/// <summary>Reserves loopback ports until the test process exits, even while no server is listening on them.</summary>
public static class LoopbackPorts
{
    private static readonly ConcurrentBag<ReservedPort> Reserved = [];

    /// <summary>A URL at which connections are refused.</summary>
    public static string RefusingUrl { get; } = $"http://127.0.0.1:{Free()}";

    public static int Free()
    {
        var port = new ReservedPort();
        Reserved.Add(port);
        return port.Number;
    }
}
