using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Operator.Commands.Coloring;

/// <summary>The color of text on a terminal. A color only reinforces the text and must not be the only source of information.</summary>
internal enum TextColor
{
    /// <summary>The terminal's default color.</summary>
    None,

    /// <summary>Indicates success or a healthy state.</summary>
    Green,

    /// <summary>Indicates work in progress or a warning.</summary>
    Yellow,

    /// <summary>Indicates a problem that requires action.</summary>
    Red,
}

/// <summary>Maps cluster phases and health states to colors.</summary>
internal static class StateColor
{
    public static TextColor ForPhase(ClusterPhase phase) =>
        phase switch
        {
            ClusterPhase.Converged => TextColor.Green,
            ClusterPhase.Blocked or ClusterPhase.Refused => TextColor.Red,
            _ => TextColor.Yellow,
        };

    public static TextColor FromHealth(bool isHealthy) => isHealthy ? TextColor.Green : TextColor.Red;
}
