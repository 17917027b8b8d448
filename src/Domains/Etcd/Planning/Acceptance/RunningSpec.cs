using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Reconstructs the spec of a running cluster whose record ConfigMap is missing. The spec is inferred from the live members and the
/// manifest.
/// </summary>
internal static class RunningSpec
{
    /// <summary>
    /// Returns the manifest's spec, adjusted to match the live members. The operator later validates any difference between the result and
    /// the manifest as a normal change. Losing the cluster record therefore cannot bypass validation.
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
    /// Returns a copy of the given spec that uses the lowest etcd version among the members, and the image of the member that runs that
    /// version. Flags that this version does not support are dropped, because they would prevent a member from starting. If the given spec
    /// already has this version, it is returned unchanged.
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

    /// <summary>
    /// Returns the storage settings that the members use. Members can have different settings during a storage migration. In that case,
    /// persistent storage is preferred first, and the storage that the manifest requests is preferred second.
    /// </summary>
    private static EtcdStorage StorageOf(MemberLive[] left, EtcdStorage asked) =>
        left.Select(m => m.StatefulSet?.Storage)
            .OfType<EtcdStorage>()
            .OrderByDescending(storage => storage is EtcdStorage.Persistent)
            .ThenByDescending(storage => storage == asked)
            .FirstOrDefault(asked);

    /// <summary>
    /// Returns the TLS settings for the rebuilt cluster record. If clients still connect in plain text, the result does not require TLS, so
    /// that the clients have time to migrate.
    /// </summary>
    private static EtcdTls? TlsOf(MemberLive[] left, EtcdTls? asked)
    {
        if (asked is not { Clients: TlsMode.Required } || ClientsOf(left) != TlsMode.Disabled)
        {
            return asked;
        }

        return left.Any(m => m.StatefulSet is { HasPeerCertificates: true }) ? asked with { Clients = TlsMode.Disabled } : null;
    }

    /// <summary>Returns the strictest client TLS mode of any member.</summary>
    public static TlsMode ClientsOf(MemberLive[] left) => left.Max(m => m.StatefulSet?.Clients ?? TlsMode.Disabled);
}
