using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Status.History;

namespace GitOpsOperator.Operator.Outputs.Reports;

/// <summary>
/// The serialized form of a cluster report. It is written as YAML to the status branch and as JSON to API clients. CLI commands read this
/// format. The operator also reads it after a restart.
/// </summary>
internal sealed class ClusterReportDto
{
    private const int MaxRefusedResources = 100;

    public string? Cluster { get; set; }

    public string? Uid { get; set; }

    public string? NextMember { get; set; }

    public string? Phase { get; set; }

    public string? Since { get; set; }

    public string? Summary { get; set; }

    public string? Revision { get; set; }

    public string? Path { get; set; }

    public string? Desired { get; set; }

    public List<ConditionDto>? Conditions { get; set; }

    public List<MemberReportDto>? Members { get; set; }

    public List<CertificateReportDto>? Certificates { get; set; }

    public string? CurrentStep { get; set; }

    public string? CurrentStepSince { get; set; }

    public List<string>? Remaining { get; set; }

    public StepProgressDto? Progress { get; set; }

    public BlockerDto? Blocked { get; set; }

    public List<RefusedResourceDto>? RefusedResources { get; set; }

    public List<string>? Findings { get; set; }

    public IncidentDto? LastIncident { get; set; }

    public List<HistoryEntryDto>? History { get; set; }

    /// <summary>
    /// The name of the repository that defines the cluster. This property and the properties below it appear only in API responses, not on
    /// the status branch.
    /// </summary>
    public string? Repository { get; set; }

    public List<string>? LeftOut { get; set; }

    /// <summary>The fields of each entry in <see cref="Findings"/> that is not a note.</summary>
    public List<RepositoryFindingDto>? FindingDetails { get; set; }

    public BackupReportDto? Backup { get; set; }

    public List<DriftEntryDto>? Drifts { get; set; }

    /// <summary>
    /// True if this report is outdated. The operator has read a newer commit but has not reconciled the cluster against that commit yet.
    /// </summary>
    public bool? Pending { get; set; }

    public static ClusterReportDto FromReport(ClusterReport report) =>
        new()
        {
            Cluster = report.Cluster.ToString(),
            Uid = report.Uid,
            NextMember = report.NextMember,
            Phase = report.Phase.ToString(),
            Since = DriftTime.ToText(report.Since),
            Summary = report.Summary,
            Revision = report.Revision,
            Path = report.Path,
            Desired = report.Desired,
            Conditions = [.. report.Conditions.Select(ToConditionDto)],
            Members = [.. report.Members.Select(ToMemberDto)],
            Certificates = [.. report.Certificates.Select(ToCertificateDto)],
            CurrentStep = report.CurrentStep,
            CurrentStepSince = DriftTime.ToText(report.StepSince),
            Remaining = [.. report.Remaining],
            Progress = report.Progress is { } progress ? new() { Done = progress.Done, Total = progress.Total } : null,
            Blocked = report.Blocker is null ? null : ToBlockerDto(report.Blocker, report.BlockedSince),
            RefusedResources = ListRefusedResources(report) is [_, ..] resources ? resources : null,
            Findings = [.. report.Findings],
            LastIncident = report.LastIncident is null ? null : ToIncidentDto(report.LastIncident),
            History = [.. report.History.Select(ToHistoryEntryDto)],
        };

    /// <summary>
    /// Returns the full report for the API. Unlike the cluster's status file, the full report includes frequently changing values and the
    /// data that the status branch stores in separate files.
    /// </summary>
    public static ClusterReportDto FromFullReport(ClusterReport report)
    {
        var dto = FromReport(report);
        dto.FindingDetails = [.. report.FindingDetails.Select(RepositoryFindingDto.FromFinding)];
        dto.LeftOut = report.Skipped.IsEmpty ? null : [.. report.Skipped.Select(resource => resource.Message)];
        dto.Backup = report.Backup is { } backup
            ? new()
            {
                Kept = DriftTime.ToText(backup.LastBackupAt),
                Due = DriftTime.ToText(backup.NextBackupAt),
                KeysDropped = backup.HaveKeysDropped ? true : null,
            }
            : null;
        dto.Drifts = [.. report.Drifts.Select(ToDriftDto)];
        foreach (var (memberDto, memberReport) in dto.Members!.Zip(report.Members))
        {
            memberDto.Figures = [.. memberReport.Figures.Select(ToFigureDto)];
        }

        return dto;
    }

