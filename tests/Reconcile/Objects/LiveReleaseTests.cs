using GitOpsOperator.Monitoring.Migration;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.TestKit;

namespace GitOpsOperator.Reconcile.Tests.Objects;

public sealed class LiveReleaseTests
{
    [Fact]
    public async Task Throttled_request_is_retried() =>
        Assert.Equal("Prometheus", await ListFirstKindAsync(HttpStatusCode.TooManyRequests));

    [Theory]
    [InlineData(HttpStatusCode.Forbidden, "Use an account")]
    [InlineData(HttpStatusCode.InternalServerError, "Try again")]
    public async Task Advice_matches_the_failure(HttpStatusCode failure, string advice)
    {
        var error = await Assert.ThrowsAsync<CommandException>(() => ListFirstKindAsync(failure));

        Assert.Contains(advice, error.Message);
    }

    private static async Task<string> ListFirstKindAsync(HttpStatusCode failure)
    {
        using var handler = new FailOnceHandler(failure);
        using var client = new Kubernetes(new KubernetesClientConfiguration { Host = LoopbackPorts.RefusingUrl }, handler);
        return (await new LiveRelease(client, new("monitoring", "kps")).ListObjectsAsync(TestContext.Current.CancellationToken))[0].Kind;
    }

    private sealed class FailOnceHandler(HttpStatusCode failure) : DelegatingHandler
    {
        private int _requestCount;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var status = _requestCount++ == 0 ? failure : HttpStatusCode.OK;
            return Task.FromResult(
                new HttpResponseMessage(status) { RequestMessage = request, Content = new StringContent("""{"items": [{}]}""") }
            );
        }
    }
}
