using System.Globalization;
using System.Runtime.CompilerServices;
using GitOpsOperator.Drift.Owners;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// Checks the promise of maintenance windows against the true pods. While the window is closed, no member gets a version or setting that
/// was not in use before, unless the change began inside the window or may cure a current outage.
/// </summary>
internal sealed class WindowInvariant(SimulatedWorld world)
{
    private const string Version = "version";
    private const string Quota = "--quota-backend-bytes";

    /// <summary>The settings that can prevent Kubernetes from running a pod, and can therefore cure a member that stays down.</summary>
    private static readonly string[] PodSettings = ["image", "resources", "nodeSelector", "team"];

    private static readonly string[] Flags = [Quota, "--heartbeat-interval"];

    private readonly HashSet<(string Setting, string Value)> _inUse = [];
    private readonly Dictionary<int, int> _secondsDown = [];
    private readonly ConditionalWeakTable<V1Pod, (string Setting, string Value)[]> _settings = [];

    /// <summary>The settings that each member may change while the window is closed.</summary>
    private readonly HashSet<(int Member, string Setting)> _excused = [];

    private bool _isChangeInProgress;
    private bool _hadNoSpace;

    /// <summary>Notes a new commit. A change that has begun does not extend to the settings of a later commit.</summary>
    public void NoteCommit()
    {
        if (_isChangeInProgress)
        {
            _inUse.UnionWith(Members().SelectMany(member => ListSettings(member.Pod)));
        }

        // The commit may be the fix for a member that is restarting or joining, so that member starts with the new settings.
        if (world.Kubernetes.Record?.Intent is EtcdIntent.Update or EtcdIntent.Add)
        {
            Excuse(world.Kubernetes.Record.Intent.Index, [.. PodSettings, .. Flags, "clients"]);
        }

        _isChangeInProgress = false;
    }

    /// <summary>Checks the pods once per simulated second.</summary>
    public void Check(bool isOpen)
    {
        var record = world.Kubernetes.Record;
        if (isOpen)
        {
            _inUse.Clear();
            _excused.Clear();
            _hadNoSpace = false;
            _isChangeInProgress = record is { HasStarted: true } or { Intent: not null } or { ClusterId: null };
        }

        // A scale-up does not wait for the window, and its members start with the new settings. A member can finish joining within the
        // second in which its pod appears.
        if (
            record is { Intent: EtcdIntent.Add joining }
            && record.Voters < record.Accepted!.Spec.Size
            && world.Etcd.Members.Count(member => !member.IsLearner) >= record.Voters
        )
        {
            Excuse(joining.Index, [.. PodSettings, .. Flags, "clients"]);
        }

        _hadNoSpace |= world.Etcd.RefusesWrites;
        foreach (var (index, pod) in Members())
        {
            NoteExcuses(index, record);
            foreach (var (setting, value) in _settings.GetValue(pod, ListSettings))
            {
                if (isOpen || _isChangeInProgress)
                {
                    _inUse.Add((setting, value));
                }
                else if (!_inUse.Contains((setting, value)) && !_excused.Contains((index, setting)) && !(setting == Quota && _hadNoSpace))
                {
                    world.Break("closed-window-changes-no-member", $"{setting}: {pod.Name()} has the new value '{value}'");
                }
            }
        }
    }

    /// <summary>Returns the database quota in bytes with which a member's pod was created.</summary>
    public static long GetQuota(V1Pod? pod) =>
        pod is not null && Flag(pod, Quota) is { Length: > 0 } quota ? long.Parse(quota, CultureInfo.InvariantCulture) : long.MaxValue;

    private void NoteExcuses(int index, EtcdRecord? record)
    {
        _secondsDown[index] = world.Etcd.At(index) is null ? _secondsDown.GetValueOrDefault(index) + 1 : 0;
        var isJoining = record?.Intent is EtcdIntent.Add { Index: var joining } && joining == index;

        // The operator counts the time in which a pod terminates as part of the outage, so allow a margin.
        if (_secondsDown[index] >= SimulatedOperator.Grace.TotalSeconds / 2)
        {
            Excuse(index, PodSettings);
        }

        // After a failed join, the next member also gets the pending storage, from which the default quota is derived.
        if (isJoining && record!.FailedJoins > 0)
        {
            Excuse(index, [.. PodSettings, Quota]);
        }
    }

    private void Excuse(int index, string[] settings) => _excused.UnionWith(settings.Select(setting => (index, setting)));

    private IEnumerable<(int Index, V1Pod Pod)> Members() =>
        from pod in world.Kubernetes.Pods
        let index = pod.GetLabel(ObjectLabels.Member) is { } member ? world.Names.ParseMemberIndex(member) : null
        where index is not null
        select (index.Value, pod);

    private static (string Setting, string Value)[] ListSettings(V1Pod pod)
    {
        var etcd = pod.Spec.Containers[0];
        var tag = etcd.Image.LastIndexOf(':');
        return
        [
            (Version, etcd.Image[tag..]),
            ("image", etcd.Image[..tag]),
            ("resources", string.Join(',', etcd.Resources?.Requests?.Select(entry => $"{entry.Key}={entry.Value}") ?? [])),
            ("nodeSelector", string.Join(',', pod.Spec.NodeSelector?.Select(entry => $"{entry.Key}={entry.Value}") ?? [])),
            ("team", pod.GetLabel("team") ?? ""),
            ("clients", Flag(pod, "--listen-client-urls")),
            .. Flags.Select(flag => (flag, Flag(pod, flag))),
        ];
    }

    private static string Flag(V1Pod pod, string flag) =>
        pod.Spec.Containers[0].Args?.LastOrDefault(arg => arg.StartsWith($"{flag}=", StringComparison.Ordinal))?[(flag.Length + 1)..] ?? "";
}
