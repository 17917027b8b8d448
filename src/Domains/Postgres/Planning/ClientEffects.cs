using GitOpsOperator.Reconcile.Backups.Catalog;
using GitOpsOperator.Reconcile.Backups.Settings;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Postgres.Planning;

/// <summary>Lists what a change means for clients, beyond the effects of its steps. The previous spec is null for a new cluster.</summary>
internal static class ClientEffects
{
    public static IEnumerable<PlanEffect> List(PostgresLive live, PostgresSpec? before, PostgresSpec after)
    {
        var protections = live.GetProtections(after);
        var previous = before is null ? null : live.GetProtections(before);
        string?[] outages =
        [
            .. previous is null
                ? []
                : AllowedClients
                    .ListRefusedClients(previous.Clients, protections.Clients)
                    .Select(clients => $"the NetworkPolicy refuses {clients}"),
            previous is null ? null : protections.Service.DescribeLostAccess(previous.Service),
            before is { TlsMode: TlsMode.Allowed } && after.TlsMode == TlsMode.Required
                ? "clients without TLS can no longer connect"
                : null,
            before is { TlsMode: TlsMode.Allowed } && after.Tls is null ? "clients that require TLS can no longer connect" : null,
            before?.Tls is { } oldTls ? after.Tls?.DescribeFailedVerification(oldTls, live.Names) : null,
            .. before is null ? [] : after.Roles.SelectMany(role => ListLostAccess(live, before, after, role)),
            .. from database in after.Databases
            let owner = live.Catalog?.FindDatabase(database.Name)?.Owner
            where owner is not (null or "postgres") && owner != database.Owner
            select $"role {owner} no longer owns database {database.Name}, so it cannot create tables in the schema public",
        ];
        string?[] risks =
        [
            .. protections.ListExposures(previous),
            after.Restore is { From: { } source, Time: null } && live.RestoreSource?.Record?.Window?.Until is { } end
                ? $"the restore lacks the transactions of {source} after {RecoveryWindow.FormatTime(end)}, where its archive ends"
                : null,
            .. after.ListCapacityRisks().Except(before?.ListCapacityRisks() ?? []),
            .. ListSuperusers(after)
                .Except(before is null ? [] : ListSuperusers(before))
                .Select(role => $"role {role} can act as a superuser, which can read every database and run programs in the pods"),
            after.Repository == OfficialImage.Repository && ListUnverifiedExtensions(live, before, after) is [_, ..] missing
                ? $"the official image lacks the extensions {string.Join(", ", missing)}. Correct their names, or set spec.image"
                : null,
        ];
        return [.. outages.OfType<string>().Select(PlanEffect.Outage), .. risks.OfType<string>().Select(PlanEffect.AtRisk)];
    }

    /// <summary>Plans start no pod, so only the trial after the merge knows the content of another image.</summary>
    public static IEnumerable<string> ListSkippedChecks(PostgresLive live, PostgresSpec? before, PostgresSpec after)
    {
        var databases = live.Catalog?.Databases ?? [];
        if (before is not null && DescribeSkippedTrial(live, after) is { } trial)
        {
            yield return trial;
        }

        // A time before the continuous archive can be in a gap, or in the archive of replaced data.
        var isInWindow = live.RestoreSource?.Record?.Window is { } window && !(after.Restore?.Time < window.From);
        if (after.Restore is { } restore && restore.Identity != before?.Restore?.Identity && !isInWindow)
        {
            yield return $"whether {restore.Identity} can be restored: plans read no bucket or volume";
        }

        if (after.Import is { } import && import.Identity != before?.Import?.Identity)
        {
            yield return $"whether {import.Identity} can be imported: plans start no pod";
        }

        if (BackupSettings.ListSkippedChecks(before?.Backup, after.Backup) is [var bucket])
        {
            yield return bucket;
        }

        if (after.Repository != OfficialImage.Repository && ListUnverifiedExtensions(live, before, after) is [_, ..] extensions)
        {
            yield return $"whether {after.Image} has the extensions {string.Join(", ", extensions)}: plans start no pod";
        }

        if (before?.Image != after.Image && databases.Any(database => database.Collations.Count > 0))
        {
            yield return $"whether {after.Image} has the collation versions in use: plans start no pod";
        }

        foreach (
            var database in after.Databases.Where(database =>
                database.Locale is { Provider: "libc" } && live.Catalog?.FindDatabase(database.Name) is null
            )
        )
        {
            yield return $"whether {after.Image} has the locale {database.Locale!.Name}: plans start no pod";
        }

        var testedParameters = (live.Catalog?.TestedParameters ?? []).Select(test => test.Parameter);
        foreach (var (name, _) in ParameterEffects.ListUnvalidated(before, after).Except(testedParameters))
        {
            yield return $"whether the server accepts the value of {name}: plans start no pod";
        }

        if (before is null || before with { Hibernate = after.Hibernate } == after)
        {
            yield break;
        }

        if (live.Catalog is null)
        {
            yield return $"the databases of {live.Cluster}: {(live.HasPrimary ? live.Primary!.Error : "it has no primary")}";
        }

        foreach (var database in databases.Where(database => database.Error is not null))
        {
            yield return $"database {database.Name} of {live.Cluster}: {database.Error}";
        }
    }

