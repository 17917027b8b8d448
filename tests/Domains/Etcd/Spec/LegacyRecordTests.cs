using System.Text.Json;
using GitOpsOperator.Reconcile.Backups.Settings;

namespace GitOpsOperator.Domains.Etcd.Tests.Spec;

/// <summary>
/// Tests records from an earlier release that did not normalize values. Each stored value must equal the value parsed from the manifest, so
/// that an operator upgrade causes no additional writes.
/// </summary>
public sealed class LegacyRecordTests
{
    /// <summary>A domain whose first label has 64 characters.</summary>
    private const string LongLabel = "a234567890123456789012345678901234567890123456789012345678901234.local";

    /// <summary>A domain with 239 characters.</summary>
    private const string LongDomain = Sixty + Sixty + Sixty + "a2345678901234567890123456789012345678901234567890123456789";

    private const string Sixty = "a2345678901234567890123456789012345678901234567890123456789.";

    [Theory]
    [InlineData("@daily Europe/Berlin", "@daily", "Europe/Berlin")]
    [InlineData("0  3 * * * ", "0  3 * * * ", null)]
    [InlineData("0\t3 * * * Europe/Berlin", "0\t3 * * *", "Europe/Berlin")]
    [InlineData("0 3 * * * Europe/Berlin", "0 3 * * *", "Europe/Berlin")]
    public void Stored_schedule_is_parsed_into_an_expression_and_a_time_zone(string written, string schedule, string? zone) =>
        Assert.Equal(new CronSchedule(schedule, zone), JsonSerializer.Deserialize<CronSchedule>(JsonSerializer.Serialize(written)));

    /// <summary>The record must remain readable if the operator's image does not include the stored time zone.</summary>
    [Fact]
    public void Unknown_time_zone_falls_back_to_UTC()
    {
        var schedule = JsonSerializer.Deserialize<CronSchedule>("\"0 3 * * * Nowhere/Land\"")!;

        Assert.Equal("Nowhere/Land", schedule.TimeZone);
        Assert.Equal(DateTimeOffset.UnixEpoch.AddHours(3), schedule.GetNextOccurrence(DateTimeOffset.UnixEpoch));
    }

    [Fact]
    public void Stored_certificate_names_are_normalized_and_invalid_ones_dropped()
    {
        var label = new string('a', 70);
        var former = JsonSerializer.Deserialize<EtcdTls>(
            $$"""{"SubjectAltNames": "10.1,2001:DB8:0::10,{{label}}.example.com,etcd.example.com", "ClusterDomain": "{{label}}.local"}"""
        );

        Assert.Equal(new EtcdTls { SubjectAltNames = "etcd.example.com,2001:db8::10,10.0.0.1" }, former);
        Assert.Equal("10.0.0.1,2001:db8::10,etcd.example.com", former!.SubjectAltNames);
        Assert.Equal(EtcdTls.DefaultClusterDomain, former.ClusterDomain);
    }

    /// <summary>If an operator upgrade rejected a previously valid manifest, the cluster would have no valid manifest.</summary>
    [Theory]
    [InlineData("SubjectAltNames", "10.1", "10.0.0.1", "address 10.0.0.1")]
    [InlineData("SubjectAltNames", "[::1]", "::1", null)]
    [InlineData("SubjectAltNames", LongLabel, null, "omitted from certificates")]
    [InlineData("ClusterDomain", "k8s.1", "k8s.1", null)]
    [InlineData("ClusterDomain", "10.0.0.1", "10.0.0.1", null)]
    [InlineData("ClusterDomain", LongLabel, "cluster.local", "use cluster.local instead")]
    [InlineData("ClusterDomain", LongDomain, LongDomain, "domain is too long")]
    public void TLS_names_accepted_by_the_previous_release_are_still_accepted(string field, string written, string? means, string? warning)
    {
        var isDomain = field == nameof(EtcdTls.ClusterDomain);
        var tls = isDomain ? $"clusterDomain: \"{written}\"" : $"subjectAltNames: [\"{written}\"]";
        var text = SpecManifests.Minimal("orders").Replace("clusterDomain: cluster.local", tls, StringComparison.Ordinal);

        var read = SpecManifests.ParseSpec(text).Tls!;

        Assert.Equal(means, isDomain ? read.ClusterDomain : read.SubjectAltNames);
        Assert.Equal(read, JsonSerializer.Deserialize<EtcdTls>($$"""{"{{field}}": "{{written}}"}"""));
        var findings = SpecManifests.Read(text).Findings;
        Assert.Equal(warning is null ? 0 : 1, findings.Length);
        Assert.All(findings, finding => Assert.Contains(warning!, finding.Message, StringComparison.Ordinal));
    }

    /// <summary>This matches robfig/cron, the library that schedules Kubernetes CronJobs.</summary>
    [Theory]
    [InlineData("0 3 1 * 0", "2026-12-27T03:00Z")]
    [InlineData("0 3 25 * 0", "2026-12-25T03:00Z")]
    [InlineData("0 3 */2 * 5", "2026-12-25T03:00Z")]
    [InlineData("0 3 * * 0", "2026-12-27T03:00Z")]
    [InlineData("0 3 1 * *", "2027-01-01T03:00Z")]
    [InlineData("0 3 30 2 1", "2027-02-01T03:00Z")]
    public void Schedule_matches_either_the_day_of_month_or_the_day_of_week(string schedule, string next) =>
        Assert.Equal(
            DateTimeOffset.Parse(next, System.Globalization.CultureInfo.InvariantCulture),
            SpecManifests
                .ParseSpec(SpecManifests.Minimal("orders") + $"  maintenance: {{schedule: \"{schedule}\"}}\n")
                .Maintenance!.GetNextOccurrence(new(2026, 12, 23, 12, 0, 0, TimeSpan.Zero))
        );
}
