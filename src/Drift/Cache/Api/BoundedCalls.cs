using GitOpsOperator.Drift.Cache.Watching;

namespace GitOpsOperator.Drift.Cache.Api;

/// <summary>
/// Limits the duration and response size of API server requests. Watches are exempt, because <see cref="Reflector{T}"/> supervises them.
/// The Kubernetes client reads a response body without a deadline and ignores cancellation. A server or proxy that stalls during a response
/// would therefore block the caller and a thread forever. This handler prevents the hang by buffering the body first.
/// </summary>
public sealed class BoundedCalls(TimeProvider time, ApiLiveness liveness) : DelegatingHandler
{
    /// <summary>
    /// The time limit from sending the request to receiving the last byte. The API server's own timeout is also one minute.
    /// </summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    /// <summary>
    /// The maximum response size. The limit is large enough for a page of <see cref="ApiCollection.PageSize"/> objects of 1.5 MB each,
    /// which is etcd's maximum object size.
    /// </summary>
    private const long MaxResponseBytes = 64 * 1024 * 1024;

    /// <exception cref="HttpRequestException">The response is too large or did not complete within <see cref="Limit"/>.</exception>
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (IsWatch(request.RequestUri))
        {
            return await base.SendAsync(request, cancellationToken);
        }

        using var deadline = new TimeLimit(Limit, time, cancellationToken);
        bool HasTimedOut() => deadline.HasExpired && !cancellationToken.IsCancellationRequested;
        HttpResponseMessage? response = null;
        try
        {
            response = await base.SendAsync(request, deadline.Token);
            await response.Content.LoadIntoBufferAsync(MaxResponseBytes, deadline.Token);
            liveness.RecordResponseUnlessServerError(response.StatusCode);
            return response;
        }
        catch (Exception error) when (error is not HttpRequestException && HasTimedOut())
        {
            response?.Dispose();
            throw new HttpRequestException(
                $"{request.Method} {request.RequestUri?.AbsolutePath}: "
                    + $"the API server did not send a complete response within {Limit.TotalSeconds} s",
                error
            );
        }
        catch
        {
            response?.Dispose();
            throw;
        }
    }

    private static bool IsWatch(Uri? uri) => uri?.Query is { } query && query.Contains("watch=true", StringComparison.Ordinal);
}
