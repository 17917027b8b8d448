using System.Collections.Concurrent;

namespace GitOpsOperator.TestKit;

/// <summary>
/// Records each API server call as text, such as <c>GET /api/v1/pods</c>, so that a failed assertion shows the unexpected call. Watches and
/// health checks do not count as calls, because the client repeats them on its own schedule.
/// </summary>
public sealed class CallCounter : DelegatingHandler
{
    private readonly ConcurrentQueue<string> _calls = [];
    private readonly ConcurrentQueue<string> _watches = [];

    /// <summary>The calls that were sent so far, the oldest first.</summary>
    public string[] Calls => [.. _calls];

    public string[] Watches => [.. _watches];

    /// <summary>The position of the next call, for <see cref="Since"/>.</summary>
    public int Mark => _calls.Count;

    public string[] Since(int mark) => [.. _calls.Skip(mark)];

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var uri = request.RequestUri!;
        if (uri.Query.Contains("watch=true", StringComparison.Ordinal))
        {
            _watches.Enqueue(uri.PathAndQuery);
        }
        else if (uri.AbsolutePath is not ("/livez" or "/readyz"))
        {
            _calls.Enqueue($"{request.Method} {uri.PathAndQuery}");
        }

        return base.SendAsync(request, cancellationToken);
    }
}
