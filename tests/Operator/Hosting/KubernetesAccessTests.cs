using System.Text.RegularExpressions;
using GitOpsOperator.Operator.Hosting;
using GitOpsOperator.OperatorKit.Tools;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Operator.Tests.Hosting;

public sealed partial class KubernetesAccessTests : IDisposable
{
    private const string Two = """
        apiVersion: v1
        kind: Config
        current-context: one
        preferences: {}
        clusters:
          - {name: a, cluster: {server: "https://a.example:6443", tls-server-name: kubernetes, insecure-skip-tls-verify: true}}
          - {name: b, cluster: {server: "https://b.example:6443", insecure-skip-tls-verify: true, extensions: [{name: x}]}}
        contexts:
          - {name: one, context: {cluster: a, user: ana, namespace: orders}}
          - {name: two, context: {cluster: b, user: ben}}
        users:
          - {name: ana, user: {tokenFile: token, token: secret}}
          - {name: ben, user: {username: ben, password: secret}}
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("kubeconfig-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(null, "https://a.example:6443", "orders", "kubernetes", "secret")]
    [InlineData("two", "https://b.example:6443", null, null, null)]
    public void Context_selects_the_server_namespace_and_credentials(
        string? context,
        string host,
        string? @namespace,
        string? tlsServerName,
        string? token
    )
    {
        var access = KubernetesAccess.LoadConfiguration(Write(Two), context);

        Assert.Equal((host, @namespace, tlsServerName, token), (access.Host, access.Namespace, access.TlsServerName, access.AccessToken));
    }

    [Theory]
    [InlineData("", "is empty")]
    [InlineData("clusters: [", "config:2: ")]
    [InlineData("apiVersion: v1\nkind: Config\n", "context")]
    public void Invalid_kubeconfig_is_reported_with_its_path_cause_and_fix(string text, string reason)
    {
        var file = Write(text);

        var message = Assert.Throws<CommandException>(() => KubernetesAccess.LoadConfiguration(file)).Message;

        Assert.StartsWith($"Cannot load kubeconfig {file}", message, StringComparison.Ordinal);
        Assert.Contains(reason, message, StringComparison.Ordinal);
        Assert.EndsWith("--kubeconfig", message, StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Test)]
    public void Credential_plugin_is_found_next_to_the_kubeconfig()
    {
        var file = WriteWithPlugin("""echo '{"apiVersion": "client.authentication.k8s.io/v1", "status": {"token": "from-plugin"}}'""");

        Assert.Equal("from-plugin", KubernetesAccess.LoadConfiguration(file).AccessToken);
    }

    [Fact]
    [Tier(Tier.Test)]
    public void Failing_credential_plugin_is_reported_without_a_stack_trace()
    {
        var file = WriteWithPlugin("exit 255");

        var lines = Assert.Throws<CommandException>(() => KubernetesAccess.LoadConfiguration(file)).Message.Split('\n');

        Assert.Contains("login.sh", lines[0], StringComparison.Ordinal);
        Assert.Equal(["Install it first"], lines[1..]);
    }

    [Theory]
    [InlineData("token: secret", "token: secret, as: tenant", "users[].user.as")]
    [InlineData("tls-server-name: kubernetes", "proxy-url: 'socks5://127.0.0.1:1'", "HTTPS_PROXY")]
    public void Unsupported_field_is_refused_only_in_the_selected_context(string field, string replacement, string reason)
    {
        var file = Write(Two.Replace(field, replacement, StringComparison.Ordinal));

        Assert.Contains(
            reason,
            Assert.Throws<CommandException>(() => KubernetesAccess.LoadConfiguration(file)).Message,
            StringComparison.Ordinal
        );
        Assert.Equal("https://b.example:6443", KubernetesAccess.LoadConfiguration(file, "two").Host);
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("2999", 1)]
    [InlineData("2001", 4)]
    public async Task Credential_plugin_gets_its_exact_arguments_and_runs_again_only_after_the_expiry(string year, int runs)
    {
        var log = Path.Combine(_folder, "runs");
        var status = $$"""{"token": "from-plugin", "expirationTimestamp": "{{year}}-01-01T00:00:00Z"}""";
        var response = $$"""{"apiVersion": "client.authentication.k8s.io/v1", "status": {{status}}}""";
        var file = WriteWithPlugin(
            $$"""printf '[%s]' "$@" >> {{log}}; echo >> {{log}}; echo '{{response}}'""",
            arguments: """['a b', '', 'say "x"', 'c\', '\"']"""
        );

        for (var client = 0; client < 2; client++)
        {
            var provider = KubernetesAccess.LoadConfiguration(file).TokenProvider;
            Assert.Equal("Bearer from-plugin", $"{await provider.GetAuthenticationHeaderAsync(TestContext.Current.CancellationToken)}");
        }

        Assert.Equal(Enumerable.Repeat("""[a b][][say "x"][c\][\"]""", runs), File.ReadLines(log));
    }

    [Fact]
    public void Unreadable_kubeconfig_is_reported_with_its_path() =>
        Assert.StartsWith(
            $"Cannot load kubeconfig {_folder}: ",
            Assert.Throws<CommandException>(() => KubernetesAccess.LoadConfiguration(_folder)).Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void Relative_paths_are_resolved_from_the_kubeconfig_folder()
    {
        var file = Write(Two.Replace("insecure-skip-tls-verify: true", "certificate-authority: authority.pem", StringComparison.Ordinal));

        var message = Assert.Throws<CommandException>(() => KubernetesAccess.LoadConfiguration(file)).Message;

        Assert.Contains(Path.Combine(_folder, "authority.pem"), message, StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Server_must_match_the_kubeconfig_CA_even_if_the_system_trusts_its_certificate()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var server = await ApiServer.StartAsync(new(), cancellationToken);
        await using var other = await ApiServer.StartAsync(new(), cancellationToken);
        var authority = Authority().Match(server.KubeconfigYaml).Value;
        var trusted = Path.Combine(_folder, "trusted.pem");
        await File.WriteAllBytesAsync(trusted, Convert.FromBase64String(authority), cancellationToken);

        Assert.Contains("Kubernetes v1.", await CheckAsync(server.KubeconfigYaml), StringComparison.Ordinal);
        var foreign = server.KubeconfigYaml.Replace(authority, Authority().Match(other.KubeconfigYaml).Value, StringComparison.Ordinal);
        Assert.Contains("The remote certificate was rejected", await CheckAsync(foreign), StringComparison.Ordinal);

        async Task<string> CheckAsync(string kubeconfig) =>
            (
                await Programs.RunAsync(
                    "env",
                    [
                        $"SSL_CERT_FILE={trusted}",
                        "dotnet",
                        Path.Combine(AppContext.BaseDirectory, "gitops-operator.dll"),
                        "check",
                        "--kubeconfig",
                        Write(kubeconfig),
                    ],
                    "",
                    cancellationToken
                )
            ).Text;
    }

    [GeneratedRegex("(?<=certificate-authority-data: )[A-Za-z0-9+/=]+")]
    private static partial Regex Authority();

    private string WriteWithPlugin(string script, string arguments = "[]")
    {
        var plugin = Path.Combine(_folder, "login.sh");
        File.WriteAllText(plugin, $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(plugin, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        var exec =
            $"exec: {{apiVersion: client.authentication.k8s.io/v1, command: ./login.sh, args: {arguments}, installHint: Install it first}}";
        return Write(Two.Replace("tokenFile: token, token: secret", exec, StringComparison.Ordinal));
    }

    private string Write(string text)
    {
        var file = Path.Combine(_folder, "config");
        File.WriteAllText(file, text);
        return file;
    }
}