    /// <summary>Converts the serialized fields back to a report. Returns null if the cluster name or phase is missing or invalid.</summary>
    public ClusterReport? ToReport()
    {
        if (!ClusterKey.TryParse(Cluster, out var cluster) || !Enum.TryParse<ClusterPhase>(Phase, out var phase))
        {
            return null;
        }

        return new()
        {
            Cluster = cluster,
            Uid = Uid,
            NextMember = NextMember,
            Phase = phase,
            Since = DriftTime.Parse(Since),
            Summary = Summary ?? "",
            Revision = Revision,
            Path = Path,
            Desired = Desired ?? "",
            Conditions = [.. (Conditions ?? []).Select(ReadCondition)],
            Members = [.. (Members ?? []).Select(ReadMember)],
            Backup = Backup is { } backup
                ? new(DriftTime.Parse(backup.Kept), DriftTime.Parse(backup.Due)) { HaveKeysDropped = backup.KeysDropped == true }
                : null,
            Drifts = [.. (Drifts ?? []).Where(drift => drift.IsOpen || drift.IsNotChecked).Select(ReadDrift)],
            CurrentStep = CurrentStep,
            StepSince = DriftTime.Parse(CurrentStepSince),
            Remaining = [.. Remaining ?? []],
            Progress = Progress is { } progress ? new(progress.Done, progress.Total) : null,
            Blocker = Blocked is null ? null : ReadBlocker(Blocked),
            BlockedSince = DriftTime.Parse(Blocked?.Since),
            Findings = [.. Findings ?? []],
            SelectedResources = [.. (RefusedResources ?? []).Select(ReadRefusedResource)],
            Skipped = [.. (LeftOut ?? []).Select(message => new SkippedResource(message))],
            LastIncident = ReadIncident(LastIncident),
            History = [.. (History ?? []).Select(ReadHistoryEntry).OfType<HistoryEntry>()],
        };
    }

    /// <summary>Returns the severity of an entry in <see cref="Findings"/>, or null for a note.</summary>
    public FindingSeverity? FindSeverity(string finding) => FindingDetails?.Find(detail => detail.Text == finding)?.ToFinding().Severity;

    private static List<RefusedResourceDto> ListRefusedResources(ClusterReport report) =>
        [
            .. report
                .SelectedResources.Where(resource => resource.IsRefused && (resource.Commit ?? resource.RunningCommit) is not null)
                .Take(MaxRefusedResources)
                .Select(resource => new RefusedResourceDto
                {
                    Name = resource.Name,
                    Running = resource.RunningCommit,
                    Refused = resource.RefusedCommit,
                }),
        ];

    private static SelectedResourceReport ReadRefusedResource(RefusedResourceDto resource) =>
        new(resource.Name ?? "", Location: "", IsActive: false, State: "")
        {
            IsRefused = true,
            Commit = resource.Refused,
            RunningCommit = resource.Running,
        };

    private static ConditionDto ToConditionDto(Condition condition) =>
        new()
        {
            Type = condition.Type,
            Status = condition.StatusText,
            Reason = condition.Reason,
            Message = condition.Message,
            Since = DriftTime.ToText(condition.Since),
            FailedItems = condition.FailedItems,
        };

    private static MemberReportDto ToMemberDto(MemberReport member) =>
        new()
        {
            Name = member.Name,
            Role = member.Role,
            Version = member.Version,
            Healthy = member.Healthy,
            Detail = member.Detail,
            Since = DriftTime.ToText(member.Since),
            FirstSeen = DriftTime.ToText(member.FirstSeen),
        };

    private static CertificateReportDto ToCertificateDto(CertificateReport certificate) =>
        new() { Name = certificate.Name, Expires = DriftTime.ToText(certificate.Expires) };

