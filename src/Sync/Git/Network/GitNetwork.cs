using GitOpsOperator.Specs.Processes;
using GitOpsOperator.Specs.Values;
using GitOpsOperator.Sync.Backoffs;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Network;

/// <summary>
/// Runs <c>git</c> to fetch from and push to Git servers. For local folders and HTTP servers, this class looks up refs without starting a
/// process. A call is canceled if the server is unresponsive or the call takes too long. This class also removes secrets from all text that
/// a server sends.
/// </summary>
/// <param name="git">The path of the Git executable, or its name in PATH.</param>
public sealed class GitNetwork(TimeProvider time, string git = "git") : IDisposable
{
    /// <summary>
    /// The maximum duration of a call that keeps receiving data, as a multiple of the network timeout. With the default timeout, a call can
    /// run for 10 minutes. That duration was chosen to allow a fetch of 512 MiB.
    /// </summary>
    private const int MaxDurationFactor = 20;

    private readonly HttpListing _listing = new();
    private readonly ServerBackoffs _backoffs = new(time);
    private readonly GitServerCallLimiter _callLimiter = new();

    internal TimeProvider Time => time;

    /// <summary>The launcher for Git. Tests replace it to run the code for macOS on Linux.</summary>
    internal GitProgram Program { get; init; } = new(git, OperatingSystem.IsLinux());

    /// <summary>The ID of the most recently started Git process. Tests use the ID to verify that the process has exited.</summary>
    internal int LastProcessId => Program.LastId;

    /// <summary>The number of progress notifications received. Tests use this number to observe a transfer.</summary>
    internal long ProgressCount { get; private set; }

    public void Dispose() => _listing.Dispose();

    internal async Task<GitNetworkReply> RunAsync(RepositoryOptions options, GitNetworkRequest request, CancellationToken cancellationToken)
    {
        var startedAt = time.GetTimestamp();
        var reply = await _callLimiter.RunAsync(
            options.Url,
            () => RunUnlessBackingOffAsync(options, request, cancellationToken),
            cancellationToken
        );
        var outcome = reply switch
        {
            { Error: { } errorKind } => errorKind.ToString(),
            { IsPushRejected: true } => "rejected",
            _ => "ok",
        };
        SyncMetrics.RecordCall(request.Operation.ToString(), outcome, time.GetElapsedTime(startedAt));
        return reply;
    }

    /// <summary>Packs all reachable objects of a local repository into a single pack.</summary>
    /// <returns>The name of the new pack. The existing packs are kept.</returns>
    /// <exception cref="IOException">Packing failed.</exception>
    internal async Task<string> PackAsync(
        string directory,
        RepositoryOptions options,
        long maxBytes,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        using var deadline = new TimeLimit(timeout, time, cancellationToken);
        try
        {
            var call = new GitCall
            {
                Directory = directory,
                Arguments = ["pack-objects", "--all", "--quiet", "--delta-base-offset", "objects/pack/pack"],
                Limits = options.Limits,
                Share = options.Share,
                MaxFileBytes = maxBytes,
            };
            var exit = await Program.RunAsync(call, onProgress: _ => { }, deadline.Token);
            if (exit.ExitCode == 0)
            {
                return exit.Output.Trim();
            }

            var reason = exit.TerminationReason ?? GitNetworkErrors.ExtractReason(exit.Errors);
            throw GitNetworkErrors.MayBeCorruption(exit.Errors) ? new CorruptMirrorException(reason) : new IOException(reason);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException($"git pack-objects timed out after {timeout.TotalMinutes:0} minutes");
        }
    }

    private async Task<GitNetworkReply> RunUnlessBackingOffAsync(
        RepositoryOptions options,
        GitNetworkRequest request,
        CancellationToken cancellationToken
    )
    {
        var (login, error) = await GitLogin.ReadAsync(options, cancellationToken);
        if (login is null)
        {
            return new() { Error = error!.Kind, Message = error.Message };
        }

        var call = GitBackoffRules.IdentifyCall(options, login, request.Operation);
        if (_backoffs.FindLongestBackoff(call) is { } backoff)
        {
            return GitBackoffRules.ToReply(backoff.Failure);
        }

        var reply = await RunWithNewTokenRetriesAsync(options, request, login, cancellationToken);

        RecordOutcome(options, call, reply);
        return reply;
    }

