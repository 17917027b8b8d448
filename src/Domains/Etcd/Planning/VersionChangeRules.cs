using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>What of a commit is not done, by a rule, and whether enough is known to judge it.</summary>
internal static class VersionChangeRules
{
    /// <summary>What git asks for and is not done, by a rule. Nothing of such a document is applied.</summary>
    public static Refused? ChangeRefused(EtcdPlanningContext context)
    {
        var was = context.Accepted.Spec;
        var desired = context.Desired.Spec;
        return RestoreRequest.RestoreRefused(context)
            ?? ImportRules.IntoExisting(context)
            ?? VolumeRules.Refusal(context, was.Storage, desired.Storage)
            ?? VersionRefused(context, was.Version, desired.Version)
            ?? AlarmRules.QuotaRefused(context)
            ?? CutOff(context, ClientsOf(was), ClientsOf(desired))
            ?? AuthenticationRules.CutOff(context, was, desired)
            ?? NotManaged(context, was, desired);
    }

    private static Refused? VersionRefused(EtcdPlanningContext context, EtcdVersion was, EtcdVersion desired) =>
        was != desired && VersionRefusal(context, desired) is { } refusal
            ? new(refusal with { Reason = $"{refusal.Reason}; nothing of this commit is applied" })
            : null;

    /// <summary>
    /// Returns what this operator cannot carry out, as it is configured. A cluster that runs stays as it is, and is repaired as ever.
    /// </summary>
    private static Refused? NotManaged(EtcdPlanningContext context, EtcdSpec was, EtcdSpec desired)
    {
        var blocker = FindUnmanagedAddition(context, was, desired);
        return blocker is null ? null : new(blocker with { Reason = $"{blocker.Reason}; nothing of this commit is applied" });
    }

    private static Blocker? FindUnmanagedAddition(EtcdPlanningContext context, EtcdSpec was, EtcdSpec desired)
    {
        var addsTls = was.Tls is null && desired.Tls is not null;
        if (addsTls && context.Live.Certificates is null)
        {
            return CertificateRules.NotManaged();
        }

        var addsClients = was.Clients is null && desired.Clients is not null;
        return addsClients && context.Live.NetworkPolicy is null ? ObjectRules.PoliciesNotManaged() : null;
    }

    /// <summary>
    /// Who connects in one way only has to be given time to change it. Members move to the other way without a pause, one by one, but
    /// clients are other people's.
    /// </summary>
    private static Refused? CutOff(EtcdPlanningContext context, TlsMode accepted, TlsMode desired)
    {
        if (desired == accepted || desired == TlsMode.Allowed)
        {
            return null;
        }

        // What is accepted may wait for its restarts for days, so the members are judged by what they run.
        var opposite = desired == TlsMode.Required ? TlsMode.Disabled : TlsMode.Required;
        if (!Listed(context).Select(member => ClientsOf(context, member)).DefaultIfEmpty(accepted).Contains(opposite))
        {
            return null;
        }

        return new(
            EtcdBlockers.ClientsCutOff,
            $"spec.tls.client {opposite} -> {desired} in one step would cut off every client that connects as it does now; nothing of "
                + "this commit is applied",
            "Give tls: {client: {mode: Allowed}} first, which takes connections of both kinds; once all members run with it and the "
                + $"clients have changed over, give {(desired == TlsMode.Required ? "Required" : "Disabled, or remove tls")}"
        );
    }

    /// <summary>Returns how clients connect to a member, or did before it was stopped.</summary>
    private static TlsMode ClientsOf(EtcdPlanningContext context, MemberLive member)
    {
        if (member.StatefulSet is { } set)
        {
            return set.Clients;
        }

        return ClientsOf(
            context.Record.Waiting is { } waiting && waiting.Indexes.Contains(member.Index)
                ? context.Desired.Ran(waiting)
                : context.Accepted.Spec
        );
    }

    private static TlsMode ClientsOf(EtcdSpec spec) => spec.Tls?.Clients ?? TlsMode.Disabled;

