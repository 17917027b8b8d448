namespace GitOpsOperator.Operator.Tests.Election;

/// <summary>Injects network faults into one contender's connection to the API server.</summary>
internal sealed class ConnectionFaultHandler : DelegatingHandler
{
    public bool Cut { get; set; }

    /// <summary>If true, requests hang without a response.</summary>
    public bool IsUnresponsive { get; set; }

    /// <summary>If true, the next write reaches the API server but its response is lost.</summary>
    public bool LoseNextResponse { get; set; }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (IsUnresponsive)
        {
            await Task.Delay(Timeout.Infinite, cancellationToken);
        }

        if (Cut)
        {
            throw new HttpRequestException("the line is cut");
        }

        var response = await base.SendAsync(request, cancellationToken);
        if (LoseNextResponse && request.Method != HttpMethod.Get)
        {
            LoseNextResponse = false;
            response.Dispose();
            throw new HttpRequestException("the answer is lost");
        }

        return response;
    }
}
