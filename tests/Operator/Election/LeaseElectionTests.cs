using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Operator.Tests.Election;

/// <summary>Tests replicas that compete for one Lease on a running API server, using fake clocks.</summary>
public sealed class LeaseElectionTests : IAsyncLifetime
{
    private ApiServer _api = null!;
    private Kubernetes _client = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _api = await ApiServer.StartAsync(new ApiServerOptions(), Token);
        _client = new Kubernetes(_api.ClientConfiguration());
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _api.DisposeAsync();
    }

    [Fact]
    public async Task Exactly_one_of_two_candidates_acquires_and_keeps_the_Lease()
    {
        await using var first = new Contender(_api, "first");
        await using var second = new Contender(_api, "second");
        await Contender.RunUntilAsync(() => first.Holds || second.Holds, null, first, second);
        var (holder, other) = first.Holds ? (first, second) : (second, first);

        await Contender.RunForAsync(3 * Contender.Duration, () => Assert.True(holder.Holds && !other.Holds), first, second);

        Assert.Equal(first.Holds ? "first" : "second", (await LeaseAsync()).Spec.HolderIdentity);
    }

    [Fact]
    public async Task Standby_takes_over_from_a_lost_leader_only_after_the_Lease_expires()
    {
        await using var holder = await HolderAsync("holder");
        holder.Line.Cut = true;
        await using var other = new Contender(_api, "other");
        var passed = await Contender.RunUntilAsync(() => other.Holds, null, other);

        Assert.InRange(passed, Contender.Duration - 3 * Contender.RetryPeriod, Contender.Duration + 10 * Contender.RetryPeriod);
        var lease = await LeaseAsync();
        Assert.Equal(("other", 1), (lease.Spec.HolderIdentity, lease.Spec.LeaseTransitions));
    }

    [Fact]
    public async Task Released_Lease_is_acquired_at_the_next_retry()
    {
        await using var holder = await HolderAsync("holder");
        await using var other = new Contender(_api, "other");
        await Contender.RunForAsync(Contender.RetryPeriod, null, holder, other);

        await holder.ReleaseAsync();
        Assert.False(holder.Holds);
        Assert.NotEqual("holder", (await LeaseAsync()).Spec.HolderIdentity);
        var passed = await Contender.RunUntilAsync(() => other.Holds, null, other);
        Assert.True(passed <= 2 * Contender.RetryPeriod, $"{passed}");
    }

    /// <summary>The API server stored the renewal, but the process began to shut down before it received the response.</summary>
    [Fact]
    public async Task Lease_is_released_even_if_the_last_renewal_was_not_acknowledged()
    {
        await using var holder = await HolderAsync("holder");
        var renewed = await LeaseAsync();
        renewed.Spec.RenewTime = renewed.Spec.RenewTime!.Value.AddSeconds(2);
        await _client.CoordinationV1.ReplaceNamespacedLeaseAsync(
            renewed,
            renewed.Metadata.Name,
            renewed.Metadata.NamespaceProperty,
            cancellationToken: Token
        );

        await holder.ReleaseAsync();

        Assert.NotEqual("holder", (await LeaseAsync()).Spec.HolderIdentity);
    }

    /// <summary>The leader election in client-go uses the same interval.</summary>
    [Fact]
    public async Task Standby_polls_the_Lease_every_two_seconds()
    {
        await using var holder = await HolderAsync("holder");
        await using var other = new Contender(_api, "other");
        await Contender.RunUntilAsync(() => other.Reads > 0, null, holder, other);

        var before = other.Reads;
        await Contender.RunForAsync(TimeSpan.FromMinutes(1), null, holder, other);

        Assert.Equal(30, other.Reads - before);
    }

    [Fact]
    public async Task Unresponsive_API_server_does_not_block_shutdown_during_Lease_release()
    {
        await using var holder = await HolderAsync("holder");
        holder.Line.IsUnresponsive = true;

        var release = holder.ReleaseAsync();
        await Eventually.TrueAsync(() => !holder.Holds, "the replica stops leading", Token);

        await Eventually.TrueAsync(
            () =>
            {
                holder.Clock.Advance(TimeSpan.FromSeconds(1));
                return release.IsCompletedSuccessfully;
            },
            "the release ends",
            Token
        );
    }

    [Fact]
    public async Task Partitioned_leader_stops_acting_well_before_a_standby_takes_over()
    {
        await using var holder = await HolderAsync("holder");
        await using var other = new Contender(_api, "other");
        await Contender.RunUntilAsync(() => holder.Writes >= 3, null, holder, other);
        holder.Line.Cut = true;

        var stopped = await Contender.RunUntilAsync(() => !holder.Holds, () => Assert.False(other.Holds), holder, other);
        var taken = await Contender.RunUntilAsync(() => other.Holds, () => Assert.False(holder.Holds), holder, other);
        Assert.True(stopped <= Contender.RenewDeadline, $"it acted for {stopped} after its last renewal");
        Assert.True(taken >= TimeSpan.FromSeconds(3), $"only {taken} were left for calls under way");

        holder.Line.Cut = false;
        await Contender.RunUntilAsync(() => holder.Lost, () => Assert.False(holder.Holds), holder, other);
    }

    [Fact]
    public async Task Leader_resumes_after_a_partition_if_no_standby_took_over()
    {
        await using var holder = await HolderAsync("holder");
        holder.Line.Cut = true;
        await Contender.RunUntilAsync(() => !holder.Holds, null, holder);
        holder.Line.Cut = false;
        await Contender.RunUntilAsync(() => holder.Holds, () => Assert.False(holder.Lost), holder);
    }

    [Fact]
    public async Task Leader_paused_past_Lease_expiry_loses_leadership_and_cannot_renew()
    {
        await using var paused = await HolderAsync("paused");
        await using var other = new Contender(_api, "other");

        // Advance only the standby's clock, because a paused process runs no code.
        await Contender.RunUntilAsync(() => other.Holds, null, other);
        var writes = paused.Writes;
        var version = (await LeaseAsync()).Metadata.ResourceVersion;

        paused.Clock.Advance(Contender.Duration + TimeSpan.FromSeconds(1));
        Assert.False(paused.Holds);
        await Contender.RunUntilAsync(() => paused.Lost, () => Assert.False(paused.Holds), paused);

        // The paused replica tries to renew at most once. The API server rejects the renewal because its resource version is stale.
        Assert.InRange(paused.Writes - writes, 0, 1);
        var lease = await LeaseAsync();
        Assert.Equal(("other", version), (lease.Spec.HolderIdentity, lease.Metadata.ResourceVersion));
    }

    [Fact]
    public async Task Leader_keeps_the_Lease_after_a_lost_renewal_response()
    {
        await using var holder = await HolderAsync("holder");
        holder.Line.LoseNextResponse = true;
        await Contender.RunUntilAsync(() => !holder.Line.LoseNextResponse, null, holder);
        await Contender.RunForAsync(2 * Contender.Duration, () => Assert.True(holder.Holds && !holder.Lost, $"{holder}"), holder);
    }

    [Fact]
    public async Task Clock_skew_does_not_cause_an_early_takeover()
    {
        await using var holder = await HolderAsync("holder");
        await using var ahead = new Contender(_api, "ahead", holder.Clock.GetUtcNow() + TimeSpan.FromHours(5));
        await Contender.RunForAsync(2 * Contender.Duration, () => Assert.False(ahead.Holds), holder, ahead);

        Assert.True(holder.Holds);
    }

    [Fact]
    public async Task Leader_loses_leadership_if_the_Lease_is_deleted()
    {
        await using var holder = await HolderAsync("holder");
        await _client.CoordinationV1.DeleteNamespacedLeaseAsync("gitops-operator-default", "default", cancellationToken: Token);
        await Contender.RunUntilAsync(() => holder.Lost, null, holder);
        Assert.False(holder.Holds);
    }

    private async Task<Contender> HolderAsync(string name)
    {
        var holder = new Contender(_api, name);
        await Contender.RunUntilAsync(() => holder.Holds, null, holder);
        return holder;
    }

    private Task<V1Lease> LeaseAsync() =>
        _client.CoordinationV1.ReadNamespacedLeaseAsync("gitops-operator-default", "default", cancellationToken: Token);
}