    private async Task<GitNetworkReply> RunWithNewTokenRetriesAsync(
        RepositoryOptions options,
        GitNetworkRequest request,
        GitLogin login,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            var reply = await RunWithTimeoutsAsync(options, request, login, cancellationToken);

            // GitHub reports a private repository as missing if it does not recognize a new token yet.
            var mayBeTokenRejection = reply.Error is SyncErrorKind.Auth or SyncErrorKind.NotFound;
            if (!mayBeTokenRejection || options.Tokens is null)
            {
                return reply;
            }

            var shouldRetry = await options.Tokens.TryWaitForTokenReplicationAsync(cancellationToken);
            if (!shouldRetry)
            {
                return reply;
            }
        }
    }

    private void RecordOutcome(RepositoryOptions options, ServerCall call, GitNetworkReply reply)
    {
        if (GitBackoffRules.FindFailure(reply) is { } failure)
        {
            _backoffs.RecordFailure(call, failure);
        }
        else if (reply.Error is not (SyncErrorKind.TimedOut or SyncErrorKind.Local))
        {
            // A timeout or a local error does not show that the server has recovered.
            _backoffs.RecordSuccess(call);
        }

        if (reply.Error == SyncErrorKind.Auth)
        {
            options.Tokens?.DiscardToken();
        }
    }

    private async Task<GitNetworkReply> RunWithTimeoutsAsync(
        RepositoryOptions options,
        GitNetworkRequest request,
        GitLogin login,
        CancellationToken cancellationToken
    )
    {
        var maxDuration = options.NetworkTimeout * MaxDurationFactor;
        var lastProgress = "";
        using var idleTimeout = new CancellationTokenSource(options.NetworkTimeout, time);
        using var totalTimeout = new CancellationTokenSource(maxDuration, time);
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, idleTimeout.Token, totalTimeout.Token);

        void ReportProgress(string output)
        {
            idleTimeout.CancelAfter(options.NetworkTimeout);
            lastProgress = GitNetworkErrors.GetLastLine(output) ?? lastProgress;
            ProgressCount++;
        }
        try
        {
            var call = new Call(options, request, login, ReportProgress);
            var reply =
                request.Operation == GitNetworkOperation.Push
                    ? await PushAsync(call, cancellation.Token)
                    : await FetchAsync(call, cancellation.Token);
            return reply with { Message = login.Redact(reply.Message) };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            var message = totalTimeout.IsCancellationRequested
                ? $"the operation timed out after {maxDuration.TotalSeconds:0.###} s (last progress: \"{lastProgress}\")"
                : DescribeTimeout(options.NetworkTimeout, lastProgress);
            return new() { Error = SyncErrorKind.TimedOut, Message = login.Redact(message) };
        }
        catch (IOException exception) when (exception is not CorruptMirrorException)
        {
            return new() { Error = SyncErrorKind.Local, Message = Redaction.Sanitize(exception.Message) };
        }
    }

    private async Task<GitNetworkReply> FetchAsync(Call call, CancellationToken cancellationToken)
    {
        var options = call.Options;
        var candidateRefs = call.Request.RemoteRefs;
        if (IsHttp(options))
        {
            return await FetchOverHttpAsync(call, cancellationToken);
        }

        var localListing = RepositoryUrl.IsLocal(options.Url) ? FolderListing.LookUpFirstExistingRef(options.Url, candidateRefs) : null;
        if (localListing is not null && IsUpToDate(call.Request, localListing))
        {
            return localListing;
        }

        return candidateRefs.Count == 0
            ? await FetchAllRefsAsync(call, cancellationToken)
            : await FetchFirstExistingRefAsync(call, candidateRefs, cancellationToken);
    }

    private async Task<GitNetworkReply> FetchOverHttpAsync(Call call, CancellationToken cancellationToken)
    {
        var candidateRefs = call.Request.RemoteRefs;
        var listing = await _listing.FindRefAsync(call.Options, candidateRefs, call.Login.Header, call.ReportProgress, cancellationToken);
        if (listing.Error is not null)
        {
            return listing;
        }

        if (candidateRefs.Count == 0)
        {
            return await FetchAllRefsAsync(call, cancellationToken);
        }

        return IsUpToDate(call.Request, listing) ? listing : await FetchFirstExistingRefAsync(call, [listing.RemoteRef], cancellationToken);
    }

    private static bool IsUpToDate(GitNetworkRequest request, GitNetworkReply listing) => ReadLocalRefTarget(request) == listing.RemoteId;

    private Task<GitNetworkReply> FetchAllRefsAsync(Call call, CancellationToken cancellationToken) =>
        FetchRefspecsAsync(call, ["+refs/heads/*:refs/remotes/origin/*", "+refs/tags/*:refs/tags/*"], cancellationToken);

    private async Task<GitNetworkReply> FetchFirstExistingRefAsync(
        Call call,
        IReadOnlyList<string> refs,
        CancellationToken cancellationToken
    )
    {
        var request = call.Request;

        var reply = new GitNetworkReply { Error = SyncErrorKind.RefMissing };
        foreach (var refName in refs)
        {
            reply = await FetchRefspecsAsync(call, [$"+{refName}:{request.LocalRef}"], cancellationToken);
            if (reply.Error is null)
            {
                return reply with { RemoteRef = refName, RemoteId = ReadLocalRefTarget(request) ?? "" };
            }

            if (reply.Error != SyncErrorKind.RefMissing)
            {
                return reply;
            }
        }

        return reply;
    }

    private async Task<GitNetworkReply> FetchRefspecsAsync(Call call, string[] refspecs, CancellationToken cancellationToken)
    {
        string[] depthFlags = call.Request.IsShallow ? ["--depth=1"] : [];
        string[] fetchCommand = ["fetch", "--stdin", "--no-tags", "--no-write-fetch-head", "--progress", .. depthFlags];

        // Allow at least enough space to write the refs, even if no space is left for objects.
        const long BytesForRefs = 4096;
        var maxBytes = Math.Max(call.Request.MaxBytes, BytesForRefs);
        var exit = await RunGitAsync(call, fetchCommand, refspecs: [], input: string.Join('\n', refspecs), maxBytes, cancellationToken);
        if (exit.ExitCode == 0)
        {
            return new();
        }

        // If the pack reached the size limit, the kernel terminated the process that was writing it. Git reports only an incomplete pack in
        // that case.
        if (HasPackReachedSize(maxBytes, call.Request.Directory))
        {
            return new()
            {
                Error = SyncErrorKind.TooLarge,
                Message = $"the fetch exceeded the limit of {call.Request.MaxBytes} bytes (limits.maxFetchBytes)",
                HasExceededMaxBytes = true,
            };
        }

        return ToFailureReply(call, exit);
    }

    private async Task<GitNetworkReply> PushAsync(Call call, CancellationToken cancellationToken)
    {
        var options = call.Options;
        var request = call.Request;

        // The cached repository URL is missing after a failed call, so resolve the URL again.
        if (IsHttp(options) && _listing.GetLocation(options.Url) is null)
        {
            var listing = await _listing.FindRefAsync(options, refs: [], call.Login.Header, call.ReportProgress, cancellationToken);
            if (listing.Error is not null)
            {
                return listing;
            }
        }

        var forcePrefix = request.Force ? "+" : "";
        var refspec = $"{forcePrefix}{request.Commit}:{request.RemoteRefs.Single()}";
        string[] pushCommand = ["push", "--porcelain", "--no-verify"];
        var exit = await RunGitAsync(call, pushCommand, [refspec], input: "", maxFileBytes: long.MaxValue, cancellationToken);
        if (exit.ExitCode == 0)
        {
            return new() { RemoteRef = request.RemoteRefs[0], RemoteId = request.Commit };
        }

        // A rejected ref is printed as "!", the refspec and the reason, separated by tabs. See --porcelain in git-push(1).
        var rejectionLine = exit.Output.Split('\n').FirstOrDefault(line => line.StartsWith("!\t", StringComparison.Ordinal));
        if (rejectionLine is null)
        {
            return ToFailureReply(call, exit);
        }

        var rejectionReason = rejectionLine.Split('\t')[^1];
        return new() { IsPushRejected = true, Message = $"{rejectionReason} {GitNetworkErrors.ExtractReason(exit.Errors)}".Trim() };
    }

    private Task<ChildExit> RunGitAsync(
        Call call,
        string[] command,
        string[] refspecs,
        string input,
        long maxFileBytes,
        CancellationToken cancellationToken
    )
    {
        var options = call.Options;
        var location = _listing.GetLocation(options.Url);
        var address = RemoteAddress.Create(options, location?.Url ?? options.Url);

        // A push always sends the token. A fetch over plain HTTP sends the token only if the server has requested authentication.
        var needsToken = location is null || location.MaySendLogin || call.Request.Operation == GitNetworkOperation.Push;
        var authorizationHeader = needsToken ? call.Login.Header : null;
        var proxy =
            address.Protocol == "https" ? ProxyChoice.FindProxy(new(address.Url), options.Proxy, Environment.GetEnvironmentVariable) : null;
        var gitCall = new GitCall
        {
            Directory = call.Request.Directory,
            Arguments = [.. command, address.Url, .. refspecs],
            Input = input,
            Configuration = GitConfiguration.Render(options, authorizationHeader, proxy),
            Protocol = address.Protocol,
            Limits = options.Limits,
            Share = options.Share,
            MaxFileBytes = maxFileBytes,
        };
        return Program.RunAsync(gitCall, call.ReportProgress, cancellationToken);
    }

    private static bool IsHttp(RepositoryOptions options) => !RepositoryUrl.IsSsh(options.Url) && !RepositoryUrl.IsLocal(options.Url);

    private static GitNetworkReply ToFailureReply(Call call, ChildExit exit) =>
        exit.TerminationReason is { } reason
            ? new() { Error = SyncErrorKind.TooLarge, Message = reason }
            : GitNetworkErrors.ToReply(exit.Errors, RepositoryUrl.IsSsh(call.Options.Url), call.Options.Limits);

    private static bool HasPackReachedSize(long bytes, string directory) =>
        new DirectoryInfo(directory).EnumerateFiles("objects/pack/tmp_*").Any(file => file.Length >= bytes);

    /// <summary>Returns the object ID that was last fetched for the remote ref, or null if the ref has not been fetched.</summary>
    private static string? ReadLocalRefTarget(GitNetworkRequest request)
    {
        try
        {
            using var repository = new Repository(request.Directory);
            return repository.Refs[request.LocalRef]?.TargetIdentifier;
        }
        catch (LibGit2SharpException exception)
        {
            throw CorruptMirrorException.FromError(request.Directory, exception);
        }
    }

    /// <param name="lastProgress">The most recent progress message, or an empty string if no message was received.</param>
    private static string DescribeTimeout(TimeSpan timeout, string lastProgress) =>
        lastProgress.Length > 0
            ? $"the server sent no data for {timeout.TotalSeconds:0.###} s (last progress: \"{lastProgress}\")"
            : $"the server did not respond within {timeout.TotalSeconds:0.###} s";

    /// <param name="ReportProgress">A callback that receives a progress message whenever data arrives from the server.</param>
    private sealed record Call(RepositoryOptions Options, GitNetworkRequest Request, GitLogin Login, Action<string> ReportProgress);
}
