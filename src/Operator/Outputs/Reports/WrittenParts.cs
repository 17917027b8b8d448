namespace GitOpsOperator.Operator.Outputs.Reports;

internal sealed class WrittenCondition
{
    public string? Type { get; set; }

    public string? Status { get; set; }

    public string? Reason { get; set; }

    public string? Message { get; set; }

    public string? Since { get; set; }
}

internal sealed class WrittenMember
{
    public string? Name { get; set; }

    public string? Role { get; set; }

    public string? Version { get; set; }

    public bool Healthy { get; set; }

    public string? Detail { get; set; }

    public string? Since { get; set; }

    public string? FirstSeen { get; set; }

    public List<WrittenFigure>? Figures { get; set; }
}

internal sealed class WrittenFigure
{
    public string? Name { get; set; }

    public double Value { get; set; }

    public double? Limit { get; set; }

    public string? Text { get; set; }
}

internal sealed class WrittenBackup
{
    public string? Kept { get; set; }

    public string? Due { get; set; }
}

internal sealed class WrittenDrift
{
    public string? Object { get; set; }

    public string? Path { get; set; }

    public string? Git { get; set; }

    public string? Live { get; set; }

    public string? ChangedBy { get; set; }

    public string? FirstSeen { get; set; }

    public bool IsOpen { get; set; }

    public string? Action { get; set; }
}

internal sealed class WrittenCertificate
{
    public string? Name { get; set; }

    public string? Expires { get; set; }
}

internal sealed class WrittenProgress
{
    public int Done { get; set; }

    public int Total { get; set; }
}

internal sealed class WrittenBlocker
{
    public string? Rule { get; set; }

    public string? Reason { get; set; }

    public string? Remediation { get; set; }

    public string? WayOut { get; set; }

    /// <summary>The digest that the document has to approve. Null if no approval would help.</summary>
    public string? Approval { get; set; }

    public string? Since { get; set; }
}

internal sealed class WrittenIncident
{
    public string? Member { get; set; }

    public string? Lost { get; set; }

    public string? Because { get; set; }

    public string? Ended { get; set; }

    public string? Outcome { get; set; }
}

internal sealed class WrittenEntry
{
    public string? Time { get; set; }

    public string? Type { get; set; }

    public string? Reason { get; set; }

    public string? Message { get; set; }
}
