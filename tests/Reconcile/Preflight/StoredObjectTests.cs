using GitOpsOperator.TestKit.Drift;

namespace GitOpsOperator.Reconcile.Tests.Preflight;

[Tier(Tier.Test)]
public sealed class StoredObjectTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("ConfigMap", true, null, 0, 0)]
    [InlineData("ConfigMap", false, null, 0, 0)]
    [InlineData("Secret", false, null, 0, 0)]
    [InlineData("ConfigMap", true, "ValidatingAdmissionPolicy 'team' with binding 'team' denied request: missing label", 1, 0)]
    [InlineData("Secret", false, "ValidatingAdmissionPolicy 'team' with binding 'team' denied request: missing label", 1, 0)]
    [InlineData("Secret", false, "admission webhook \"team\" does not support dry run", 0, 1)]
    public async Task Dry_run_reports_a_rejection_and_stores_nothing(string kind, bool exists, string? error, int refusals, int gaps)
    {
        var owner = new OwnerId("default");
        await using var kubernetes = await ManualEditRunner.StartAsync(owner, Token);
        var metadata = new V1ObjectMeta
        {
            Name = "files",
            NamespaceProperty = "default",
            Labels = new Dictionary<string, string> { [ObjectLabels.Owner] = owner.Label },
        };
        if (exists)
        {
            await kubernetes.Objects.ApplyAsync(
                kubernetes.Objects.Kinds.ConfigMaps,
                new V1ConfigMap { Metadata = metadata }.Initialize(),
                Token
            );
        }

        using var policy = new Policy(error);
        using var client = new Kubernetes(kubernetes.Configuration, policy);
        var surroundings = new Surroundings(client, "default", new(TimeProvider.System));
        var rehearsal = new WriteRehearsal(kubernetes.View, surroundings);

        await rehearsal.RunAsync(new ObjectWrite.Store(kind, metadata));

        Assert.Equal((refusals, gaps), (rehearsal.RefusedWrites.Count, surroundings.Gaps.Count));
        Assert.Matches("/files\\?.*dryRun=All", Assert.Single(policy.Writes));
    }

    private sealed class Policy(string? error) : DelegatingHandler
    {
        public List<string> Writes { get; } = [];

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.Method == HttpMethod.Get)
            {
                return await base.SendAsync(request, cancellationToken);
            }

            Writes.Add(request.RequestUri!.PathAndQuery);
            return error is null
                ? await base.SendAsync(request, cancellationToken)
                : new(HttpStatusCode.UnprocessableEntity)
                {
                    Content = new StringContent(KubernetesJson.Serialize(new { message = error })),
                    RequestMessage = request,
                };
        }
    }
}
