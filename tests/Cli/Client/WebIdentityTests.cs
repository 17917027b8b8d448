using System.Collections.Concurrent;
using System.Text;
using GitOpsOperator.Domains.Etcd.Live.Desired;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Sandbox.Objects;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.TestKit.Etcd;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Cli.Tests.Client;

/// <summary>
/// Runs the upload command of a snapshot pod and the download command of a restore pod with the environment that EKS injects for an IAM
/// role (IRSA). One server on the loopback interface acts as both STS and S3.
/// </summary>
public sealed class WebIdentityTests : IDisposable
{
    private const string Role = "arn:aws:iam::123456789012:role/etcd-backups";
    private const string Snapshot = "snapshot.db";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("web-identity-");
    private readonly ConcurrentQueue<string> _requests = [];

    public WebIdentityTests() => Directory.CreateDirectory(Bucket);

    private string Bucket => GetPath("store/backups");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    /// <summary>EKS adds the role's token to every container of a pod whose ServiceAccount has a role.</summary>
    [Fact]
    public void Snapshot_and_restore_pods_use_the_ServiceAccount_and_need_no_Secret()
    {
        var desired = Desired("https://s3.example.com");
        V1Pod[] pods = [Backup(desired), Restore(desired)];

        Assert.All(pods, pod =>
        {
            Assert.Equal("etcd-backups", pod.Spec.ServiceAccountName);
            var transfer = Assert.Single(pod.Spec.InitContainers.Concat(pod.Spec.Containers), candidate =>
                candidate.Args?.Contains("--store") == true
            );
            Assert.Null(transfer.EnvFrom);
        });
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Snapshot_is_uploaded_with_the_credentials_of_the_role()
    {
        // The command uploads the file only after it has queried the pod's temporary etcd server.
        await using var etcd = Assert.Single(await EtcdProcess.StartClusterAsync(Binaries.Etcd(Binaries.Newer), 1, Token));
        await File.WriteAllTextAsync(GetPath(Snapshot), "the data", Token);

        var (code, text) = await RunAsync("trusted-token", desired =>
            Backup(desired)
                .Spec.Containers.Single(container => container.Name == "prove")
                .Args.Select(argument => argument.StartsWith("http://", StringComparison.Ordinal) ? etcd.ClientUrl : argument)
        );

        Assert.True(code == 0, text);
        var uploaded = Assert.Single(Directory.GetFiles(Bucket, "*-why", SearchOption.AllDirectories));
        Assert.Equal("the data", await File.ReadAllTextAsync(uploaded, Token));
        Assert.Equal($"AssumeRoleWithWebIdentity {Role}", _requests.First());
        Assert.All(_requests.Skip(1), request => Assert.EndsWith(" session-token", request, StringComparison.Ordinal));
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Snapshot_is_downloaded_with_the_credentials_of_the_role()
    {
        var (code, text) = await FetchAsync("trusted-token");

        Assert.True(code == 0, text);
        Assert.Equal("the data", await File.ReadAllTextAsync(GetPath("fetched.db"), Token));
        Assert.Equal([$"AssumeRoleWithWebIdentity {Role}", $"GET /backups/{Snapshot} session-token"], _requests);
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Rejected_token_is_reported_with_the_role_and_the_reason()
    {
        var (code, text) = await FetchAsync("other-token");

        Assert.NotEqual(0, code);
        Assert.Contains($"{Role}: Not authorized to assume the role. Check that the role's trust policy", text, StringComparison.Ordinal);
    }

    private async Task<(int Code, string Text)> FetchAsync(string token)
    {
        await File.WriteAllTextAsync(Path.Combine(Bucket, Snapshot), "the data", Token);
        await File.WriteAllTextAsync(Path.Combine(Bucket, $"{Snapshot}.metadata"), "{}", Token);
        return await RunAsync(token, desired => Restore(desired).Spec.InitContainers.Single(container => container.Name == "fetch").Args);
    }

    /// <param name="renderArguments">Returns the arguments of a container for a manifest that names the local object store.</param>
    private async Task<(int Code, string Text)> RunAsync(string token, Func<EtcdTarget, IEnumerable<string>> renderArguments)
    {
        await File.WriteAllTextAsync(GetPath("token"), token, Token);
        await using var server = await ObjectServer.StartAsync(
            new(GetPath("store"), "role-key", "role-secret") { Disturb = RespondAsync },
            Token
        );

        // The process inherits no variable, and every AWS endpoint is the local server. The proxy setting catches any other request.
        string[] environment =
        [
            $"HOME={_folder.FullName}",
            $"PATH={Environment.GetEnvironmentVariable("PATH")}",
            $"AWS_ROLE_ARN={Role}",
            $"AWS_WEB_IDENTITY_TOKEN_FILE={GetPath("token")}",
            "AWS_REGION=eu-central-1",
            "AWS_STS_REGIONAL_ENDPOINTS=regional",
            "AWS_EC2_METADATA_DISABLED=true",
            $"AWS_EC2_METADATA_SERVICE_ENDPOINT={server.Address}",
            $"AWS_ENDPOINT_URL={server.Address}",
            $"AWS_ENDPOINT_URL_STS={server.Address}",
            $"AWS_ENDPOINT_URL_S3={server.Address}",
            $"HTTP_PROXY={server.Address}",
            $"HTTPS_PROXY={server.Address}",
            "NO_PROXY=127.0.0.1",
        ];
        var arguments = renderArguments(Desired(server.Address))
            .Select(argument => argument.Replace("/snapshots/", $"{_folder.FullName}/", StringComparison.Ordinal));
        var program = Path.Combine(AppContext.BaseDirectory, "gitops-operator.dll");
        return await Programs.RunAsync("env", ["-i", .. environment, "dotnet", program, .. arguments], "", Token);
    }

    /// <summary>Records each request and answers the STS requests. Returns false for a request that the object store must answer.</summary>
    private async Task<bool> RespondAsync(HttpContext context)
    {
        var request = context.Request;
        if (!request.HasFormContentType)
        {
            _requests.Enqueue($"{request.Method} {request.Path} {request.Headers["x-amz-security-token"]}");
            return false;
        }

        const string Credentials = """
            <AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/">
              <AssumeRoleWithWebIdentityResult>
                <AssumedRoleUser><Arn>arn:aws:sts::123456789012:assumed-role/etcd-backups/session</Arn></AssumedRoleUser>
                <Credentials>
                  <AccessKeyId>role-key</AccessKeyId>
                  <SecretAccessKey>role-secret</SecretAccessKey>
                  <SessionToken>session-token</SessionToken>
                  <Expiration>2100-01-01T00:00:00Z</Expiration>
                </Credentials>
              </AssumeRoleWithWebIdentityResult>
            </AssumeRoleWithWebIdentityResponse>
            """;
        const string Refusal = """
            <ErrorResponse><Error><Code>AccessDenied</Code><Message>Not authorized to assume the role</Message></Error></ErrorResponse>
            """;
        var form = await request.ReadFormAsync(context.RequestAborted);
        _requests.Enqueue($"{form["Action"]} {form["RoleArn"]}");
        var isTrusted = form["WebIdentityToken"] == "trusted-token";
        context.Response.StatusCode = isTrusted ? StatusCodes.Status200OK : StatusCodes.Status403Forbidden;
        context.Response.ContentType = "text/xml";
        await context.Response.WriteAsync(isTrusted ? Credentials : Refusal, context.RequestAborted);
        return true;
    }

    private string GetPath(string name) => Path.Combine(_folder.FullName, name);

    private static V1Pod Backup(EtcdTarget desired)
    {
        var spec = desired.Spec;
        return EtcdRendering.RenderSnapshotPod(
            desired,
            "why",
            Snapshot,
            0,
            spec.Version,
            spec.Image,
            verifier: new("operator", spec.Image, "uid")
        );
    }

    private static V1Pod Restore(EtcdTarget desired) =>
        EtcdRendering.RenderRestorePod(desired, 0, "uid", desired.Spec.Restore!, "operator");

    private static EtcdTarget Desired(string endpoint)
    {
        var manifest = $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: orders}
            spec:
              size: 3
              version: 3.5.30
              storage: {size: 8Gi}
              podTemplate:
                spec: {serviceAccountName: etcd-backups}
              backup:
                schedule: "0 3 * * *"
                s3: {bucket: backups, endpoint: "{{endpoint}}"}
              restore:
                file: {{Snapshot}}
                s3: {bucket: backups, endpoint: "{{endpoint}}"}
            """;
        var state = new ManifestReader(Modules.AllKinds).Read([new SourceFile("orders.yaml", "blob", Encoding.UTF8.GetBytes(manifest))]);
        Assert.DoesNotContain(state.Findings, finding => finding.Severity == FindingSeverity.Error);
        var document = Assert.IsType<EtcdClusterManifest>(Assert.Single(state.Manifests));
        return new(document.Key, new("default"), "url", new("commit", "orders.yaml", 1, "blob", document.Spec));
    }
}
