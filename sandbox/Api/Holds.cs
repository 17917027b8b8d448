namespace GitOpsOperator.Sandbox.Api;

/// <summary>Specifies when a write is paused: before it takes effect, or after it takes effect but before the response is sent.</summary>
public enum HoldPoint
{
    Before,
    After,
}

/// <summary>
/// Pauses writes in the API server, so that a test can stop a client at a known point between two steps. Each hold pauses only the first
/// matching write. Reads, watches and merge patches of the annotations for Argo CD are never paused.
/// </summary>
public sealed class Holds
{
    /// <summary>The API groups that the operator writes to independently of a cluster's steps.</summary>
    private static readonly string[] AtAnyTime = ["/apis/coordination.k8s.io/", "/apis/gitops-operator.dev/"];

    private readonly Lock _lock = new();
    private readonly List<Hold> _waiting = [];

    /// <summary>
    /// The prefix that selects writes by service account, as in <c>of:system:serviceaccount:NAMESPACE:NAME</c>. Writes to Leases and to the
    /// operator's status resources do not match.
    /// </summary>
    public const string OfAccount = "of:";

    /// <summary>
    /// Pauses the next write whose path ends with <paramref name="resource"/>, such as <c>configmaps/orders-record</c>. If the value starts
    /// with <see cref="OfAccount"/>, the hold pauses the next write by that service account instead.
    /// </summary>
    public Hold Next(HoldPoint point, string resource)
    {
        var hold = new Hold(this, point, resource);
        lock (_lock)
        {
            _waiting.Add(hold);
        }

        return hold;
    }

    /// <summary>Removes and returns the hold that matches a write, or returns null if no hold matches.</summary>
    /// <param name="account">The service account that sent the write, or null for the administrator.</param>
    internal Hold? Take(HoldPoint point, string method, string path, string? account)
    {
        if (method is not ("PUT" or "PATCH" or "DELETE"))
        {
            return null;
        }

        lock (_lock)
        {
            var hold = _waiting.Find(hold =>
                hold.Point == point
                && (
                    hold.Resource.StartsWith(OfAccount, StringComparison.Ordinal)
                        ? hold.Resource[OfAccount.Length..] == account
                            && !AtAnyTime.Any(group => path.StartsWith(group, StringComparison.Ordinal))
                        : path.EndsWith($"/{hold.Resource}", StringComparison.Ordinal)
                )
            );
            return hold is not null && _waiting.Remove(hold) ? hold : null;
        }
    }

    /// <summary>A hold for one write. Disposing the hold resumes the write.</summary>
    public sealed class Hold : IDisposable
    {
        private readonly Holds _holds;
        private readonly TaskCompletionSource<string> _held = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _left = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal Hold(Holds holds, HoldPoint point, string resource) => (_holds, Point, Resource) = (holds, point, resource);

        public HoldPoint Point { get; }

        public string Resource { get; }

        /// <summary>Completes when a write is paused. The result contains the write's method and path.</summary>
        public Task<string> Held => _held.Task;

        /// <summary>Completes when the server detects that the client of the paused write has disconnected.</summary>
        public Task Left => _left.Task;

        public void Dispose()
        {
            lock (_holds._lock)
            {
                _holds._waiting.Remove(this);
                _released.TrySetResult();
            }
        }

        /// <summary>Lets the hold pause the next write, if the client of the matched write disconnected before it was paused.</summary>
        internal void RestoreIfUnused()
        {
            lock (_holds._lock)
            {
                if (!_held.Task.IsCompleted && !_released.Task.IsCompleted)
                {
                    _holds._waiting.Insert(0, this);
                }
            }
        }

        /// <summary>Waits until the hold is released or the client disconnects.</summary>
        internal async Task StandAsync(string write, CancellationToken cancellationToken)
        {
            _held.TrySetResult(write);
            try
            {
                await _released.Task.WaitAsync(cancellationToken);
            }
            catch (OperationCanceledException)
            {
                _left.TrySetResult();
                throw;
            }
        }
    }
}
