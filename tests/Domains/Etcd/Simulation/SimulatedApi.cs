using System.Net;
using System.Text;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.Sandbox.Api.Access;
using GitOpsOperator.Sandbox.Api.Definitions;
using GitOpsOperator.Sandbox.Api.Http;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>Calls the sandbox's API server in process, without a socket. Each request completes synchronously.</summary>
/// <param name="before">A callback that runs before each request and can modify the request.</param>
/// <param name="after">A callback that runs after the API server has handled a request.</param>
internal sealed class SimulatedApi(Store store, TimeProvider time, Action<HttpRequestMessage> before, Action<HttpRequestMessage> after)
    : DelegatingHandler
{
    private readonly ApiHandler _handler = new(store, new ServedKinds(store), new ServiceAccountTokens(), new() { Time = time });

    /// <summary>
    /// A function that returns the text that a simulated admission webhook rejects in request bodies. A null result disables the webhook.
    /// </summary>
    public Func<string?> Refused { get; init; } = () => null;

    public IKubernetes Connect() => new Kubernetes(new KubernetesClientConfiguration { Host = "http://simulated" }, this);

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        before(request);
        if (
            request.Content is { } sent
            && Refused() is { } text
            && (await sent.ReadAsStringAsync(cancellationToken)).Contains(text, StringComparison.Ordinal)
        )
        {
            return CreateResponse(
                request,
                StatusCodes.Status403Forbidden,
                Encoding.UTF8.GetBytes(
                    $$"""
                    {"kind":"Status","apiVersion":"v1","status":"Failure","reason":"Forbidden","code":403,
                    "message":"admission webhook "policy.example" denied the request: {{text}} is not allowed"}
                    """
                )
            );
        }

        var context = new DefaultHttpContext();
        context.Request.Method = request.Method.Method;
        context.Request.Path = PathString.FromUriComponent(request.RequestUri!);
        context.Request.QueryString = QueryString.FromUriComponent(request.RequestUri!);
        if (request.Content is { } content)
        {
            context.Request.ContentType = content.Headers.ContentType?.ToString();
            context.Request.Body = new MemoryStream(await content.ReadAsByteArrayAsync(cancellationToken));
        }

        using var responseBody = new MemoryStream();
        context.Response.Body = responseBody;
        await _handler.HandleAsync(context);
        after(request);
        return CreateResponse(request, context.Response.StatusCode, responseBody.ToArray());
    }

    private static HttpResponseMessage CreateResponse(HttpRequestMessage request, int status, byte[] body)
    {
        var response = new HttpResponseMessage((HttpStatusCode)status) { RequestMessage = request, Content = new ByteArrayContent(body) };
        response.Content.Headers.ContentType = new("application/json");
        return response;
    }
}
