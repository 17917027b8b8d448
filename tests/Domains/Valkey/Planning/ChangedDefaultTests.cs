using static GitOpsOperator.Domains.Valkey.Tests.ValkeyTestStates;

namespace GitOpsOperator.Domains.Valkey.Tests.Planning;

/// <summary>Covers a record whose release had no default for <c>active-expire-effort</c>.</summary>
public sealed class ChangedDefaultTests
{
    [Theory]
    [InlineData("mode: report", "config: {timeout: 0}", false)]
    [InlineData("suspend: true", "config: {timeout: 0}", false)]
    [InlineData("mode: correct", "config: {timeout: 0}", true)]
    [InlineData("mode: report", "config: {timeout: 60}", true)]
    public void New_default_alone_changes_only_a_cluster_whose_drift_is_corrected(string field, string config, bool isChange)
    {
        var record = Desire(field, "config: {active-expire-effort: 1}").CreateRecord();

        var desired = Desire(field, config).KeepRecordedDefaults(record);

        Assert.Equal(isChange, desired.Spec != record.Spec);
    }
}
