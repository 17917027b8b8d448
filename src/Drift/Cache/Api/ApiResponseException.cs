using System.Net;

namespace GitOpsOperator.Drift.Cache;

/// <summary>Thrown when the API server returns an error response.</summary>
public sealed class ApiResponseException(HttpStatusCode code, string message) : Exception(message)
{
    public HttpStatusCode Code { get; } = code;
}