    public static string? DescribeSkippedTrial(PostgresLive live, PostgresSpec after) =>
        live.Record is { } record
        && Replacement.FindKind(record, after) == ReplacementKind.Upgrade
        && live.Trial is not { SkipReason: null }
            ? $"whether the upgrade to {after.Version.Major} succeeds: {live.Trial?.SkipReason ?? "only a pull request gets a trial"}"
            : null;

    public static IEnumerable<string> ListKeptObjects(PostgresSpec before, PostgresSpec after)
    {
        static IEnumerable<string> List(PostgresSpec spec) =>
            [
                .. spec.Roles.Select(role => $"role {role.Name}"),
                .. spec.Databases.Select(database => $"database {database.Name}"),
                .. spec.Databases.SelectMany(database => database.Extensions, (database, name) => $"extension {name} in {database.Name}"),
            ];

        return List(before).Except(List(after)).Select(name => $"{name} stays as it is, and is no longer managed. To remove it, use DROP");
    }

    /// <summary>Lists the needed extensions that the official image lacks, unless the running image can be checked for them.</summary>
    private static List<string> ListUnverifiedExtensions(PostgresLive live, PostgresSpec? before, PostgresSpec after)
    {
        var declared = after.Databases.SelectMany(database => database.Extensions);
        var installed = (live.Catalog?.Databases ?? []).SelectMany(database => database.Extensions);
        var isRunning = before?.Image == after.Image && live.Catalog is not null;
        var unverified =
            before?.Image == after.Image
                ? declared.Except(before.Databases.SelectMany(database => database.Extensions))
                : declared.Union(installed);
        return isRunning ? [] : [.. unverified.Except(OfficialImage.ListExtensions(after.Version.Major))];
    }

    /// <summary>A member can assume its group with SET ROLE. Access to the server's files or programs leads to the same power.</summary>
    private static IEnumerable<string> ListSuperusers(PostgresSpec spec)
    {
        bool IsSuperuser(string name) =>
            spec.Roles.FirstOrDefault(role => role.Name == name) is { } role
                ? role.IsSuperuser || role.MemberOf.Any(IsSuperuser)
                : name is "pg_execute_server_program" or "pg_read_server_files" or "pg_write_server_files";

        return spec.Roles.Select(role => role.Name).Where(IsSuperuser);
    }

    private static IEnumerable<string> ListLostAccess(PostgresLive live, PostgresSpec before, PostgresSpec after, PostgresRole role)
    {
        var declared = before.Roles.FirstOrDefault(old => old.Name == role.Name);
        if ((declared ?? live.Catalog?.FindRole(role.Name)) is not { } old)
        {
            return [];
        }

        // A role that a user has created has no connection Secret, whereas one that returns to the manifest still has its password.
        var changesPassword = declared is null
            ? role.Password is null && !live.Objects.ContainsKey(ObjectId.ForRole(role))
            : (old.Password, old.Rotate) != (role.Password, role.Rotate);
        var oldDatabase = ConnectionDetails.ChooseDatabase(before, old, live.Catalog);
        var newDatabase = ConnectionDetails.ChooseDatabase(after, role, live.Catalog);
        (bool Applies, string Text)[] losses =
        [
            (old.CanLogIn && !role.CanLogIn, "can no longer log in"),
            (
                old.CanLogIn && role.CanLogIn && changesPassword,
                "gets another password, so its applications cannot reconnect until they reload their Secret"
            ),
            (
                declared is { CanLogIn: true } && oldDatabase != newDatabase && oldDatabase != "postgres",
                $"gets a Secret that leads to database {newDatabase} instead of {oldDatabase}"
            ),
            (old.IsSuperuser && !role.IsSuperuser, "is no longer a superuser"),
            (old.CanCreateDatabases && !role.CanCreateDatabases, "can no longer create databases"),
            (old.CanCreateRoles && !role.CanCreateRoles, "can no longer create roles"),
            ((uint)role.ConnectionLimit < (uint)old.ConnectionLimit, $"is limited to {role.ConnectionLimit} connections"),
            .. (declared?.MemberOf ?? []).Except(role.MemberOf).Select(group => (true, $"loses the permissions of {group}")),
        ];
        return losses.Where(loss => loss.Applies).Select(loss => $"role {role.Name} {loss.Text}");
    }
}
