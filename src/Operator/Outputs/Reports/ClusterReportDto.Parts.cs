namespace GitOpsOperator.Operator.Outputs.Reports;

internal sealed class ConditionDto
{
    public string? Type { get; set; }

    public string? Status { get; set; }

    public string? Reason { get; set; }

    public string? Message { get; set; }

    public string? Since { get; set; }

    public string? FailedItems { get; set; }
}

internal sealed class MemberReportDto
{
    public string? Name { get; set; }

    public string? Role { get; set; }

    public string? Version { get; set; }

    public bool Healthy { get; set; }

    public string? Detail { get; set; }

    public string? Since { get; set; }

    public string? FirstSeen { get; set; }

    public List<FigureDto>? Figures { get; set; }
}

internal sealed class FigureDto
{
    public string? Name { get; set; }

    public double Value { get; set; }

    public double? Limit { get; set; }

    public string? Text { get; set; }
}

internal sealed class BackupReportDto
{
    public string? Kept { get; set; }

    public string? Due { get; set; }

    /// <summary>Null instead of false, so that the status omits the field.</summary>
    public bool? KeysDropped { get; set; }
}

internal sealed class DriftEntryDto
{
    public string? Object { get; set; }

    public string? Path { get; set; }

    public string? Git { get; set; }

    public string? Live { get; set; }

    public string? ChangedBy { get; set; }

    public string? FirstSeen { get; set; }

    public bool IsOpen { get; set; }

    public bool IsNotChecked { get; set; }

    public string? Action { get; set; }
}

internal sealed class CertificateReportDto
{
    public string? Name { get; set; }

    public string? Expires { get; set; }
}

internal sealed class RefusedResourceDto
{
    public string? Name { get; set; }

    public string? Running { get; set; }

    public string? Refused { get; set; }
}

internal sealed class StepProgressDto
{
    public int Done { get; set; }

    public int Total { get; set; }
}

internal sealed class BlockerDto
{
    public string? Rule { get; set; }

    public string? Reason { get; set; }

    public string? Remediation { get; set; }

    /// <summary>
    /// The digest to put in the manifest's approval annotation to unblock the cluster. Null if an approval cannot unblock the cluster.
    /// </summary>
    public string? Approval { get; set; }

    public string? Since { get; set; }
}

internal sealed class IncidentDto
{
    public string? Member { get; set; }

    public string? Lost { get; set; }

    public string? Because { get; set; }

    public string? Ended { get; set; }

    public string? Outcome { get; set; }
}

internal sealed class HistoryEntryDto
{
    public string? Time { get; set; }

    public string? Type { get; set; }

    public string? Reason { get; set; }

    public string? Message { get; set; }
}
