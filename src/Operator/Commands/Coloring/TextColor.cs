using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Operator.Commands.Coloring;

/// <summary>What a text is shown in on a terminal. It repeats what the text says, for whoever sees colours.</summary>
internal enum TextColor
{
    /// <summary>As the terminal has all else.</summary>
    None,

    /// <summary>All is as it should be.</summary>
    Green,

    /// <summary>Something is under way or worth a look.</summary>
    Yellow,

    /// <summary>Somebody has to do something.</summary>
    Red,
}

/// <summary>The colour of a state.</summary>
internal static class StateColor
{
    public static TextColor ForPhase(ClusterPhase phase) =>
        phase switch
        {
            ClusterPhase.Converged => TextColor.Green,
            ClusterPhase.Blocked or ClusterPhase.Refused => TextColor.Red,
            _ => TextColor.Yellow,
        };

    public static TextColor OfHealth(bool isHealthy) => isHealthy ? TextColor.Green : TextColor.Red;
}
