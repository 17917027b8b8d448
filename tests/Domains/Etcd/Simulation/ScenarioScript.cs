using System.Globalization;
using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// A scripted scenario for one cluster, with one command on each line. After the last command, the cluster must converge to the last valid
/// manifest, and the operator's report must be accurate.
/// </summary>
/// <remarks>
/// <para>
/// <c>commit {size: 3}</c> commits a one-member manifest with these fields overridden. <c>document {…}</c> commits a complete manifest.
/// </para>
/// <para><c>slip</c> makes the manifest in Git invalid, and <c>mend</c> repairs it. <c>revert</c> restores the previous manifest.</para>
/// <para><c>follow</c> applies the first fix that the operator's remediation suggests.</para>
/// <para>
/// <c>edit statefulset orders-0 {…}</c> changes an object manually. <c>see</c> has the same arguments and asserts that the object has these
/// fields. <c>missing service orders-client</c> asserts that an object does not exist.
/// </para>
/// <para>
/// <c>voters 3 3.5.33</c> asserts the number of voters and their version. <c>members 0 2 3</c> asserts which members are running.
/// </para>
/// <para><c>window closed</c> closes the maintenance window. After <c>nodes slow</c>, no container starts until <c>nodes ready</c>.</para>
/// <para><c>fill 300</c> stores 300 MiB of keys. <c>writable</c> asserts that etcd has no alarm.</para>
/// <para>After <c>loading 90</c>, each starting member is unresponsive for 90 rounds.</para>
/// <para><c>quota 512</c> asserts each pod's quota in MiB. <c>halfway</c> waits until a rollout is between two restarts.</para>
/// <para>After <c>crashes 25</c>, the operator crashes at every write and restarts 25 seconds later.</para>
/// <para><c>import-source 3.5.33</c> starts the <see cref="ImportSource"/> with that version.</para>
/// <para><see cref="ScenarioStorageCommands"/> has the commands for volumes and conditions.</para>
/// </remarks>
internal sealed record ScenarioScript(IReadOnlyList<string> Lines)
{
    /// <summary>The number of simulated seconds to wait for convergence. This limit exceeds the duration of the slowest change.</summary>
    private const int Settling = 900;

    private const string Usual = """
        apiVersion: gitops-operator.dev/v1alpha1
        kind: EtcdCluster
        metadata: {name: orders}
        spec: {size: 1, version: 3.5.33, storage: {size: 1Gi}}
        """;

    /// <summary>Typical editing mistakes that make a manifest invalid.</summary>
    private static readonly Func<string, string>[] Slips =
    [
        text => text.Replace("spec:", "spec:\n  sise: 5", StringComparison.Ordinal),
        text => text[..(text.IndexOf("spec:", StringComparison.Ordinal) + 3)],
        text => $"<<<<<<< HEAD\n{text}=======\n>>>>>>> main\n",
        text => text.Replace("EtcdCluster", "EtcdClutser", StringComparison.Ordinal),
        text => $"{text}\tsize: 3\n",
    ];

    public static ScenarioScript Parse(string text) =>
        new([.. text.Split('\n').Select(line => line.Trim()).Where(line => line.Length > 0 && !line.StartsWith('#'))]);

    public override string ToString() => string.Join('\n', Lines);

    /// <returns>A description of the first property violation, or null if no property was violated.</returns>
    public string? Live(int seed = 1)
    {
        var image = Lines.Contains("operator with image") ? "registry.example/gitops-operator:1" : null;
        using var day = new SimulatedScenario(seed, secrets: !Lines.Contains("operator without secrets"), image);
        return Live(day);
    }

    /// <inheritdoc cref="Live(int)"/>
    public string? Live(SimulatedScenario day)
    {
        var texts = new Stack<string>();
        string? expected = null;
        foreach (var line in Lines)
        {
            if (day.Broken is not null)
            {
                return day.Broken;
            }

            day.Tell($"> {line}");
            var words = line.Split(' ', 2);
            var rest = words.Length > 1 ? words[1] : "";
            if (words[0] == "expect")
            {
                expected = rest;
            }
            else
            {
                Do(day, words[0], rest, texts);
            }
        }

        day.Rest(Settling);
        day.Tell("> all has happened");
        if (day.Broken is null && FinalStateChecker.Find(day, expected) is { } untrue)
        {
            day.Break("what-is-said-is-true", untrue);
        }

        return day.Broken;
    }

