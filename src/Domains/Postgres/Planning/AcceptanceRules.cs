using GitOpsOperator.Reconcile.Decisions.Approvals;
using GitOpsOperator.Reconcile.Members.Acceptance;
using GitOpsOperator.Reconcile.Members.Volumes;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using static GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Domains.Postgres.Steps.PostgresStep>;

namespace GitOpsOperator.Domains.Postgres.Planning;

/// <summary>Decides whether the manifest in Git replaces the accepted spec.</summary>
internal sealed class AcceptanceRules(PlanningContext context)
    : AcceptancePlanner<PostgresLive, PostgresStep>(
        context.Live,
        context.IsForLoop ? context.Desired.ManifestRevision : null,
        context.Live.Record?.Held
    )
{
    protected override StorageChange Storage =>
        new(
            context.AcceptedSpec.Storage,
            context.Desired.Spec.Storage,
            context.Live.Members.Select(member => member.Claim),
            context.Live.DefaultStorageClass
        );

    protected override (TlsMode Desired, IEnumerable<TlsMode?> InUse) TlsModes =>
        (
            context.Desired.Spec.TlsMode,
            context.Record.HasServed ? [context.AcceptedSpec.TlsMode, .. context.Live.Members.Select(member => member.Pod?.Tls)] : []
        );

    protected override DataEffect? BackupLoss =>
        context.Record.BackupState.CompareRetention(context.Desired.Spec.Backup, context.Live.Backup).FindLoss();

    public static Decision<PostgresStep>? Decide(PlanningContext context)
    {
        var record = context.Record;
        if (record.Spec == context.Desired.Spec)
        {
            var path = ChoosePath(context);
            return record.Path == path ? null : new Act(new WriteRecord(record with { Path = path }, "the manifest has moved"));
        }

        if (Replacement.FindKind(record, context.Desired.Spec) is null)
        {
            return new AcceptanceRules(context).DecideObjection()
                ?? new Act(new WriteRecord(Accept(context, context.Desired.Spec), "the manifest is accepted"));
        }

        // A replacement accepts its manifest together with the data, but a full volume cannot wait for that.
        var expanded = record.Spec with { Storage = context.Desired.Spec.Storage };
        return expanded.MaxBytes > record.Spec.MaxBytes && new AcceptanceRules(context).DecideRefusal() is null
            ? new Act(new WriteRecord(record with { Spec = expanded, IsApplied = false }, "the larger volumes are accepted"))
            : null;
    }

    public static PostgresRecord Accept(PlanningContext context, PostgresSpec spec)
    {
        var (desired, record) = (context.Desired, context.Record);
        return record with
        {
            Spec = spec,
            Commit = desired.Commit,
            Path = ChoosePath(context),
            IsApplied = false,
            Held = null,
            Revoked = [.. record.Revoked.Union(Membership.List(record.Spec)).Except(Membership.List(spec))],
            Catalog = record.BackupState.CompareRetention(spec.Backup, live: null).MarkNewestBackup() ?? record.Catalog,
        };
    }

    protected override Refused? DecideOwnRefusal()
    {
        var (accepted, desired, live) = (context.AcceptedSpec, context.Desired.Spec, context.Live);
        if (
            context.Record.HasData
            && desired.Version.Major < accepted.Version.Major
            && Replacement.FindKind(context.Record, desired) is null
        )
        {
            return new(
                PostgresBlockers.Immutable,
                $"cannot lower the major version from {accepted.Version.Major} to {desired.Version.Major}",
                "Revert spec.version, or add spec.restore with a backup from before the upgrade"
            );
        }

        if (live.Trial?.Error is { } trialError)
        {
            return new(
                PostgresBlockers.UpgradeRejected,
                $"the upgrade to {desired.Version.Major} fails: {trialError}",
                "Change the schema, the image or the parameters. The operator repeats the trial within 10 minutes"
            );
        }

        var tests = live.Catalog?.TestedParameters ?? [];
        if (
            tests.FirstOrDefault(test => test.Error is not null && desired.Parameters.Contains(test.Parameter)) is
            ({ } parameter, var error)
        )
        {
            return new(
                PostgresBlockers.ParameterRejected,
                $"the primary rejects spec.parameters.{parameter.Name}: {error}",
                "Correct the value, or remove the parameter"
            );
        }

        return desired
            .Databases.Select(database => DecideDatabaseRefusal(context, database))
            .FirstOrDefault(refusal => refusal is not null);
    }

    /// <summary>A check of the accepted spec's pods must not keep out a repair, such as a larger volume.</summary>
    public static Decision<PostgresStep>? DecideCheckBlock(PlanningContext context) =>
        context.Live.PodCheck switch
        {
            { Rejection: { } rejection } => new Blocked(rejection),
            { Warning: { } reason } => new Progress(WaitKind.Check, $"a result, because {reason}"),
            _ => null,
        };

    private static string ChoosePath(PlanningContext context) =>
        context.Desired.ManifestRevision.IsDraft ? context.Record.Path : context.Desired.Manifest.Entry.Path;

    private static Refused? DecideDatabaseRefusal(PlanningContext context, PostgresDatabase database)
    {
        var catalog = context.Live.Catalog;
        var databases = catalog?.Databases.Select(existing => (existing.Name, existing.Locale))
            ?? (context.Record.AppliedSpec?.Databases ?? []).Select(applied => (applied.Name, applied.Locale));
        var requested = database.Locale ?? DatabaseLocale.Default;
        if (
            databases
                .Where(existing => existing.Name == database.Name)
                .Select(existing => existing.Locale ?? DatabaseLocale.Default)
                .ToList()
                is [var locale]
            && locale != requested
            && !KeepsLocale(context, database)
        )
        {
            return new(
                PostgresBlockers.Immutable,
                $"cannot change the locale of database {database.Name} from {locale} to {requested}",
                $"Set locale: {locale.Name} and localeProvider: {locale.Provider}. "
                    + "To change the sort order, declare another database, and copy the data with pg_dump"
            );
        }

        var runsImage =
            context.Desired.Spec.Image == context.Record.AppliedSpec?.Image && context.AcceptedSpec.Image == context.Desired.Spec.Image;
        return
            runsImage
            && catalog?.AvailableExtensions is { } available
            && database.Extensions.Except(available).FirstOrDefault() is { } missing
            ? new(
                PostgresBlockers.ExtensionMissing,
                $"the image {context.Desired.Spec.Image} lacks the extension {missing}, which database {database.Name} declares",
                "Correct the name, or set spec.image to an image with that extension"
            )
            : null;
    }

    /// <summary>
    /// PostgreSQL normalizes the name of an ICU locale, so the stored name can differ from the one that created it. An existing database
    /// can be declared without its locale.
    /// </summary>
    private static bool KeepsLocale(PlanningContext context, PostgresDatabase database) =>
        context.AcceptedSpec.Databases.FirstOrDefault(accepted => accepted.Name == database.Name)?.Locale == database.Locale;

    protected override Decision<PostgresStep>? DecideOwnBlock() => DecideCheckBlock(context);

    protected override Decision<PostgresStep>? DecideApprovalBlock(DataEffect effect) =>
        context.FindApprovalBlocker(effect, term: 0) is { } blocker ? new Blocked(blocker) : null;

    protected override PlanForecast ComputePlan(PostgresLive start) => PostgresForecast.ComputePlan(context.Desired, start);

    protected override PostgresStep RecordHold(HeldCommit hold, string reason) =>
        new WriteRecord(context.Record with { Held = hold }, reason);
}
