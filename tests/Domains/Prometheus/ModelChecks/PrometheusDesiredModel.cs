using GitOpsOperator.Monitoring.Rendering;
using GitOpsOperator.TestKit.Servers.ModelChecks;

namespace GitOpsOperator.Domains.Prometheus.Tests.ModelChecks;

/// <summary>
/// A desired state of a Prometheus for the model check. The model has two targets. With two shards, each shard scrapes one target.
/// </summary>
internal sealed class PrometheusDesiredModel : ServerDesiredModel
{
    public const int EvenTarget = 1;
    public const int OddTarget = 2;
    public const int BothTargets = EvenTarget | OddTarget;

    private readonly PrometheusDesired _desired;

    private readonly PrometheusHashes _hashes;

    /// <summary>
    /// The rendered files, keyed by the number of shards and by the previous number of scraping shards. The previous number is 0 if it is
    /// unknown.
    /// </summary>
    private readonly Dictionary<(int Shards, int Before), RenderedFiles> _rendered;

    /// <summary>The number of shards among which each configuration divides the targets.</summary>
    private readonly Dictionary<(int Shard, string Digest), int> _divisions;

    private PrometheusDesiredModel(char name, PrometheusDesired desired, Dictionary<(int, int), RenderedFiles> rendered, bool isRefused)
        : base(name, isRefused)
    {
        (_desired, _rendered, _hashes) = (desired, rendered, ComputeHashes(desired));
        _divisions = rendered
            .Values.SelectMany(files => new[] { files.Files, files.ForRunningPods })
            .OfType<PrometheusFiles>()
            .SelectMany(files => files.Shards.Select((text, shard) => (Shard: shard, Text: text)))
            .DistinctBy(entry => (entry.Shard, entry.Text.Digest))
            .ToDictionary(entry => (entry.Shard, entry.Text.Digest), entry => entry.Text.ScrapingShards);
        Model = new PrometheusModel(desired, _hashes);
    }

    public override PrometheusDesired Desired => _desired;

    public override ServerModel Model { get; }

    public override ServersLive Nothing => PrometheusTestStates.Nothing(_desired);

    /// <param name="name">The name of the desired state. An uppercase letter creates a PrometheusAgent.</param>
    public static async Task<PrometheusDesiredModel> OfAsync(char name, string spec, bool isRefused = false)
    {
        var desired = Make(name, spec);
        var rendered = new Dictionary<(int, int), RenderedFiles>();
        var alone = PrometheusTestStates.Nothing(desired);
        foreach (var (shards, live) in new[] { (1, alone), (2, alone with { Shards = [new(1)] }) })
        {
            rendered[(shards, 0)] = (await live.SeenByAsync(desired)).Rendered;
            if (desired.Shards > 1)
            {
                const int before = 1;
                var divided = Make(name, $"{WithoutShards(spec)}\nshards: {before}");
                var confirmed = live with
                {
                    Confirmed = (await live.SeenByAsync(divided)).Rendered.Files,
                    KeptHistory = new(PrometheusRendering.GetVersion(desired), desired.Retention),
                };
                rendered[(shards, before)] = (await confirmed.SeenByAsync(desired)).Rendered;
            }
        }

        return new(name, desired, rendered, isRefused);
    }

    public override ServersLive SeenIn(ServersLive live)
    {
        var seen = (PrometheusLive)live;
        var before = seen.HasNewShardWithoutTargets(_desired.Shards) ? seen.Confirmed!.Shards[0].ScrapingShards : 0;
        return seen with { Rendered = _rendered[(_desired.Shards > 1 || live.FindShard(1) is null ? 1 : 2, before)] };
    }

    public override Decision<ServerStep> Decide(ServersLive live) =>
        PrometheusPlanner.Decide(_desired, (PrometheusLive)live, _hashes).Decision;

    public override Decision<ServerStep> Decide(ServersLive live, ServerRefusal refusal) =>
        refusal.Decide(PrometheusPlanner.Create(_desired, _hashes), (PrometheusLive)live);

    public override bool HasWritten(ShardLive shard) =>
        (CountTargets(0, shard.ConfigurationDigest!) ?? CountTargets(1, shard.ConfigurationDigest!)) is > 0;

    /// <summary>Adds the retention flag, because the command-line flags determine how long a process keeps data.</summary>
    public override ShardSetLive Started(ShardSetLive set) =>
        _desired.Retention.TimeText is { } time ? set with { Arguments = [$"--storage.tsdb.retention.time={time}"] } : set;

    public override string GetKey(ServersLive live) =>
        $"{((PrometheusLive)live).KeptHistory?.FormatAnnotation()}{((PrometheusLive)live).RuleDigests.Count(digest => digest is not null)}";

    public override string GetKey(ServerLive server) =>
        ServerWorld.Short(((PrometheusProcess)server).ConfigurationDigest)
        + ServerWorld.Short(((PrometheusProcess)server).ConfigurationGeneration);

    /// <summary>
    /// Returns the targets that a shard scrapes with the given configuration, or null if the configuration belongs to another desired
    /// state.
    /// </summary>
    public int? CountTargets(int shard, string digest) =>
        FindShardCount(shard, digest) switch
        {
            null => null,
            0 => 0,
            1 => BothTargets,
            _ => shard == 0 ? EvenTarget : OddTarget,
        };

    /// <summary>
    /// Returns the number of shards among which the configuration divides the targets, or null if the configuration belongs to another
    /// desired state.
    /// </summary>
    public int? FindShardCount(int shard, string digest) => _divisions.TryGetValue((shard, digest), out var count) ? count : null;

    private static PrometheusHashes ComputeHashes(PrometheusDesired desired)
    {
        var hashes = Enumerable
            .Range(0, 2)
            .Select(shard =>
                (Set: PrometheusHashes.Rendered.StatefulSet(desired, shard), Template: PrometheusHashes.Rendered.Template(desired, shard))
            )
            .ToArray();
        var service = PrometheusHashes.Rendered.Service(desired, null);
        var reached = ServerObjects.ComputeDesiredHash(desired);
        return new()
        {
            Service = (_, _) => service,
            StatefulSet = (_, shard) => hashes[shard].Set,
            Template = (_, shard) => hashes[shard].Template,
            DisruptionBudget = (_, shard) => $"budget {shard}",
            Desired = _ => reached,
        };
    }

    private static PrometheusDesired Make(char name, string spec) =>
        char.IsUpper(name) ? PrometheusTestStates.Agents(spec) : PrometheusTestStates.Desired($"serviceMonitorSelector: {{}}\n{spec}");

    private static string WithoutShards(string spec) =>
        string.Join('\n', spec.Split('\n').Where(line => !line.StartsWith("shards:", StringComparison.Ordinal)));
}