    private static void Do(SimulatedScenario day, string verb, string rest, Stack<string> texts)
    {
        string[] words = rest.Split(' ');
        switch (verb)
        {
            case "commit":
                Commit(Document(rest));
                break;
            case "document":
                Commit(ManifestText.Parse(rest).AsObject().ToYaml());
                break;
            case "revert":
                texts.Pop();
                day.Commit(texts.Peek());
                break;
            case "mend":
                day.Commit(texts.Peek());
                break;
            case "slip":
                day.Commit(Slips[rest.Length == 0 ? 0 : Number(rest)](texts.Peek()));
                Assert.NotNull(day.ValidationError);
                break;
            case "tombstone":
                Commit(Annotated(texts.Peek(), ClusterManifest.TombstoneAnnotation, day.Report!.Uid!));
                break;
            case "follow":
                Follow(day.Report?.Blocker?.Fixes.FirstOrDefault());
                break;
            case "restart":
                day.Restart();
                break;
            case "crashes":
                day.CrashDowntime = TimeSpan.FromSeconds(Number(rest));
                break;
            case "import-source":
                ImportSource.Start(day.Etcd, rest);
                break;
            case "rest":
                day.Rest(Settling);
                break;
            case "pass":
                for (var round = 0; round < Number(rest) && day.Broken is null; round++)
                {
                    day.Advance();
                }

                break;
            case "halfway":
                for (var round = 0; day.Kubernetes.Record is not { HasStarted: true, Intent: null } && day.Broken is null; round++)
                {
                    Assert.True(round < Settling, day.Transcript);
                    day.Advance();
                }

                break;
            case "label":
                var (key, value) = words[1].Split('=') is [var name, var specified] ? (name, specified) : (words[1].TrimEnd('-'), null);
                day.Happen($"{words[0]} has another label", () => day.Kubernetes.Label(words[0], key, value));
                break;
            case "lose":
                var node = day.Kubernetes.FindVolume(Number(rest))!.Node;
                day.Happen($"{node} is gone", () => day.Kubernetes.NodeDown(node));
                break;
            case "node":
                day.Happen($"node {rest}", () =>
                {
                    if (words[1] == "down")
                    {
                        day.Kubernetes.NodeDown(words[0]);
                    }
                    else
                    {
                        day.Kubernetes.NodeUp(words[0]);
                    }
                });
                break;
            case "delete":
                day.Happen($"somebody deletes {rest}", () => day.Kubernetes.Delete(ParseKind(words[0]), words[1]));
                break;
            case "window":
                day.Happen($"the maintenance window is {rest}", () => day.Window.Set(isOpen: rest == "open"));
                break;
            case "nodes":
                day.Happen($"the nodes are {rest}", day.Kubernetes.Slow.Clear);
                day.Kubernetes.Slow.UnionWith(rest == "slow" ? SimulatedKubernetes.NodeNames : []);
                break;
            case "fill":
                day.Happen($"clients have stored {rest} MiB", () => day.Etcd.DataBytes = (long)Number(rest) << 20);
                break;
            case "loading":
                day.Happen($"members need {rest} rounds to start", () => day.Etcd.LoadingRounds = Number(rest));
                break;
            case "writable" when day.Etcd.RefusesWrites:
                day.Break("clients-can-write", $"{day.Report?.Activity}");
                break;
            case "writable":
                break;
            case "quota":
                var quotas = day.Kubernetes.Behind(day.Names.ClientService).Select(pod => WindowInvariant.GetQuota(pod) >> 20);
                Assert.Equal(rest, string.Join(' ', quotas.Distinct()));
                break;
            case "voters":
                var running = day.Etcd.Members.Where(member => !member.IsLearner).ToList();
                var versions = day.Etcd.Running.Select(member => $"{member.Version}").Distinct();
                if ($"{running.Count} {string.Join(' ', versions)}" is var voters && voters != rest)
                {
                    day.Break("voters", $"expected {rest}, but found {voters}");
                }

                break;
            case "members":
                if (string.Join(' ', day.Etcd.Running.Select(member => member.Index).Order()) is var members && members != rest)
                {
                    day.Break("members", $"expected {rest}, but found {members}");
                }

                break;
            case "edit":
                day.Happen($"somebody edits {words[0]} {words[1]}", () => day.Edit(ParseKind(words[0]), words[1], Fields(rest)));
                break;
            case "see":
                var existing = day.Kubernetes.Store.Get(ParseKind(words[0]), SimulatedKubernetes.Namespace, words[1])!.ToNode();
                Assert.Empty(ObjectComparison.Compare(Fields(rest), existing));
                break;
            case "missing":
                Assert.Null(day.Kubernetes.Store.Get(ParseKind(words[0]), SimulatedKubernetes.Namespace, words[1]));
                break;
            case "issuer":
                day.Happen($"an authority is in Secret {rest}", () => day.Kubernetes.MakeIssuer(rest));
                break;
            case "wipe":
                day.Happen($"{rest} loses its data", () => day.Kubernetes.Wipe(Number(rest)));
                break;
            case "refuse":
                day.Happen($"admission refuses {rest}", () => day.Refused = rest == "nothing" ? null : rest);
                break;
            case "operator":
                break;
            default:
                ScenarioStorageCommands.Run(day, verb, words);
                break;
        }

        void Follow(BlockerFix? repair)
        {
            switch (repair)
            {
                case BlockerFix.Approve approve:
                    Commit(Annotated(texts.Peek(), ClusterManifest.ApprovalAnnotation, approve.Digest));
                    break;
                case BlockerFix.DeleteCluster deletion:
                    Commit(Annotated(texts.Peek(), ClusterManifest.TombstoneAnnotation, deletion.Uid));
                    break;
                case BlockerFix.DeletePod pod:
                    day.Happen(pod.Text, () => day.Kubernetes.Delete(Kinds.Pod, pod.Name, isForced: pod.IsForced));
                    break;
                default:
                    day.Break("a-remediation-can-be-followed", $"{day.Report?.Activity}. {day.Report?.Remedy}");
                    break;
            }
        }

        void Commit(string text)
        {
            texts.Push(text);
            day.Commit(text);
            Assert.Null(day.ValidationError);
        }
    }

