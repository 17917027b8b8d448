using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using GitOpsOperator.Demo;
using GitOpsOperator.Demo.Environments;
using GitOpsOperator.Domains.Etcd.Tests.Proofs;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.Sandbox.History;
using GitOpsOperator.Sandbox.Launch;
using GitOpsOperator.TestKit.GitHub;
using GitOpsOperator.TestKit.Image;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>
/// One run of the whole path on real parts: a git repository over http, the operator as its own process, real etcd processes, and a
/// client that writes. Everything is asked of git, of etcd's own tools or of the client's history; nothing of the operator's insides.
/// </summary>
internal sealed class EtcdRun : IAsyncDisposable
{
    public const string StatusPath = "status/default/orders.yaml";

    private readonly string _folder;
    private readonly string _version;
    private readonly HashSet<string> _versions;
    private readonly ConcurrentQueue<(long At, string Line)> _heard;
    private readonly OperatorOutput _words;
    private readonly SandboxEnvironment _environment;
    private readonly DesiredStateClone _clone;

    // When something was first done to the cluster that is not the operator's.
    private DateTimeOffset? _disturbed;

    private EtcdRun(
        string folder,
        string version,
        ConcurrentQueue<(long At, string Line)> heard,
        OperatorOutput words,
        SandboxEnvironment environment,
        DesiredStateClone clone
    )
    {
        _folder = folder;
        _version = version;
        _versions = [version];
        _heard = heard;
        _words = words;
        _environment = environment;
        _clone = clone;
    }

    /// <param name="kubeAssets">Folder of a real kube-apiserver to run on; null for <see cref="RealApiServer.AssetsIfChosen"/>.</param>
    /// <param name="forge">Whose pull requests the operator reviews; null for no forge.</param>
    /// <param name="binaries">Folder with the programs of images; null for the usual one.</param>
    /// <param name="inPod">The operator runs in a pod that deploy/ makes, not beside the cluster; what it prints is not heard then.</param>
    /// <param name="listen">As <see cref="EnvironmentOptions.Listen"/>.</param>
    /// <param name="grace">As <see cref="EnvironmentOptions.Grace"/>.</param>
    /// <param name="image">The files that the operator runs with; null for those of this machine.</param>
    /// <param name="nameDelay">As <see cref="EnvironmentOptions.NameDelay"/>.</param>
    /// <param name="settings">As <see cref="EnvironmentOptions.RepositorySettings"/>.</param>
    public static async Task<EtcdRun> StartAsync(
        string version,
        CancellationToken cancellationToken,
        string? kubeAssets = null,
        GitHubStandIn? forge = null,
        string? binaries = null,
        bool inPod = false,
        string listen = "",
        TimeSpan? grace = null,
        ImageRoot? image = null,
        TimeSpan? nameDelay = null,
        params IReadOnlyList<string> settings
    )
    {
        await SandboxSupport.SkipUnlessAvailableAsync();
        kubeAssets ??= RealApiServer.AssetsIfChosen();
        var folder = Directory.CreateTempSubdirectory("end-to-end-").FullName;
        var heard = new ConcurrentQueue<(long, string)>();
        var words = new OperatorOutput(line => heard.Enqueue((Now(), line)));
        var environment = await SandboxEnvironment.StartAsync(
            new(DemoPrograms.Beside, Path.Combine(folder, "environment"), binaries ?? Binaries.Folder, kubeAssets)
            {
                Deploy = inPod ? null : Checkout.Deploy,
                WriterPause = WriterPause,
                Listen = listen,
                NameDelay = nameDelay,
                Grace = grace ?? TimeSpan.FromSeconds(30),
                Reach = forge is null ? [] : [forge.Api.Port],
                RepositorySettings = forge is null
                    ? settings
                    : await ReviewSettingsAsync(forge, Path.Combine(folder, "token"), cancellationToken),
            },
            words.Hear,
            cancellationToken
        );
        try
        {
            var clone = await EmptyRepository.CloneAsync(environment, folder, cancellationToken);
            var run = new EtcdRun(folder, version, heard, words, environment, clone)
            {
                CommandInImage = image?.OperatorCommand(folder, binaries ?? Binaries.Folder),
            };
            if (inPod)
            {
                await run.DeployOperatorAsync(cancellationToken);
            }
            else
            {
                run.StartOperator();
            }

            return run;
        }
        catch
        {
            await environment.DisposeAsync();
            throw;
        }
    }

    /// <summary>Has nothing arrive that the operator in its pod sends there.</summary>
    /// <param name="from">An address, with a port where only that is meant.</param>
    public async Task CutOperatorAsync(string from, CancellationToken cancellationToken) =>
        await _environment.PartitionAsync(await OperatorPodAsync(cancellationToken), from, cancellationToken);

    public async Task HealOperatorAsync(CancellationToken cancellationToken) =>
        await _environment.FaultAsync("heal", await OperatorPodAsync(cancellationToken), cancellationToken);

    public Task<string> AddressAsync(string member, CancellationToken cancellationToken) =>
        KubectlAsync(["get", "pod", $"{member}-0", "-o", "jsonpath={.status.podIP}"], cancellationToken);

