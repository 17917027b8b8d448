using k8s;

namespace GitOpsOperator.Sandbox.Storm;

/// <summary>The fields of the cluster's file on the status branch that the simulated administrator reads.</summary>
internal sealed class StormStatus
{
    public const string WindowRule = "maintenance-window";
    public const string WaveRule = "wave-not-begun";

    public string Phase { get; set; } = "";

    public string Summary { get; set; } = "";

    public string Revision { get; set; } = "";

    public string? CurrentStep { get; set; }

    public Blocker? Blocked { get; set; }

    public IList<Member> Members { get; set; } = [];

    public static StormStatus Parse(string yaml) => KubernetesYaml.Deserialize<StormStatus>(yaml);

    /// <summary>Returns a one-line summary.</summary>
    public override string ToString() =>
        Blocked is { } blocked
            ? $"{Phase}, {blocked.Rule}: {blocked.Reason}"
            : $"{Phase}: {Summary}{(CurrentStep is null ? "" : $" ({CurrentStep})")}";

    internal sealed class Blocker
    {
        public string Rule { get; set; } = "";

        public string Reason { get; set; } = "";

        public string Remediation { get; set; } = "";
    }

    internal sealed class Member
    {
        public string Name { get; set; } = "";

        public string Role { get; set; } = "";

        public bool Healthy { get; set; }
    }
}