    private static ResourceKind ParseKind(string text) =>
        Kinds.BuiltIn.Single(kind => kind.Kind.Equals(text, StringComparison.OrdinalIgnoreCase));

    /// <summary>Parses the mapping at the end of a script line.</summary>
    private static JsonObject Fields(string line) => ParseFields(line[line.IndexOf('{', StringComparison.Ordinal)..]);

    private static int Number(string text) => int.Parse(text, NumberStyles.None, CultureInfo.InvariantCulture);

    /// <summary>
    /// Parses fields as YAML or JSON. Generated manifests use JSON, because they can contain characters that require JSON escapes.
    /// </summary>
    public static JsonObject ParseFields(string text) =>
        (text.StartsWith("{\"", StringComparison.Ordinal) ? JsonNode.Parse(text)! : ManifestText.Parse(text)).AsObject();

    private static string Document(string fields)
    {
        var root = ManifestText.Parse(Usual).AsObject();
        foreach (var (name, value) in ParseFields(fields))
        {
            root["spec"]![name] = value?.DeepClone();
        }

        if (root["spec"]!["clientService"] is not { } service || (string?)service["type"] is not { } type)
        {
            return root.ToYaml();
        }

        var (annotations, clients) = (service["annotations"]?.ToJsonString(), root["spec"]!["networkPolicy"]?["clients"]?.ToJsonString());
        var approval = PublicationApproval.Compute(new("etcd", "default", "orders"), type, annotations ?? "{}", clients);
        return Annotated(root.ToYaml(), ClusterManifest.ApprovalAnnotation, approval);
    }

    private static string Annotated(string text, string annotation, string value)
    {
        var root = ManifestText.Parse(text).AsObject();
        var annotations = root["metadata"]!["annotations"] as JsonObject ?? [];
        annotations[annotation] = value;
        root["metadata"]!["annotations"] = annotations.DeepClone();
        return root.ToYaml();
    }
}
