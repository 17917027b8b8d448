namespace GitOpsOperator.Sandbox.Node;

/// <summary>
/// Computes the delay before a container restarts. As with a kubelet, the first restart is immediate and later delays double.
/// </summary>
internal sealed class RestartBackOff(TimeSpan first, TimeSpan max, TimeSpan forgottenAfter)
{
    private TimeSpan? _last;

    public TimeSpan Next(TimeSpan ran)
    {
        _last = _last switch
        {
            null => TimeSpan.Zero,
            _ when ran >= forgottenAfter => TimeSpan.Zero,
            { Ticks: 0 } => first,
            { } last => last * 2 < max ? last * 2 : max,
        };
        return _last.Value;
    }
}
