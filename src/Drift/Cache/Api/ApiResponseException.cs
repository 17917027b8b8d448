using System.Net;

namespace GitOpsOperator.Drift.Cache;

public sealed class ApiResponseException(HttpStatusCode code, string message) : Exception(message)
{
    public HttpStatusCode Code { get; } = code;
}
