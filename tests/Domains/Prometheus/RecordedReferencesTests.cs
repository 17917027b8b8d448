using GitOpsOperator.Reconcile.Objects.References;

namespace GitOpsOperator.Domains.Prometheus.Tests;

public sealed class RecordedReferencesTests
{
    [Theory]
    [InlineData(true, "a", "a", "a")]
    [InlineData(false, "a", "a", "b")]
    [InlineData(false, "a", "b", "b")]
    [InlineData(false, "a", "a", null)]
    [InlineData(false, null, null, null)]
    public async Task Rendering_is_current_only_if_a_Secret_has_kept_its_value(bool expected, string? first, string? second, string? later)
    {
        var token = TestContext.Current.CancellationToken;
        var references = new RecordedReferences(new ChangingSecret(new([first, second, later])));
        await references.ReadAsync(new(IsSecret: true, "shop", "login"), token);
        await references.ReadAsync(new(IsSecret: true, "shop", "login"), token);

        Assert.Equal(expected, await references.AreUnchangedAsync(token));
    }

    private sealed class ChangingSecret(Queue<string?> values) : IReferencedObjects
    {
        public Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject reference, CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyDictionary<string, string>?>(
                values.Dequeue() is { } value ? new Dictionary<string, string> { ["password"] = value } : null
            );
    }
}
