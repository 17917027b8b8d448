namespace GitOpsOperator.Drift.Cache.Api;

public sealed class ApiResponseException(HttpStatusCode code, string message) : Exception(message)
{
    public HttpStatusCode Code { get; } = code;

    /// <summary>The delay that the server requested, or null if it sent no Retry-After header.</summary>
    public TimeSpan? RetryAfter { get; init; }
}
