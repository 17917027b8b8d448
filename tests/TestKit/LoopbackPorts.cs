using System.Collections.Concurrent;
using GitOpsOperator.Sandbox.Launch;

namespace GitOpsOperator.TestKit;

/// <summary>Ports that belong to this test process until it ends, also while no server listens on them.</summary>
public static class LoopbackPorts
{
    private static readonly ConcurrentBag<ReservedPort> Reserved = [];

    /// <summary>Address of a server that refuses connections.</summary>
    public static string RefusingUrl { get; } = $"http://127.0.0.1:{Free()}";

    public static int Free()
    {
        var port = new ReservedPort();
        Reserved.Add(port);
        return port.Number;
    }
}