    /// <summary>The cluster's objects that hold its data or serve it, with their identities.</summary>
    public async Task<IReadOnlyList<string>> IdentitiesAsync(CancellationToken cancellationToken) =>
        [
            .. (
                await KubectlAsync(
                    [
                        "get",
                        "pods,persistentvolumeclaims,statefulsets",
                        "-l",
                        "gitops-operator.dev/cluster=orders",
                        "-o",
                        "jsonpath={range .items[*]}{.kind}/{.metadata.name}={.metadata.uid}{\"\\n\"}{end}",
                    ],
                    cancellationToken
                )
            )
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Order(StringComparer.Ordinal),
        ];

    private async Task DeployOperatorAsync(CancellationToken cancellationToken)
    {
        var overlay = await DeployOverlay.WriteAsync(_folder, Checkout.Deploy, _environment.GitInside, new(Replicas: 1), cancellationToken);
        await KubectlAsync(["apply", "-k", overlay], cancellationToken);
        await KubectlAsync(
            ["-n", OperatorAccess.Namespace, "rollout", "status", "deployment/gitops-operator", Patience.Argument],
            cancellationToken
        );
    }

    private async Task<string> OperatorPodAsync(CancellationToken cancellationToken)
    {
        string[] get = ["-n", OperatorAccess.Namespace, "get", "pods", "-o", "jsonpath={.items[*].metadata.name}"];
        return $"{OperatorAccess.Namespace}/{(await KubectlAsync(get, cancellationToken)).Trim()}";
    }

    private static async Task<IReadOnlyList<string>> ReviewSettingsAsync(
        GitHubStandIn forge,
        string tokenFile,
        CancellationToken cancellationToken
    )
    {
        await File.WriteAllTextAsync(tokenFile, GitHubStandIn.Token + "\n", cancellationToken);
        return
        [
            "pullRequests:",
            "  forge: github",
            $"  api: {forge.Api}",
            "  repository: acme/clusters",
            $"  tokenFile: {tokenFile}",
            "  interval: 1s",
        ];
    }

    /// <summary>
    /// Of four connections one writes every 40 ms or so, and most of the processor is left to what is tested.
    /// </summary>
    private static readonly TimeSpan WriterPause = TimeSpan.FromMilliseconds(150);

    public static long Now() => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

    /// <param name="endpoint">Where it connects; null: the clients' Service.</param>
    public Task StartWriterAsync(CancellationToken cancellationToken, string? endpoint = null) =>
        _environment.StartWriterAsync(cancellationToken, endpoint);

    /// <summary>Starts the operator in the root of its image. Null where it runs with the files of this machine.</summary>
    private IReadOnlyList<string>? CommandInImage { get; init; }

    public void StartOperator() => _environment.StartOperator(CommandInImage);

    public Task KillOperatorAsync() => _environment.KillOperatorAsync();

    public Task KillAsync(string member, CancellationToken cancellationToken) => FaultAsync("kill", member, cancellationToken);

    /// <param name="fault">As <c>sandbox fault</c> knows it.</param>
    public Task FaultAsync(string fault, string member, CancellationToken cancellationToken) =>
        DisturbAsync(fault, $"{member}-0", cancellationToken);

    /// <summary>Has nothing arrive that a member sends there.</summary>
    /// <param name="from">An address, with a port where only that is meant.</param>
    public Task PartitionAsync(string member, string from, CancellationToken cancellationToken)
    {
        Disturb();
        return _environment.PartitionAsync($"{member}-0", from, cancellationToken);
    }

    private Task DisturbAsync(string fault, string target, CancellationToken cancellationToken)
    {
        Disturb();
        return _environment.FaultAsync(fault, target, cancellationToken);
    }

    /// <summary>The node that a member's pod is on.</summary>
    public Task<string> NodeAsync(string member, CancellationToken cancellationToken) =>
        KubectlAsync(["get", "pod", $"{member}-0", "-o", "jsonpath={.spec.nodeName}"], cancellationToken);

    /// <summary>How many members each node has that has any, the fewest first.</summary>
    public async Task<IReadOnlyList<int>> MembersByNodeAsync(IEnumerable<string> members, CancellationToken cancellationToken) =>
        [
            .. (await Task.WhenAll(members.Select(member => NodeAsync(member, cancellationToken))))
                .CountBy(node => node)
                .Select(count => count.Value)
                .Order(),
        ];

    public Task LoseNodeAsync(string node, CancellationToken cancellationToken) => DisturbAsync("node-down", node, cancellationToken);

    public Task ReturnNodeAsync(string node, CancellationToken cancellationToken) => DisturbAsync("node-up", node, cancellationToken);

    /// <summary>Pods that a node starts from now on start so much later.</summary>
    public Task SlowStartAsync(string node, int seconds, CancellationToken cancellationToken)
    {
        Disturb();
        return _environment.SlowStartAsync(node, seconds, cancellationToken);
    }

    /// <summary>The claims that there are, with their identities.</summary>
    public Task<string> VolumesAsync(CancellationToken cancellationToken) =>
        KubectlAsync(
            ["get", "persistentvolumeclaims", "-o", "jsonpath={range .items[*]}{.metadata.name}={.metadata.uid}{\"\\n\"}{end}"],
            cancellationToken
        );

    public Task WipeAsync(string member, CancellationToken cancellationToken) => FaultAsync("wipe", member, cancellationToken);

    /// <summary>Commits a size and gives the commit.</summary>
    public Task<string> CommitSizeAsync(int size, CancellationToken cancellationToken) => CommitAsync(size, _version, cancellationToken);

