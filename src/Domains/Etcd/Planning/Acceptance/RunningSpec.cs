using GitOpsOperator.Domains.Etcd.Spec.Options;
using GitOpsOperator.Domains.Etcd.Spec.Pods;

namespace GitOpsOperator.Domains.Etcd.Planning.Acceptance;

/// <summary>
/// Reconstructs the spec of a running cluster whose record ConfigMap is missing. The spec is inferred from the live members and the
/// manifest.
/// </summary>
internal static class RunningSpec
{
    private const int MaxSize = 7;

    /// <summary>
    /// Returns the manifest's spec, adjusted to match the live members. The operator later validates any difference between the result and
    /// the manifest as a normal change. Losing the cluster record therefore cannot bypass validation.
    /// </summary>
    public static EtcdSpec InferFromMembers(EtcdPlanningContext context, MemberLive[] members) =>
        WithOldestVersion(members, context.Desired.Spec) with
        {
            Size = Math.Clamp(members.Count(member => member.Entry is { IsLearner: false }), 1, MaxSize),
            Storage = InferStorage(members, context.Desired.Spec.Storage),
            Tls = InferTls(members, context.Desired.Spec.Tls),
            Auth = context.Live.Auth is { IsEnabled: true } ? context.Desired.Spec.Auth : null,
        };

    /// <summary>
    /// Returns a copy of the given spec that uses the lowest etcd version among the members, and the image of the member that runs that
    /// version. Flags that this version does not support are dropped, because they would prevent a member from starting. If the given spec
    /// already has this version, it is returned unchanged.
    /// </summary>
    private static EtcdSpec WithOldestVersion(MemberLive[] members, EtcdSpec requestedSpec)
    {
        var oldestMember = members.Where(member => MemberHealth.GetVersion(member) is not null).MinBy(MemberHealth.GetVersion);
        if (oldestMember is null)
        {
            return requestedSpec;
        }

        var version = MemberHealth.GetVersion(oldestMember)!.Value;
        if (version == requestedSpec.Version)
        {
            return requestedSpec;
        }

        var runningSpec = requestedSpec with
        {
            Version = version,
            Options = requestedSpec.Options with
            {
                ExtraFlags = EtcdFlags.RemoveInvalidAndConflictingFlags(version, requestedSpec.Options.ExtraFlags),
            },
        };
        var image = oldestMember.Pod?.Image ?? oldestMember.StatefulSet?.Image;
        if (image is null)
        {
            return runningSpec;
        }

        var (repository, tag, digest) = EtcdImage.Parse(image);
        var customTag = tag == $"v{version}" ? null : tag;
        var imageDetails = new EtcdImage(customTag, digest, requestedSpec.ImageDetails?.Path);
        return runningSpec with { ImageRepository = repository, ImageDetails = imageDetails == EtcdImage.Official ? null : imageDetails };
    }

    /// <summary>
    /// Returns the storage settings that the members use. Members can have different settings during a storage migration. In that case,
    /// persistent storage is preferred first, and the storage that the manifest requests is preferred second.
    /// </summary>
    private static MemberStorage InferStorage(MemberLive[] members, MemberStorage requestedStorage) =>
        members
            .Select(member => member.StatefulSet?.Storage)
            .OfType<MemberStorage>()
            .OrderByDescending(storage => storage is MemberStorage.Persistent)
            .ThenByDescending(storage => storage == requestedStorage)
            .FirstOrDefault(requestedStorage);

    /// <summary>
    /// Returns the TLS settings for the rebuilt cluster record. If clients still connect in plain text, the result does not require TLS, so
    /// that the clients have time to migrate.
    /// </summary>
    private static EtcdTls? InferTls(MemberLive[] members, EtcdTls? requestedTls)
    {
        if (requestedTls is not { Clients: TlsMode.Required })
        {
            return requestedTls;
        }

        var anyMemberServesTls = GetStrictestTlsMode(members) != TlsMode.Disabled;
        if (anyMemberServesTls)
        {
            return requestedTls;
        }

        var hasPeerCertificates = members.Any(member => member.StatefulSet is { HasPeerCertificates: true });
        return hasPeerCertificates ? requestedTls with { Clients = TlsMode.Disabled } : null;
    }

    public static TlsMode GetStrictestTlsMode(MemberLive[] members) =>
        members.Max(member => member.StatefulSet?.ClientTlsMode ?? TlsMode.Disabled);
}
