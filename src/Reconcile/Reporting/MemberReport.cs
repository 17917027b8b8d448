using System.Collections.Immutable;

namespace GitOpsOperator.Reconcile.Reporting;

public sealed record MemberReport(string Name, string Role, string Version, bool Healthy, string Detail)
{
    /// <summary>When the member's health last changed.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>When the member was first reported.</summary>
    public DateTimeOffset? FirstSeen { get; init; }

    /// <summary>Whether the member answers, healthy or not. One that answers is not the lost one.</summary>
    public bool Answers { get; init; }

    /// <summary>Whether the member was healthy, stopped answering, and was not taken down by the operator.</summary>
    public bool IsLost { get; init; }

    /// <summary>Figures of the last observation. Empty if the member does not answer.</summary>
    public ImmutableArray<Figure> Figures { get; init; } = [];
}
