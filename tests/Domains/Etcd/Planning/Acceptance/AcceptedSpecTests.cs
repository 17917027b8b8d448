using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Acceptance;

/// <summary>During a change, the accepted spec must match the Git blob that the record references, even if the record was edited.</summary>
public sealed class AcceptedSpecTests
{
    private static readonly EtcdDesired Four = EtcdTestStates.Desired(4);

    private static readonly EtcdLive Adding = EtcdTestStates.Until(Four, EtcdTestStates.Running(3), live =>
        live.Record!.Intent is EtcdIntent.Add
    );

    [Fact]
    public void Image_edited_into_the_record_is_reverted_before_any_member_starts()
    {
        var written = Written(EtcdTestStates.Next(Four, Edited(Adding)));

        Assert.Equal("accepted-edited", EtcdPlanner.Decide(Four, Edited(Adding), EtcdTestStates.Hashes).Rule);
        Assert.Equal(Adding.Record, written.Record);
        Assert.IsType<EtcdStep.AddLearner>(Assert.IsType<Decision<EtcdStep>.Act>(EtcdTestStates.Next(Four, Adding)).Step);
    }

    [Fact]
    public void Edited_record_is_checked_against_specs_remembered_from_earlier_commits()
    {
        var five = EtcdTestStates.Desired(5).WithEarlierVersionsFrom(Four);

        Assert.Equal(Adding.Record, Written(EtcdTestStates.Next(five, Edited(Adding))).Record);
        Assert.Equal(Four.Spec, EtcdTestStates.Desired(5).WithEarlierVersionsFrom(five).FindSpec(Four.Source.BlobId));
        Assert.Null(EtcdTestStates.Desired(5).FindSpec(Four.Source.BlobId));
        Assert.Equal(
            8,
            Enumerable.Range(1, 20).Aggregate(Four, (before, n) => Blob(n).WithEarlierVersionsFrom(before)).EarlierVersions.Length
        );
    }

    /// <summary>
    /// If the manifest in Git is unreadable, the spec is loaded from the record. That spec cannot be used to verify the same record.
    /// </summary>
    [Fact]
    public void Spec_loaded_from_the_record_is_not_trusted_as_a_reference()
    {
        var kept = Four with { IsFromGit = false, Source = Edited(Adding).Record!.Accepted! };

        Assert.Null(kept.FindSpec(kept.Source.BlobId));
        Assert.Empty(EtcdTestStates.Desired(5).WithEarlierVersionsFrom(kept).EarlierVersions);
    }

    private static EtcdDesired Blob(int number) => Four with { Source = Four.Source with { BlobId = $"{number}" } };

    private static EtcdLive Edited(EtcdLive live) =>
        live with
        {
            Record = live.Record! with
            {
                Accepted = live.Record.Accepted! with
                {
                    Spec = live.Record.Accepted.Spec with { ImageRepository = "elsewhere.example/etcd" },
                },
            },
        };

    private static EtcdStep.WriteRecord Written(Decision<EtcdStep> decision) =>
        Assert.IsType<EtcdStep.WriteRecord>(Assert.IsType<Decision<EtcdStep>.Act>(decision).Step);
}
