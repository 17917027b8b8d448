using GitOpsOperator.Sync.Budgets;

namespace GitOpsOperator.Sync.Tests.Budgets;

public sealed class SharedBudgetTests
{
    private const long Mebibyte = 1024 * 1024;

    private static readonly string[] Repositories = ["orders", "ledger", "billing", "search"];

    /// <summary>A budget with four guaranteed shares of 100 MiB and a shared pool of 400 MiB.</summary>
    private readonly SharedBudget _budget = new("disk", "limits.diskBytes", 800 * Mebibyte, 0.5, Repositories);

    [Fact]
    public void Last_repository_to_claim_still_gets_its_guaranteed_share()
    {
        Assert.Equal(500 * Mebibyte, _budget["orders"].CreateClaim().GrowUpTo(long.MaxValue));
        Assert.Equal(100 * Mebibyte, _budget["ledger"].CreateClaim().GrowUpTo(long.MaxValue));

        Assert.False(_budget["orders"].CreateClaim().TryResize(1));
        Assert.True(_budget["search"].CreateClaim().TryResize(100 * Mebibyte));
    }

    [Fact]
    public void Random_claims_respect_the_total_and_every_guaranteed_share()
    {
        var random = new Random(1);
        var claims = Repositories
            .SelectMany(name => Enumerable.Range(0, 3).Select(_ => (name, Claim: _budget[name].CreateClaim())))
            .ToArray();
        var refusals = 0;
        for (var step = 0; step < 10_000; step++)
        {
            var (name, claim) = claims[random.Next(claims.Length)];
            var desiredBytes = random.NextInt64(random.Next(4) == 0 ? 400 * Mebibyte : 40 * Mebibyte);
            var all = claims.Where(other => other.name == name).Sum(other => other.Claim.Bytes) - claim.Bytes + desiredBytes;
            if (!claim.TryResize(desiredBytes))
            {
                refusals++;
                Assert.True(all > _budget.Share, $"{name} was refused {all} bytes in step {step}");
            }

            Assert.InRange(claims.Sum(other => other.Claim.Bytes), 0, _budget.Bytes);
        }

        Assert.InRange(refusals, 100, 5_000);
    }

    [Fact]
    public void Fractional_claim_leaves_the_rest_of_the_share_and_pool_available()
    {
        Assert.Equal(250 * Mebibyte, _budget["orders"].CreateClaim().GrowUpTo(long.MaxValue, fraction: 0.5));

        Assert.Equal(250 * Mebibyte, _budget["orders"].AvailableBytes);
        Assert.Equal(50 * Mebibyte, _budget["ledger"].CreateClaim().GrowUpTo(long.MaxValue, fraction: 0.5));
    }

    [Fact]
    public void Budget_error_names_the_limit_but_no_other_repository()
    {
        _budget["ledger"].CreateClaim().Set(450 * Mebibyte);
        _budget["orders"].CreateClaim().Set(120 * Mebibyte);

        Assert.Equal(
            "only 30 MiB of the disk budget (limits.diskBytes) is available. This repository uses 120 MiB "
                + "and is guaranteed 100 MiB of the 800 MiB total",
            _budget["orders"].DescribeShortage(_budget["orders"].AvailableBytes)
        );
    }
}