    /// <summary>Commits a document and gives the commit.</summary>
    /// <param name="further">More lines of the spec, indented by two.</param>
    /// <param name="annotation">One of the document, as YAML; null for none.</param>
    /// <param name="storage">Size of each member's volume.</param>
    public async Task<string> CommitAsync(
        int size,
        string version,
        CancellationToken cancellationToken,
        string further = "",
        string? annotation = null,
        string storage = "1Gi"
    )
    {
        _versions.Add(version);
        await File.WriteAllTextAsync(
            Path.Combine(_clone.Folder, "clusters", "orders.yaml"),
            $"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata:
              name: orders{(annotation is null ? "" : $"\n  annotations: {{{annotation}}}")}
            spec:
              size: {size}
              version: {version}
              storage:
                size: {storage}
            {further}
            """,
            cancellationToken
        );
        return await _clone.PushAsync($"Size {size}, version {version}", cancellationToken);
    }

    /// <summary>Commits a file beside the cluster's document and gives the commit.</summary>
    public async Task<string> CommitFileAsync(string file, string yaml, CancellationToken cancellationToken)
    {
        await File.WriteAllTextAsync(Path.Combine(_clone.Folder, "clusters", file), yaml, cancellationToken);
        return await _clone.PushAsync(file, cancellationToken);
    }

    /// <summary>Commits another cluster of one member, which begins with a snapshot; gives what it has under a key.</summary>
    /// <param name="restore">Of its spec, as YAML in one line.</param>
    public async Task<string> CopyAsync(string cluster, string restore, string key, CancellationToken cancellationToken)
    {
        await CommitFileAsync(
            $"{cluster}.yaml",
            $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: {{cluster}}}
            spec:
              size: 1
              version: {{_version}}
              storage: {size: 1Gi}
              restore: {{restore}}
            """,
            cancellationToken
        );
        await KubectlAsync(["wait", $"pod/{cluster}-0-0", "--for=create", Patience.Argument], cancellationToken);
        await KubectlAsync(["wait", $"pod/{cluster}-0-0", "--for=condition=Ready", Patience.Argument], cancellationToken);
        var value = await KubectlAsync(["exec", $"{cluster}-0-0", "--", "etcdctl", "get", key, "--print-value-only"], cancellationToken);
        return value.Trim();
    }

    /// <summary>Takes the document out of git; another kind's stays, since an empty folder is no answer.</summary>
    public async Task<string> WithdrawAsync(CancellationToken cancellationToken)
    {
        var folder = Path.Combine(_clone.Folder, "clusters");
        File.Delete(Path.Combine(folder, "orders.yaml"));
        await File.WriteAllTextAsync(
            Path.Combine(folder, "other.yaml"),
            "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: other\n",
            cancellationToken
        );
        return await _clone.PushAsync("No cluster any more", cancellationToken);
    }

    /// <summary>Commits a size on a branch of its own and pushes it as a pull request's head; gives the commit.</summary>
    public Task<string> ProposeSizeAsync(int number, int size, CancellationToken cancellationToken) =>
        ProposeAsync(number, size, _version, "", cancellationToken);

    /// <summary>As <see cref="ProposeSizeAsync"/>, a whole document.</summary>
    /// <param name="further">More lines of the spec, indented by two.</param>
    public async Task<string> ProposeAsync(int number, int size, string version, string further, CancellationToken cancellationToken)
    {
        await _clone.BranchAsync($"pull-{number}", cancellationToken);
        var head = await CommitAsync(size, version, cancellationToken, further);
        await _clone.PushAsAsync($"refs/pull/{number}/head", cancellationToken);
        await _clone.SwitchAsync("main", cancellationToken);
        return head;
    }

    /// <summary>Merges a pull request's branch; gives the merge commit.</summary>
    public Task<string> MergeAsync(int number, CancellationToken cancellationToken) =>
        _clone.MergeAsync($"pull-{number}", cancellationToken);

    /// <summary>Commits a size and waits until git says that it is so.</summary>
    public async Task<StatusFile> ResizeAsync(int size, CancellationToken cancellationToken)
    {
        var commit = await CommitSizeAsync(size, cancellationToken);
        return await ConvergedAsync(commit, size, cancellationToken);
    }

    public Task<StatusFile> ConvergedAsync(string commit, int size, CancellationToken cancellationToken) =>
        UntilAsync(
            $"{size} healthy voters",
            status =>
                status.Phase == "Converged" && status.Revision == commit && status.HealthyVoters == size && status.Members.Count == size,
            cancellationToken
        );

    public async Task<StatusFile> UntilAsync(string expected, Func<StatusFile, bool> holds, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Patience.Left);
        var seen = "";
        try
        {
            while (true)
            {
                if (await _clone.StatusAsync(StatusPath, limit.Token) is { } yaml)
                {
                    seen = yaml;
                    if (StatusFile.Parse(yaml) is var status && holds(status))
                    {
                        return status;
                    }
                }

                await Task.Delay(200, limit.Token);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException($"No word in git of {expected} in time.\n{seen}\n{Told()}");
        }
    }