    private static BlockerDto ToBlockerDto(Blocker blocker, DateTimeOffset? blockedSince) =>
        new()
        {
            Rule = blocker.Rule,
            Reason = blocker.Reason,
            Remediation = blocker.Remediation,
            Approval = blocker.Approval,
            Since = DriftTime.ToText(blockedSince),
        };

    private static IncidentDto ToIncidentDto(Incident incident) =>
        new()
        {
            Member = incident.Member,
            Lost = DriftTime.ToText(incident.Lost),
            Because = incident.Because,
            Ended = DriftTime.ToText(incident.Ended),
            Outcome = incident.Outcome,
        };

    private static HistoryEntryDto ToHistoryEntryDto(HistoryEntry historyEntry) =>
        new()
        {
            Time = DriftTime.ToText(historyEntry.Time),
            Type = historyEntry.IsWarning ? "Warning" : "Normal",
            Reason = historyEntry.Reason,
            Message = historyEntry.Text,
        };

    private static DriftEntryDto ToDriftDto(DriftEntry drift) =>
        new()
        {
            Object = drift.Fact.Target,
            Path = drift.Fact.Path,
            Git = drift.Fact.Git,
            Live = drift.Fact.Live,
            ChangedBy = drift.ChangedBy,
            FirstSeen = DriftTime.ToText(drift.FirstSeen),
            IsOpen = drift.IsOpen,
            IsNotChecked = drift.Fact.IsNotChecked,
            Action = drift.Action,
        };

    private static FigureDto ToFigureDto(Figure figure) =>
        new()
        {
            Name = figure.Name,
            Value = figure.Value,
            Limit = figure.Limit,
            Text = figure.Text,
        };

    private static Blocker ReadBlocker(BlockerDto blocker) =>
        new(new BlockerRule(blocker.Rule ?? ""), blocker.Reason ?? "", blocker.Remediation ?? "") { Approval = blocker.Approval };

    private static Incident? ReadIncident(IncidentDto? incident)
    {
        if (incident is { Member: { } memberName, Because: { } reason } && DriftTime.Parse(incident.Lost) is { } lostAt)
        {
            return new(memberName, lostAt, reason, DriftTime.Parse(incident.Ended), incident.Outcome);
        }

        return null;
    }

    private static HistoryEntry? ReadHistoryEntry(HistoryEntryDto historyEntry) =>
        DriftTime.Parse(historyEntry.Time) is { } time
            ? new(time, IsWarning: historyEntry.Type == "Warning", historyEntry.Reason ?? "", historyEntry.Message ?? "")
            : null;

    private static Condition ReadCondition(ConditionDto condition) =>
        new(
            condition.Type ?? "",
            bool.TryParse(condition.Status, out var status) ? status : null,
            condition.Reason ?? "",
            condition.Message ?? ""
        )
        {
            Since = DriftTime.Parse(condition.Since),
            FailedItems = condition.FailedItems,
        };

    private static MemberReport ReadMember(MemberReportDto member) =>
        new(member.Name ?? "", member.Role ?? "", member.Version ?? "", member.Healthy, member.Detail ?? "")
        {
            Since = DriftTime.Parse(member.Since),
            FirstSeen = DriftTime.Parse(member.FirstSeen),
            Figures =
            [
                .. (member.Figures ?? []).Select(figure => new Figure(figure.Name ?? "", figure.Value, figure.Limit, figure.Text ?? "")),
            ],
        };

    /// <summary>Restores the values of a drift entry. The serialized form omits the drift's class and has its actor only as text.</summary>
    private static DriftEntry ReadDrift(DriftEntryDto drift)
    {
        var action = drift.Action ?? "";
        var driftClass = drift.IsNotChecked ? DriftClass.NotChecked : DriftClass.Drift;
        var fact = new DriftFact(
            drift.Object ?? "",
            drift.Path ?? "",
            driftClass,
            drift.Git,
            drift.Live,
            Actor: null,
            Reverts: false,
            action
        );
        return new(fact, DriftTime.Parse(drift.FirstSeen).GetValueOrDefault(), ResolvedAt: null, action, When: null);
    }
}
