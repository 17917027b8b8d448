using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Sandbox.Api.Access;

/// <summary>
/// Logs one line of JSON for each write request from a service account. An entry for a Lease also records the current holder. Entries are
/// ordered by store revision, so a test can detect a replica that wrote after another replica took over the Lease.
/// </summary>
internal sealed class AuditLog(Store store, string path) : IDisposable
{
    /// <summary>A nonstandard HTTP status code that nginx and Kubernetes use in their logs.</summary>
    private const int ClientClosedRequest = 499;

    private readonly Lock _lock = new();
    private readonly StreamWriter _file = new(new FileStream(path, FileMode.Append, FileAccess.Write, FileShare.ReadWrite))
    {
        AutoFlush = true,
    };

    public async Task RecordAsync(AccessRequest request, HttpContext context, Func<Task> serve)
    {
        var arrived = store.Revision;
        await serve();
        var existing = store.Get(request.Kind, request.Namespace, request.Name);

        // A request that the client abandoned during a network partition can arrive truncated after the partition heals. It has no effect.
        var brokenOff = !context.Response.HasStarted && existing is { } unchanged && unchanged.Revision <= arrived;
        var entry = new JsonObject
        {
            ["arrived"] = arrived,
            ["address"] = context.Connection.RemoteIpAddress?.MapToIPv4().ToString(),
            ["verb"] = request.Verb,
            ["resource"] = request.Resource,
            ["namespace"] = request.Namespace,
            ["name"] = request.Name,
            ["code"] = brokenOff ? ClientClosedRequest : context.Response.StatusCode,
        };
        if (request.Resource == "leases" && existing is { } lease)
        {
            entry["holder"] = lease.ToNode().Text("spec", "holderIdentity");
            entry["revision"] = lease.Revision;
        }

        lock (_lock)
        {
            _file.WriteLine(entry.ToJsonString());
        }
    }

    public void Dispose() => _file.Dispose();
}
