using System.Collections.Immutable;
using System.Globalization;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Operator.Tests.Rollouts.ModelChecks;

/// <summary>The true state of one cluster. The model maintains this state itself and never derives it from the rollout record.</summary>
internal sealed record ModelCluster
{
    /// <summary>The spec that the cluster runs.</summary>
    public int Spec { get; init; }

    /// <summary>The outcome that the cluster's report shows.</summary>
    public ClusterOutcome Outcome { get; init; } = ClusterOutcome.Healthy;

    /// <summary>The tick at which the cluster reached its outcome.</summary>
    public int Since { get; init; }

    /// <summary>True if the cluster cannot converge until it recovers or receives another spec.</summary>
    public bool IsBroken { get; init; }

    /// <summary>True if the operator does not reconcile the cluster, because it is suspended or its manifest was deleted.</summary>
    public bool IsPaused { get; init; }

    public Blocker? Held { get; init; }

    /// <summary>The specs that the cluster has run through its soak time and has not rolled back, oldest first.</summary>
    public ImmutableArray<int> Good { get; init; } = [0];

    /// <summary>One <see cref="Bit"/> for each field and each earlier wave that has yet to run the field's value in Git.</summary>
    public int Owed { get; init; }

    /// <summary>One bit for each field whose value in Git the cluster has not yet run through its soak time.</summary>
    public int Unproven { get; init; }

    public static int Bit(int field, int wave) => 1 << ((2 * field) + wave);

    public static int Bits(int field) => Bit(field, 0) | Bit(field, 1);
}

/// <summary>One state of the model: Git, the clusters, the clock and the operator's stored record.</summary>
internal sealed record ModelWorld(ImmutableArray<ModelCluster> Clusters)
{
    /// <summary>The length of one tick, which is also the soak time of the first two waves.</summary>
    public static readonly TimeSpan Soak = TimeSpan.FromHours(1);

    private const long Epoch = 1_800_000_000;

    public ImmutableList<ModelTree> History { get; init; } = [default];

    /// <summary>The value of the approval annotation.</summary>
    public string Approvals { get; init; } = "";

    /// <summary>The serialized rollout record. The operator keeps nothing else between two passes.</summary>
    public string Record { get; init; } = "";

    /// <summary>True if the operator's policy has changed, so that the manifests of all revisions are valid.</summary>
    public bool IsLenient { get; init; }

    public int Tick { get; init; } = 1;

    /// <summary>True if the operator reports a rollout. Otherwise, only a commit or a restart causes another pass.</summary>
    public bool IsRollingOut { get; init; }

    /// <summary>True if the operator has scheduled a pass for the end of a soak time.</summary>
    public bool HasTimer { get; init; }

    /// <summary>The events that led to this state, newest first.</summary>
    public ImmutableStack<string> Trace { get; init; } = [];

    public ModelTree Tree => History[^1];

    public string Revision => Tree.Name(History.Count - 1);

    public static DateTimeOffset GetTime(int tick) => DateTimeOffset.FromUnixTimeSeconds(Epoch) + (Soak * tick);

    public ModelWorld With(int cluster, ModelCluster state) => this with { Clusters = Clusters.SetItem(cluster, state) };

    public ModelWorld Note(string description) => this with { Trace = Trace.Push(description) };

    /// <summary>Returns a text that is equal for states that behave alike. All times before the current tick are equivalent.</summary>
    public string Identify()
    {
        // No cluster of the model skips a resource, so an empty list and an unknown list are equivalent.
        var record = Record.Replace(" skipped=", "", StringComparison.Ordinal);
        for (var tick = 0; tick <= Tick; tick++)
        {
            var seconds = GetTime(tick).ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
            record = record.Replace(seconds, tick == Tick ? "now" : "past", StringComparison.Ordinal);
        }

        var text = new StringBuilder(record).Append(Revision).Append(Approvals).Append(IsRollingOut).Append(IsLenient);
        foreach (var cluster in Clusters)
        {
            text.Append('|').Append((char)cluster.Spec).Append((char)cluster.Outcome).Append((char)cluster.Owed);
            text.Append((char)cluster.Unproven).Append(cluster.Since == Tick ? 'n' : 'p');
            text.Append(cluster.IsBroken ? 'b' : '-').Append(cluster.IsPaused ? 'p' : '-').AppendJoin(',', cluster.Good);
        }

        return text.ToString();
    }
}
