using GitOpsOperator.Sandbox.Cli;
using GitOpsOperator.Sandbox.Launch;

namespace GitOpsOperator.EndToEnd.Tests.Applied;

/// <summary>
/// A real Argo CD with the shipped health checks, which deploys from the sandbox's repository. Its application controller, its repository
/// server and their cache run as processes in the sandbox's network.
/// </summary>
internal sealed class ArgoCd : IAsyncDisposable
{
    public const string Namespace = "argocd";

    private const string CachePort = "16379";

    private const string RepositoryPort = "18081";

    private const string Settings = $$"""
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: argocd-cm, labels: {app.kubernetes.io/part-of: argocd} }
        ---
        apiVersion: v1
        kind: Secret
        metadata: {name: argocd-secret, labels: {app.kubernetes.io/part-of: argocd} }
        stringData: {server.secretkey: unused}
        ---
        apiVersion: argoproj.io/v1alpha1
        kind: AppProject
        metadata: {name: default}
        spec:
          sourceRepos: ["*"]
          destinations: [{server: "*", namespace: "*"}]
          clusterResourceWhitelist: [{group: "*", kind: "*"}]
        """;

    private static readonly string[] Kinds = ["Application", "AppProject", "ApplicationSet"];

    private readonly AppliedRun _run;

    private readonly List<BackgroundProgram> _servers = [];

    private ArgoCd(AppliedRun run) => _run = run;

    private static string Program => SandboxBinaries.FindInCache("argocd/argocd");

    /// <summary>Skips the test if Argo CD is missing. Install other CRDs first, because Argo CD is slow to discover new kinds.</summary>
    public static async Task<ArgoCd> StartAsync(AppliedRun run)
    {
        Assert.SkipUnless(File.Exists(Program), "Argo CD is missing. To download it, run scripts/binaries.sh argocd");
        await run.ApplyAsync(string.Join("\n---\n", Kinds.Select(WriteDefinition)));
        await run.KubectlAsync("wait", "--for=condition=Established", "crd/applications.argoproj.io", "crd/appprojects.argoproj.io");
        await run.KubectlAsync("create", "namespace", Namespace);
        await run.ApplyAsync(Settings, "-n", Namespace);
        var healthChecks = Checkout.File("deploy", "argocd", "health.yaml");
        await run.KubectlAsync("-n", Namespace, "patch", "configmap", "argocd-cm", "--patch-file", healthChecks);

        var argo = new ArgoCd(run);
        argo.StartServers();
        try
        {
            await argo.WaitForPortAsync(CachePort);
            await argo.WaitForPortAsync(RepositoryPort);
            return argo;
        }
        catch
        {
            await argo.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns an Application for a folder of the sandbox's repository. Its deletion also deletes its objects.</summary>
    /// <param name="sourceFields">More fields of <c>spec.source</c>, such as <c>helm: {releaseName: shop}</c>.</param>
    public string WriteApplication(string name, string path, params string[] sourceFields) =>
        $$"""
            apiVersion: argoproj.io/v1alpha1
            kind: Application
            metadata:
              name: {{name}}
              namespace: {{Namespace}}
              finalizers: [resources-finalizer.argocd.argoproj.io]
            spec:
              project: default
              destination: {server: "https://kubernetes.default.svc", namespace: default}
              source:
                repoURL: {{_run.Sandbox.Environment.GitInside}}
                targetRevision: HEAD
                path: {{path}}
                {{string.Join("\n    ", sourceFields)}}

            """;

    /// <inheritdoc cref="WriteApplication"/>
    public async Task<ArgoApplication> CreateApplicationAsync(string name, string path, params string[] sourceFields)
    {
        await _run.ApplyAsync(WriteApplication(name, path, sourceFields));
        return new(_run, name);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var server in Enumerable.Reverse(_servers))
        {
            await server.DisposeAsync();
        }
    }

    /// <summary>The program does not include its CRDs. As in the originals, only an ApplicationSet has a status subresource.</summary>
    private static string WriteDefinition(string kind) =>
        $$"""
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: {{kind.ToLowerInvariant()}}s.argoproj.io}
            spec:
              group: argoproj.io
              scope: Namespaced
              names: {kind: {{kind}}, plural: {{kind.ToLowerInvariant()}}s}
              versions:
                - name: v1alpha1
                  served: true
                  storage: true
                  subresources: {{(kind == "ApplicationSet" ? "{status: {}}" : "{}")}}
                  additionalPrinterColumns:
                    - {name: Health, type: string, jsonPath: .status.health.status}
                    - {name: Phase, type: string, jsonPath: .status.operationState.phase}
                    - {name: Message, type: string, jsonPath: .status.operationState.message}
                    - {name: Error, type: string, jsonPath: ".status.conditions[0].message"}
                  schema:
                    openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}
            """;

    private void StartServers()
    {
        var valkey = Path.Combine(Binaries.Folder, "valkey-server", Binaries.FindLatest("valkey-server"), "valkey-server");
        _servers.Add(
            _run.Sandbox.Environment.StartServer("argocd-cache", [valkey, "--bind", "127.0.0.1", "--port", CachePort, "--save", ""])
        );
        StartComponent(
            "argocd-repo-server",
            "--address=127.0.0.1",
            $"--port={RepositoryPort}",
            "--metrics-address=127.0.0.1",
            "--disable-tls"
        );
        StartComponent(
            "argocd-application-controller",
            $"--namespace={Namespace}",
            $"--repo-server=127.0.0.1:{RepositoryPort}",
            "--repo-server-plaintext",
            "--persist-resource-health"
        );
    }

    /// <summary>One program contains all components. By default, they use fixed paths, which concurrent tests would share.</summary>
    private void StartComponent(string component, params string[] options)
    {
        var home = Directory.CreateDirectory(Path.Combine(_run.Sandbox.Folder, Namespace)).FullName;
        string[] folders = ["HOME", "TMPDIR", "ARGOCD_TLS_DATA_PATH", "ARGOCD_SSH_DATA_PATH", "ARGOCD_PLUGINSOCKFILEPATH"];

        // The repository server runs the first helm in its path, and expects version 3.
        var helm = new FileInfo(Path.Combine(home, "helm"));
        if (!helm.Exists)
        {
            helm.CreateAsSymbolicLink(Binaries.RequireTool("helm3"));
        }

        string[] variables =
        [
            $"PATH={home}:{Environment.GetEnvironmentVariable("PATH")}",
            $"ARGOCD_BINARY_NAME={component}",
            "ARGOCD_FAKE_IN_CLUSTER=true",
            "ARGOCD_GPG_ENABLED=false",
            $"ARGOCD_ASK_PASS_SOCK={home}/ask-pass.sock",
            .. folders.Select(variable => $"{variable}={home}"),
        ];
        _servers.Add(
            _run.Sandbox.Environment.StartServer(component, ["env", .. variables, Program, $"--redis=127.0.0.1:{CachePort}", .. options])
        );
    }

    private Task WaitForPortAsync(string port) => _run.WaitUntilAsync($"Argo CD to listen on port {port}", async () =>
        {
            Assert.True(_servers.TrueForAll(server => server.Running), $"Argo CD exited. See {_run.Sandbox.EnvironmentFolder}");
            var probe = await _run.Sandbox.Environment.RunAsync(["bash", "-c", $": </dev/tcp/127.0.0.1/{port}"], AppliedRun.Token);
            return probe.ExitCode == 0;
        });
}
