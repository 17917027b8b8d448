namespace GitOpsOperator.Demo;

/// <summary>Forwards the operator's output line by line, and lets callers wait for a specific line.</summary>
internal sealed class OperatorOutput(Action<string> retell)
{
    private event Action<string>? Said;

    public void Hear(string line)
    {
        retell(line);
        Said?.Invoke(line);
    }

    /// <summary>Waits for the next line that ends with <paramref name="ending"/>.</summary>
    /// <exception cref="DemoFailedException">The wait timed out.</exception>
    public Task<string> UntilAsync(string ending, TimeSpan deadline, CancellationToken cancellationToken) =>
        UntilAsync(line => line.EndsWith(ending, StringComparison.Ordinal), $"… {ending}", deadline, cancellationToken);

    /// <summary>Waits for the next line that matches a condition.</summary>
    /// <param name="what">A description of the expected line for the error message.</param>
    /// <exception cref="DemoFailedException">The wait timed out.</exception>
    public async Task<string> UntilAsync(Predicate<string> isMeant, string what, TimeSpan deadline, CancellationToken cancellationToken)
    {
        var said = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        void Listen(string line)
        {
            if (isMeant(line))
            {
                said.TrySetResult(line);
            }
        }

        Said += Listen;
        try
        {
            return await said.Task.WaitAsync(deadline, cancellationToken);
        }
        catch (TimeoutException)
        {
            throw new DemoFailedException($"The operator did not log '{what}' within {deadline.TotalSeconds} s");
        }
        finally
        {
            Said -= Listen;
        }
    }
}
