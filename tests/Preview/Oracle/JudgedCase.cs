namespace GitOpsOperator.Preview.Tests.Oracle;

/// <summary>A case with its real effect and its verdict.</summary>
internal sealed record JudgedCase(OracleCase Case, OracleResult Oracle, Judgement Judgement)
{
    public bool NamesLostAlerts => Judgement.IsAlarm && Oracle.LostAlerts.All(Judgement.Names);

    public bool IsMissed => Oracle.IsHarmful && Judgement.IsSafe;

    public bool IsFalseOutage => !Oracle.IsHarmful && Judgement.IsOutage;

    /// <summary>The way in which the verdict differs from the real effect, or null if they agree.</summary>
    public string? Mismatch =>
        this switch
        {
            { IsMissed: true } => "HARMFUL BUT SAFE",
            { IsFalseOutage: true } => "FALSE OUTAGE",
            { Oracle.IsHarmful: true, Judgement.IsAlarm: false } => "harmful without an alarm",
            { Oracle.IsHarmful: true, NamesLostAlerts: false } =>
                $"does not name {string.Join(", ", Oracle.LostAlerts.Where(alert => !Judgement.Names(alert)))}",
            { Oracle.IsHarmless: true, Judgement.IsSafe: false } => "harmless but not Safe",
            _ => null,
        };

    public override string ToString() =>
        $"case {Case.Number}: {Mismatch ?? "agrees"}\n  edit:    {Case}\n  oracle:  {Oracle}\n  verdict: {Judgement.Headline}";
}