    /// <summary>
    /// Judged again before every restart: a member that was half way when git changed its mind may have come back with what nobody
    /// reckoned with any more.
    /// </summary>
    public static Blocked? VersionOutOfReach(EtcdPlanningContext context) =>
        context.Voters.Any(context.IsOutdated) && VersionRefusal(context, context.Accepted.Spec.Version) is { } refusal
            ? new(refusal)
            : null;

    /// <summary>All members answer, so waiting would not help: one runs what is no release.</summary>
    public static Blocked? VersionUnsaid(EtcdPlanningContext context)
    {
        if (WithoutVersion(context) is not { Length: > 0 } silent)
        {
            return null;
        }

        return new(
            EtcdBlockers.VersionUnsaid,
            $"spec.version {context.Accepted.Spec.Version} -> {context.Desired.Spec.Version} is checked against what every member runs, "
                + $"and {context.NamesOf(silent)} does not say a release of etcd",
            "Have those members run a release of etcd, or put spec.version back"
        );
    }

    private static MemberLive[] WithoutVersion(EtcdPlanningContext context) =>
        context.Accepted.Spec.Version == context.Desired.Spec.Version
            ? []
            : [.. Listed(context).Where(m => VersionOfData(context, m) is null)];

    /// <summary>The voters; where the list cannot be read, every member that has objects.</summary>
    public static ImmutableArray<MemberLive> Listed(EtcdPlanningContext context) =>
        context.Live.Membership is null ? context.Live.Members : context.Voters;

    public static Blocker? VersionRefusal(EtcdPlanningContext context, EtcdVersion desired) =>
        Versions(context) is { Length: > 0 } known
            ? EtcdVersionRules.Check(known, desired) ?? DowngradeRules.NoWay(context, known, desired)
            : null;

    /// <summary>What the members run, as far as it is known; before the first of a new life has started, what its data is of.</summary>
    public static EtcdVersion[] Versions(EtcdPlanningContext context) =>
        context.Intent is EtcdIntent.Bootstrap { IsSuccessor: true, From: { } from }
            ?
            [
                .. (context.Record.Earlier?.Files ?? [])
                    .Append(context.Record.Snapshot)
                    .OfType<KeptSnapshot>()
                    .Where(kept => from.Store is not null ? kept.Object == from.File : from.Claim is null && kept.File == from.File)
                    .Select(kept => kept.Of),
            ]
            : [.. Listed(context).Select(m => VersionOfData(context, m)).OfType<EtcdVersion>()];

    /// <summary>
    /// What the member runs; for one that we have restarted and that has not come back, what it ran before. Where the data of another is of
    /// a newer minor it has been back: until then the cluster's version does not rise.
    /// </summary>
    public static EtcdVersion? VersionOfData(EtcdPlanningContext context, MemberLive member)
    {
        if (MemberHealth.VersionOf(member) is { } running)
        {
            return running;
        }

        if (context.Intent is not EtcdIntent.Update { Index: var index, From: { } from } || index != member.Index)
        {
            return null;
        }

        var hasBeenBack = context.Live.Members.Any(m => MemberHealth.Status(m)?.StorageVersion?.IsOfNewerMinorThan(from) == true);
        return hasBeenBack ? context.Accepted.Spec.Version : from;
    }

    /// <summary>What the member ran last, by its own word or by the image that it is made from; null where neither says.</summary>
    public static EtcdVersion? LastVersionOf(EtcdPlanningContext context, MemberLive member) =>
        MemberHealth.VersionOf(member)
        ?? (member.StatefulSet?.Image is { } image ? EtcdImage.VersionOf(image) ?? VersionByDocument(context, member, image) : null);

    /// <summary>Returns the version that a document gives for an image whose tag names none. Null if no known document has it.</summary>
    private static EtcdVersion? VersionByDocument(EtcdPlanningContext context, MemberLive member, string image)
    {
        var accepted = context.Accepted.Spec;
        if (context.Record.Waiting is not { } waiting)
        {
            return accepted.Image == image ? accepted.Version : null;
        }

        // A tag may have been given to another version since, so the document that the member runs comes first.
        var ran = context.Desired.Ran(waiting);
        EtcdSpec[] documents = waiting.Indexes.Contains(member.Index) ? [ran, accepted] : [accepted, ran];
        return documents.FirstOrDefault(document => document.Image == image)?.Version;
    }
}
