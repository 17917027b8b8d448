namespace GitOpsOperator.Sync.Rendering.Flux;

/// <summary>Limits the memory, stack depth and CPU time for substituting the variables in one untrusted manifest.</summary>
internal sealed class SubstitutionLimits
{
    private const int MaxOutputBytes = 2 * 1024 * 1024;
    private const int MaxDepth = 32;

    // Counting steps instead of seconds gives the same result on every machine. A step is about one character comparison or copy.
    private const long MaxSteps = 16 * MaxOutputBytes;

    private long _steps;

    public static void CheckSize(long size) => Require(size <= MaxOutputBytes);

    public static void CheckDepth(int depth) => Require(depth <= MaxDepth);

    public void ChargeSteps(long steps)
    {
        _steps += steps;
        Require(_steps <= MaxSteps);
    }

    private static void Require(bool withinLimit)
    {
        if (!withinLimit)
        {
            throw new SubstitutionLimitException();
        }
    }
}

internal sealed class SubstitutionLimitException : Exception;
