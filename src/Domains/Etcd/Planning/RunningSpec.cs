using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Finds out what a cluster runs, from its members and what git says, where no record says it.</summary>
internal static class RunningSpec
{
    /// <summary>
    /// What git says and live is not is then a change like any other, with all that is asked before one: what was refused stays so.
    /// </summary>
    public static EtcdSpec Read(EtcdPlanningContext context, MemberLive[] left) =>
        WithReleaseOf(left, context.Desired.Spec) with
        {
            Size = Math.Clamp(left.Count(m => m.Entry is { IsLearner: false }), 1, 7),
            Storage = StorageOf(left, context.Desired.Spec.Storage),
            Tls = TlsOf(left, context.Desired.Spec.Tls),
            Auth = context.Live.Auth is { IsOn: true } ? context.Desired.Spec.Auth : null,
        };

    /// <summary>
    /// A document with the oldest release that a member runs, where that is not its own. The image belongs to it, and flags that it does
    /// not take would keep a member from starting.
    /// </summary>
    private static EtcdSpec WithReleaseOf(MemberLive[] left, EtcdSpec asked)
    {
        var oldest = left.Where(m => MemberHealth.VersionOf(m) is not null).MinBy(MemberHealth.VersionOf);
        if (oldest is null || MemberHealth.VersionOf(oldest) is not { } version || version == asked.Version)
        {
            return asked;
        }

        var former = asked with
        {
            Version = version,
            Options = asked.Options with { ExtraFlags = EtcdFlags.TakenBy(version, asked.Options.ExtraFlags) },
        };
        if ((oldest.Pod?.Image ?? oldest.StatefulSet?.Image) is not { } image)
        {
            return former;
        }

        var (repository, tag, digest) = EtcdImage.Parse(image);
        var details = new EtcdImage(tag == $"v{version}" ? null : tag, digest, asked.ImageDetails?.Path);
        return former with { ImageRepository = repository, ImageDetails = details == EtcdImage.Own ? null : details };
    }

    /// <summary>Volumes before none, and those that git asks for before others: members may have been on their way to them.</summary>
    private static EtcdStorage StorageOf(MemberLive[] left, EtcdStorage asked) =>
        left.Select(m => m.StatefulSet?.Storage)
            .OfType<EtcdStorage>()
            .OrderByDescending(storage => storage is EtcdStorage.Persistent)
            .ThenByDescending(storage => storage == asked)
            .FirstOrDefault(asked);

    /// <summary>Clients that connect in plain text are given time to change that, as at any other time.</summary>
    private static EtcdTls? TlsOf(MemberLive[] left, EtcdTls? asked)
    {
        if (asked is not { Clients: TlsMode.Required } || ClientsOf(left) != TlsMode.Disabled)
        {
            return asked;
        }

        return left.Any(m => m.StatefulSet is { HasPeerCertificates: true }) ? asked with { Clients = TlsMode.Disabled } : null;
    }

    /// <summary>How clients connect to the members; the furthest way that one of them is on.</summary>
    public static TlsMode ClientsOf(MemberLive[] left) => left.Max(m => m.StatefulSet?.Clients ?? TlsMode.Disabled);
}