    /// <summary>Waits until a file of the status branch is as expected, and gives it.</summary>
    public async Task<string> FileUntilAsync(string file, string expected, Func<string, bool> holds, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Patience.Left);
        string? seen = null;
        try
        {
            while ((seen = await _clone.StatusAsync(file, limit.Token)) is null || !holds(seen))
            {
                await Task.Delay(200, limit.Token);
            }

            return seen;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException($"{file} does not say {expected} in time.\n{seen}\n{Told()}");
        }
    }

    /// <summary>Waits until the operator has said a line that ends with <paramref name="words"/>, from now on.</summary>
    public Task UntilHeardAsync(string words, CancellationToken cancellationToken) =>
        _words.UntilAsync(words, Patience.Left, cancellationToken);

    /// <summary>Waits until the operator has said one of these, from now on; gives the line.</summary>
    public Task<string> UntilHeardAsync(string[] words, CancellationToken cancellationToken) =>
        _words.UntilAsync(
            line => words.Any(some => line.Contains(some, StringComparison.Ordinal)),
            string.Join(" or ", words),
            Patience.Left,
            cancellationToken
        );

    /// <summary>The revision of a snapshot on any volume, as the tools of a version read it.</summary>
    public async Task<long> RevisionOfSnapshotAsync(string file, string version, CancellationToken cancellationToken)
    {
        var path = Assert.Single(Directory.EnumerateFiles(_folder, file, SearchOption.AllDirectories));
        var json = await ProgramRun.OutputAsync(
            [Binaries.SnapshotTool(version), "snapshot", "status", path, "-w", "json"],
            null,
            cancellationToken
        );
        using var status = JsonDocument.Parse(json);
        return status.RootElement.GetProperty("revision").GetInt64();
    }

    /// <summary>Has the operator take a snapshot, as a person does by hand; gives what the command says.</summary>
    public Task<string> SnapshotAsync(string cluster, CancellationToken cancellationToken) =>
        ProgramRun.OutputAsync(
            [
                Path.Combine(AppContext.BaseDirectory, "gitops-operator"),
                "snapshot",
                cluster,
                "--kubeconfig",
                _environment.Kubeconfig,
                "--timeout",
                "120",
            ],
            null,
            cancellationToken
        );

    /// <summary>Subjects of the status branch's commits, the newest last.</summary>
    public async Task<IReadOnlyList<string>> SubjectsAsync(CancellationToken cancellationToken)
    {
        await _clone.StatusAsync(StatusPath, cancellationToken);
        return [.. (await _clone.StatusLogAsync(cancellationToken)).Split('\n', StringSplitOptions.RemoveEmptyEntries)];
    }

    /// <summary>A file of the status branch; null where there is none.</summary>
    public Task<string?> FileAsync(string file, CancellationToken cancellationToken) => _clone.StatusAsync(file, cancellationToken);

    /// <summary>Runs a command inside the cluster's network.</summary>
    public Task<string> InsideAsync(IReadOnlyList<string> command, CancellationToken cancellationToken) =>
        _environment.ExecuteAsync(command, cancellationToken);

    /// <summary>A command that needs no configuration but where the operator's cluster is.</summary>
    public Task<string> AskOperatorAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        _environment.ExecuteAsync(
            [
                Path.Combine(AppContext.BaseDirectory, "gitops-operator"),
                .. arguments,
                "--kubeconfig",
                Path.Combine(_folder, "environment", "kubeconfig-operator"),
            ],
            cancellationToken
        );

    /// <summary>Runs another command of the operator's program, with the configuration of the one that runs.</summary>
    public Task<string> OperatorAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        _environment.ExecuteAsync(OperatorCommand(arguments), cancellationToken);

    /// <summary>As <see cref="OperatorAsync"/>, whatever comes of it.</summary>
    public Task<ProgramRun.Result> TryOperatorAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        _environment.RunAsync(OperatorCommand(arguments), cancellationToken);

    /// <summary>What the operator has said so far, line by line.</summary>
    public IEnumerable<string> Lines => _heard.Select(entry => entry.Line);

    /// <summary>When the operator said lines that contain <paramref name="words"/>.</summary>
    public IReadOnlyList<long> TimesOf(string words) =>
        [.. _heard.Where(entry => entry.Line.Contains(words, StringComparison.Ordinal)).Select(entry => entry.At)];

    /// <summary>
    /// Asks through the clients' Service, once it sends anybody to a member: a cluster may be healthy a moment before the kubelet has found
    /// its pods ready, and clients of old versions do not say that it was the name which had no address.
    /// </summary>
    public async Task<string> EtcdctlAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        if (arguments is ["member", not "list", ..])
        {
            Disturb();
        }

        await UntilServedAsync(cancellationToken);
        return await _environment.ExecuteAsync(Etcdctl(_environment.ClientService, arguments), cancellationToken);
    }

    /// <summary>Has clients connect over TLS from now on, with what the operator has made for them.</summary>
    public Task TakeCertificatesAsync(CancellationToken cancellationToken) => _environment.TakeCertificatesAsync(cancellationToken);

    /// <summary>The client that writes connects over TLS from now on.</summary>
    public async Task ChangeWriterOverAsync(CancellationToken cancellationToken)
    {
        await _environment.StopWriterAsync(cancellationToken);
        await _environment.TakeCertificatesAsync(cancellationToken);
        await _environment.StartWriterAsync(cancellationToken);
    }

    /// <summary>The client that writes connects in plain text again.</summary>
    public async Task ChangeWriterBackAsync(CancellationToken cancellationToken)
    {
        await _environment.StopWriterAsync(cancellationToken);
        _environment.DropCertificates();
        await _environment.StartWriterAsync(cancellationToken);
    }

    /// <summary>Gives clients what their Secret holds, again and again, as a kubelet does with what a pod mounts.</summary>
    public async Task FollowCertificatesAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await _environment.TakeCertificatesAsync(cancellationToken);
            await Task.Delay(TimeSpan.FromSeconds(5), cancellationToken);
        }
    }

    /// <summary>Serial number of the certificate in a Secret; empty while there is none.</summary>
    public async Task<string> SerialAsync(string secret, CancellationToken cancellationToken)
    {
        var text = await KubectlAsync(
            ["get", "secret", secret, "--ignore-not-found", "-o", "jsonpath={.data.tls\\.crt}"],
            cancellationToken
        );
        if (text.Length == 0)
        {
            return "";
        }

        using var certificate = X509Certificate2.CreateFromPem(Encoding.UTF8.GetString(Convert.FromBase64String(text)));
        return certificate.SerialNumber;
    }

    /// <summary>Makes a Secret of certificate and key, or replaces it.</summary>
    /// <param name="trusted">Whom to trust beside it; null where the Secret does not say.</param>
    public async Task PutSecretAsync(
        string name,
        string certificate,
        string key,
        CancellationToken cancellationToken,
        string? trusted = null
    )
    {
        var file = Path.Combine(_folder, $"{name}.json");
        var data = new Dictionary<string, byte[]>
        {
            ["tls.crt"] = Encoding.UTF8.GetBytes(certificate),
            ["tls.key"] = Encoding.UTF8.GetBytes(key),
        };
        if (trusted is not null)
        {
            data["ca.crt"] = Encoding.UTF8.GetBytes(trusted);
        }

        await File.WriteAllTextAsync(
            file,
            JsonSerializer.Serialize(
                new
                {
                    apiVersion = "v1",
                    kind = "Secret",
                    metadata = new { name },
                    data,
                }
            ),
            cancellationToken
        );
        await KubectlAsync(["apply", "-f", file], cancellationToken);
    }

    /// <summary>Objects that are nobody's business but the test's.</summary>
    public async Task ApplyAsync(string yaml, CancellationToken cancellationToken)
    {
        var file = Path.Combine(_folder, "objects.yaml");
        await File.WriteAllTextAsync(file, yaml, cancellationToken);
        await KubectlAsync(["apply", "-f", file], cancellationToken);
    }

    /// <summary>Makes a StatefulSet of somebody else's, and waits until all of its pods are ready.</summary>
    public async Task BeginForeignAsync(string yaml, string set, int replicas, CancellationToken cancellationToken)
    {
        await ApplyAsync(yaml, cancellationToken);
        for (var index = 0; index < replicas; index++)
        {
            await KubectlAsync(["wait", $"pod/{set}-{index}", "--for=create", Patience.Argument], cancellationToken);
            await KubectlAsync(["wait", $"pod/{set}-{index}", "--for=condition=Ready", Patience.Argument], cancellationToken);
        }
    }

    /// <summary>What a client gets that connects with another Secret.</summary>
    public async Task<ProgramRun.Result> EtcdctlWithAsync(
        string secret,
        IReadOnlyList<string> arguments,
        CancellationToken cancellationToken
    )
    {
        await UntilServedAsync(cancellationToken);
        var folder = await _environment.MountAsync(secret, cancellationToken);
        return await _environment.RunAsync(Etcdctl(_environment.ClientService, arguments, folder), cancellationToken);
    }

    /// <summary>What somebody gets from a member who has no certificate, and checks none.</summary>
    public Task<ProgramRun.Result> AskWithoutCertificateAsync(string endpoint, CancellationToken cancellationToken) =>
        _environment.RunAsync(
            [
                Binaries.Etcdctl(_version),
                "--endpoints",
                endpoint,
                "--insecure-skip-tls-verify",
                "--insecure-transport=false",
                "--command-timeout=3s",
                "get",
                "",
                "--prefix",
                "--keys-only",
            ],
            cancellationToken
        );

    /// <summary>
    /// Files and objects in which a private key of the cluster can be read, beside its Secrets: logs, the recording, the status branch,
    /// Events.
    /// </summary>
    public async Task<IReadOnlyList<string>> WhereKeysStandAsync(CancellationToken cancellationToken)
    {
        var keys = (
            await KubectlAsync(["get", "secrets", "-o", "jsonpath={range .items[*]}{.data.tls\\.key}{\"\\n\"}{end}"], cancellationToken)
        )
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(key => Encoding.UTF8.GetString(Convert.FromBase64String(key)).Split('\n')[1])
            .ToArray();
        Assert.NotEmpty(keys);
        var places = new Dictionary<string, string>
        {
            ["events"] = await KubectlAsync(["get", "events", "-o", "yaml"], cancellationToken),
            ["objects"] = await KubectlAsync(["get", "statefulsets,pods,configmaps,etcdclusters", "-o", "yaml"], cancellationToken),
            ["status"] = await _clone.StatusAsync(StatusPath, cancellationToken) ?? "",
        };
        foreach (var file in (string[])["operator.log", "sandbox.log", "recording.jsonl"])
        {
            places[file] = await File.ReadAllTextAsync(Path.Combine(_folder, "environment", file), cancellationToken);
        }

        return [.. places.Where(place => keys.Any(key => place.Value.Contains(key, StringComparison.Ordinal))).Select(place => place.Key)];
    }

    /// <summary>Waits until a member has shown a certificate to the operator.</summary>
    public async Task UntilShownAsync(string serial, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Patience.Left);
        var file = SandboxEnvironment.RecordingIn(Path.Combine(_folder, "environment"));
        try
        {
            while (
                !(await File.ReadAllTextAsync(file, limit.Token)).Contains(
                    $"\"Certificate\":\"{serial}\"",
                    StringComparison.OrdinalIgnoreCase
                )
            )
            {
                await Task.Delay(500, limit.Token);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException($"No member has shown certificate {serial} in time.\n{Told()}");
        }
    }

    /// <summary>Keys of the authorities that each member trusts; one entry where all trust the same.</summary>
    public async Task<IReadOnlyList<string>> AuthoritiesAsync(CancellationToken cancellationToken) =>
        [
            .. (
                await KubectlAsync(
                    [
                        "get",
                        "pods",
                        "-l",
                        "gitops-operator.dev/cluster=orders",
                        "-o",
                        "jsonpath={range .items[*]}{.metadata.annotations.gitops-operator\\.dev/trusted-keys},{end}",
                    ],
                    cancellationToken
                )
            )
                .Split(',', StringSplitOptions.RemoveEmptyEntries)
                .Distinct(),
        ];

    /// <summary>Where members find each other, as etcd lists them.</summary>
    public async Task<IReadOnlyList<string>> AddressesAsync(CancellationToken cancellationToken) =>
        [
            .. (await EtcdctlAsync(["member", "list"], cancellationToken))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => line.Split(", ")[3]),
        ];

    private string[] Etcdctl(string endpoint, IReadOnlyList<string> arguments, string? certificates = null) =>
        [
            Binaries.Etcdctl(_version),
            "--endpoints",
            endpoint,
            .. (certificates ?? _environment.Certificates) is { } folder
                ? new[] { $"--cacert={folder}/ca.crt", $"--cert={folder}/tls.crt", $"--key={folder}/tls.key" }
                : [],
            .. arguments,
        ];

    private string UrlOf(string member) =>
        $"{(_environment.Certificates is null ? "http" : "https")}://{member}-0.orders-peers.default.svc:2379";

    private async Task UntilServedAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _environment.UntilServedAsync(cancellationToken);
        }
        catch (DemoFailedException e)
        {
            throw new TimeoutException($"{e.Message}\n{Told()}");
        }
    }

    public Task<HeldWrite> HoldAsync(HoldPoint point, string resource, CancellationToken cancellationToken)
    {
        RealApiServer.SkipHeldWrites(_environment);
        return _environment.HoldAsync(point, resource, cancellationToken);
    }

    public Task<BoundaryWalk> WalkAsync(CancellationToken cancellationToken) => BoundaryWalk.BeginAsync(_environment, cancellationToken);

    public Task<string> LogAsync(string member, CancellationToken cancellationToken) =>
        _environment.LogAsync($"{member}-0", "etcd", cancellationToken);

    /// <summary>The members as etcd lists them.</summary>
    public async Task<IReadOnlyList<ListedMember>> MembersAsync(CancellationToken cancellationToken) =>
        [
            .. (await EtcdctlAsync(["member", "list"], cancellationToken))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => line.Split(", "))
                .Select(fields => new ListedMember(fields[0], fields[2], Started: fields[1] == "started", IsLearner: fields[5] == "true")),
        ];

    /// <summary>Waits until a member has applied what was committed when this was called.</summary>
    public async Task UntilCaughtUpAsync(string member, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Patience.Left);
        var committed = await AppliedAsync("orders-0", limit.Token);
        while (await AppliedAsync(member, limit.Token) is not { } applied || applied < committed)
        {
            await Task.Delay(100, limit.Token);
        }
    }

    /// <summary>What each of the members says at /metrics; one that does not answer within a second is left out.</summary>
    public async Task<IReadOnlyDictionary<string, string>> MetricsAsync(IEnumerable<string> members, CancellationToken cancellationToken)
    {
        const string Ask =
            """exec 3<>"/dev/tcp/$1-0.orders-peers.default.svc/2381" && printf 'GET /metrics HTTP/1.0\r\n\r\n' >&3 && cat <&3""";
        var answers = await Task.WhenAll(
            members.Select(async member =>
            {
                try
                {
                    return (
                        Member: member,
                        Text: (string?)
                            await _environment.ExecuteAsync(["timeout", "1", "bash", "-c", Ask, "ask", member], cancellationToken)
                    );
                }
                catch (DemoFailedException)
                {
                    return (Member: member, Text: null);
                }
            })
        );
        return answers.Where(answer => answer.Text is not null).ToDictionary(answer => answer.Member, answer => answer.Text!);
    }

    /// <summary>Has etcd say that a member is corrupt: its own tool only takes alarms back.</summary>
    /// <param name="through">The member that is asked to.</param>
    public Task RaiseAlarmAsync(string through, ulong memberId, CancellationToken cancellationToken)
    {
        const string Post = """
            exec 3<>"/dev/tcp/$1-0.orders-peers.default.svc/2379"
            printf 'POST /v3/maintenance/alarm HTTP/1.0\r\nContent-Length: %s\r\n\r\n%s' "${#2}" "$2" >&3 && cat <&3
            """;
        Disturb();
        var body = string.Create(CultureInfo.InvariantCulture, $$"""{"action":"ACTIVATE","memberID":"{{memberId}}","alarm":"CORRUPT"}""");
        return _environment.ExecuteAsync(["timeout", "5", "bash", "-c", Post, "post", through, body], cancellationToken);
    }

    /// <summary>Changes a value in the file that a running member stores its data in, so that it differs from that of the others.</summary>
    /// <param name="value">Not short, since everything that looks like it is changed.</param>
    public async Task CorruptAsync(string member, string value, CancellationToken cancellationToken)
    {
        const string Change = """
            file=$(find "$1" -path "*/data-$2-0_*/member/snap/db")
            places=$(grep --only-matching --byte-offset --text "$3" "$file" | cut -d: -f1)
            [ -n "$places" ] || { echo "no $3 in $file" >&2; exit 1; }
            for place in $places; do printf '#' | dd of="$file" bs=1 seek="$place" conv=notrunc status=none; done
            """;
        Disturb();
        await _environment.ExecuteAsync(
            ["bash", "-c", Change, "change", Path.Combine(_folder, "environment"), member, value],
            cancellationToken
        );
    }

    /// <summary>Writes a megabyte at a time, each under a key of its own, until etcd takes no more.</summary>
    public async Task FillQuotaAsync(CancellationToken cancellationToken)
    {
        const string Write = """
            for i in $(seq 100); do
              head -c 1000000 /dev/zero | tr '\0' x | "$1" --endpoints "$2" put "large-$3-$i" 2>&1 \
                | grep -q 'database space exceeded' && exit 0
            done
            exit 1
            """;
        await UntilServedAsync(cancellationToken);
        await _environment.ExecuteAsync(
            ["bash", "-c", Write, "fill", Binaries.Etcdctl(_version), _environment.ClientService, Guid.NewGuid().ToString("N")[..8]],
            cancellationToken
        );
    }

    /// <summary>The versions that members answer with, each asked by itself.</summary>
    public async Task<IReadOnlyList<string>> VersionsAsync(IEnumerable<string> members, CancellationToken cancellationToken) =>
        await Task.WhenAll(
            members.Select(async member =>
                (await _environment.ExecuteAsync(Etcdctl(UrlOf(member), ["endpoint", "status"]), cancellationToken)).Split(", ")[2]
            )
        );

    /// <summary>Has the member with the highest index lead, by etcd's own tool; where there is one member, it does already.</summary>
    public async Task MoveLeaderToLastAsync(CancellationToken cancellationToken)
    {
        var status = await UntilAsync("a leader", status => status.Members.Any(member => member.Role == "leader"), cancellationToken);
        var leader = status.Members.Single(member => member.Role == "leader").Name;
        var last = status.Members.Select(member => member.Name).Max(StringComparer.Ordinal)!;
        if (leader == last)
        {
            return;
        }

        var list = await EtcdctlAsync(["member", "list"], cancellationToken);
        var id = list.Split('\n').Single(line => line.Contains($", {last},", StringComparison.Ordinal)).Split(',')[0];
        await _environment.ExecuteAsync(Etcdctl(UrlOf(leader), ["move-leader", id]), cancellationToken);
    }

    /// <summary>
    /// Has the member with the highest index lead, which is the first that a smaller size removes, and waits until the operator has moved
    /// leadership from it and removed it. Done again where the members have elected another leader by themselves before that.
    /// </summary>
    public async Task<StatusFile> ShrinkAwayFromLeaderAsync(int from, int to, CancellationToken cancellationToken)
    {
        var moves = TimesOf("move leadership").Count;
        while (true)
        {
            await MoveLeaderToLastAsync(cancellationToken);
            var status = await ResizeAsync(to, cancellationToken);
            if (TimesOf("move leadership").Count > moves)
            {
                return status;
            }

            await ResizeAsync(from, cancellationToken);
        }
    }

    /// <summary>As <see cref="KubectlAsync"/>, whatever comes of it.</summary>
    public Task<ProgramRun.Result> TryKubectlAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        ProgramRun.RunAsync(Kubectl(arguments), null, cancellationToken);

    public Task<string> KubectlAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        ProgramRun.OutputAsync(Kubectl(arguments), null, cancellationToken);

    /// <summary>Types what docs/operations.md says, and gives what was printed.</summary>
    /// <param name="step">As <see cref="Runbook.Commands"/>.</param>
    /// <param name="variables">Of the shell, as <c>NAME=value</c>.</param>
    public Task<string> FollowAsync(string step, CancellationToken cancellationToken, params string[] variables)
    {
        RealApiServer.SkipKubeletCalls(_environment, Runbook.Commands(step).Split(' '));
        Disturb();
        return ProgramRun.OutputAsync(
            [
                "env",
                $"KUBECONFIG={_environment.Kubeconfig}",
                $"PATH={Path.GetDirectoryName(Binaries.Kubectl)}:{Environment.GetEnvironmentVariable("PATH")}",
                .. variables,
                "bash",
                "-euo",
                "pipefail",
                "-c",
                Runbook.Commands(step),
            ],
            null,
            cancellationToken
        );
    }

    private string[] Kubectl(IReadOnlyList<string> arguments)
    {
        RealApiServer.SkipKubeletCalls(_environment, arguments);
        if (arguments[0] is "delete" or "patch" or "scale" or "label" or "drain" or "uncordon")
        {
            Disturb();
        }

        return [Binaries.Kubectl, "--kubeconfig", _environment.Kubeconfig, .. arguments];
    }

    /// <summary>Waits until Kubernetes says that a member's container has been started again.</summary>
    public async Task UntilRestartedAsync(string member, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Patience.Left);
        while (
            await KubectlAsync(["get", "pod", $"{member}-0", "-o", "jsonpath={.status.containerStatuses[0].restartCount}"], limit.Token)
            == "0"
        )
        {
            await Task.Delay(200, limit.Token);
        }
    }

    /// <summary>Waits until so many writes were acknowledged, so that there is something to judge, however busy the machine is.</summary>
    public Task WritesAsync(int count, CancellationToken cancellationToken) =>
        Eventually.AnswersAsync(
            () => PutHistory.ReadAsync(_environment.HistoryPath, cancellationToken),
            history => history.Acknowledged >= count,
            history => $"only {history.Acknowledged} writes were acknowledged\n{Told()}",
            cancellationToken
        );

    /// <summary>Ends the writer and judges what it and the clients beside it were told, by what etcdctl reads.</summary>
    public async Task<Account> AccountAsync(CancellationToken cancellationToken)
    {
        await _environment.StopWriterAsync(cancellationToken);
        var told = await ClientHistories.ReadAsync(_environment.HistoryPath, cancellationToken);
        var verdict = told.Verify(_versions);
        await KeptItsPlansAsync(cancellationToken);
        await AgreesWithTheModelAsync(cancellationToken);
        var lines = string.Join('\n', verdict.Lines);
        Assert.True(verdict.Holds, lines);
        Assert.True(verdict.Registers.Answered > 0, "no shared key was read or written");
        TestContext.Current.TestOutputHelper?.WriteLine(lines);
        return new(told.Puts, await StoredAsync(cancellationToken));
    }

    private void Disturb() => _disturbed ??= TimeProvider.System.GetUtcNow();

    /// <summary>
    /// Holds what the operator did against the plans that people were shown. <see cref="AccountAsync"/> does it as well.
    /// </summary>
    public async Task KeptItsPlansAsync(CancellationToken cancellationToken)
    {
        if (await RecordedAsync(cancellationToken) is not { } recorded)
        {
            return;
        }

        var plans = recorded.Plans(_disturbed);
        TestContext.Current.TestOutputHelper?.WriteLine($"plans that were carried out as they were shown: {plans.Kept}");
        Assert.True(plans.Broken.Count == 0, string.Join('\n', plans.Broken));
    }

    /// <summary>Holds what the operator saw and decided against the planner and the model.</summary>
    private async Task AgreesWithTheModelAsync(CancellationToken cancellationToken)
    {
        if (await RecordedAsync(cancellationToken) is not { } recorded)
        {
            return;
        }

        var disagreements = recorded.Disagreements().ToList();
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"replayed in the model: {recorded.Transitions} transitions{(_disturbed is null ? "" : ", disturbed")}"
        );
        Assert.True(disagreements.Count == 0, string.Join('\n', disagreements.Take(20)));
    }

    /// <summary>Null where the operator is in a pod, which keeps no recording.</summary>
    private async Task<RecordedRun?> RecordedAsync(CancellationToken cancellationToken)
    {
        var file = SandboxEnvironment.RecordingIn(Path.Combine(_folder, "environment"));
        return File.Exists(file) ? await RecordedRun.ReadAsync(file, _disturbed is not null, cancellationToken) : null;
    }

    public async Task<IReadOnlyDictionary<string, string>> StoredAsync(CancellationToken cancellationToken)
    {
        var json = await EtcdctlAsync(
            ["get", PutHistory.KeyPrefix, "--prefix", "-w", "json", "--command-timeout", "20s"],
            cancellationToken
        );
        using var answer = JsonDocument.Parse(json);
        return answer.RootElement.TryGetProperty("kvs", out var entries)
            ? entries.EnumerateArray().ToDictionary(entry => Text(entry, "key"), entry => Text(entry, "value"))
            : new Dictionary<string, string>();

        static string Text(JsonElement entry, string name) => Encoding.UTF8.GetString(entry.GetProperty(name).GetBytesFromBase64());
    }

    private string[] OperatorCommand(IReadOnlyList<string> arguments) =>
        [
            Path.Combine(AppContext.BaseDirectory, "gitops-operator"),
            .. arguments,
            "--config",
            Path.Combine(_folder, "environment", "operator.yaml"),
        ];

    public async ValueTask DisposeAsync()
    {
        await OperatorRights.NoteAsync(_environment);
        await _environment.DisposeAsync();
        if (TestContext.Current.TestState?.Result == TestResult.Failed)
        {
            TestContext.Current.SendDiagnosticMessage($"The logs are in {_folder}");
            return;
        }

        Directory.Delete(_folder, recursive: true);
    }

    /// <summary>Index that a member has applied; null while it does not answer.</summary>
    private async Task<long?> AppliedAsync(string member, CancellationToken cancellationToken)
    {
        try
        {
            var line = await _environment.ExecuteAsync(Etcdctl(UrlOf(member), ["endpoint", "status"]), cancellationToken);
            return long.Parse(line.Split(", ")[8], CultureInfo.InvariantCulture);
        }
        catch (DemoFailedException)
        {
            return null;
        }
    }

    private string Told() =>
        string.Join('\n', _heard.TakeLast(40).Select(entry => string.Create(CultureInfo.InvariantCulture, $"{entry.At} {entry.Line}")));

    internal sealed record ListedMember(string Id, string Name, bool Started, bool IsLearner);

    /// <param name="Stored">What etcdctl read after the end.</param>
    internal sealed record Account(PutHistory History, IReadOnlyDictionary<string, string> Stored);
}
