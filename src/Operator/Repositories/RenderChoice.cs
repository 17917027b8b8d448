using GitOpsOperator.Operator.Records;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Rendering;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>A change of the render mode that the running clusters have not received yet.</summary>
/// <param name="PreviousMode">The mode in which the clusters were last read, or null if the operator no longer supports it.</param>
internal sealed record RenderSwitch(RenderMode? PreviousMode);

/// <summary>
/// Selects the render mode of one repository from its setting and its record. Another mode reads other files and could create or change
/// clusters, so only an explicit setting replaces the recorded mode.
/// </summary>
internal sealed class RenderChoice(RepositoryScope scope, GitMirror mirror, RepositoryRecords records)
{
    private const string PlainRecord = "plain";
    private const string KustomizeRecord = "kustomize-v2";

    /// <summary>The record of <c>kustomizeV1</c>, which the settings <c>auto</c> and <c>kustomize</c> used to keep in effect.</summary>
    private const string RemovedModeRecord = "kustomize";

    private const string RemovedModeError =
        "cannot apply commits, because the repository was last read in the render mode kustomizeV1, which has been removed. "
        + "The operator keeps repairing the clusters, but applies nothing new. Review the output of \"plan PATH --render kustomizeV2\", "
        + "and then set \"render: kustomizeV2\" for the repository in the operator's configuration";

    private const string PlainModeWarning =
        "the operator keeps the render mode plain, in which it last read the repository. "
        + "Preview a switch with \"plan PATH --render kustomize\". Then set \"render: kustomize\" for the repository in the "
        + "operator's configuration, or set \"render: plain\" to keep the current mode";

    private bool _isDecided;
    private bool _isPlainKept;

    /// <summary>Null if the clusters already use the configured mode.</summary>
    public RenderSwitch? PendingSwitch { get; private set; }

    private string RecordKey => $"{scope.Name}.render";

    private string CurrentRecord => mirror.Mode == RenderMode.Plain ? PlainRecord : KustomizeRecord;

    /// <summary>Selects the render mode for the repository. Only the first successful call has an effect.</summary>
    /// <exception cref="IOException">The API server does not respond, or the user must set <c>render</c> first.</exception>
    public async Task SelectModeAsync(CancellationToken cancellationToken)
    {
        if (_isDecided || mirror.Renderer is null)
        {
            return;
        }

        var record = await records.ReadAsync(RecordKey, cancellationToken);
        if (record == RemovedModeRecord && mirror.Mode is RenderMode.Auto or RenderMode.Kustomize)
        {
            throw new IOException(RemovedModeError);
        }

        _isPlainKept = record == PlainRecord && mirror.Mode == RenderMode.Auto;
        mirror.Mode = _isPlainKept || mirror.Mode == RenderMode.Plain ? RenderMode.Plain : RenderMode.KustomizeV2;
        PendingSwitch = record switch
        {
            _ when record == CurrentRecord => null,
            PlainRecord => new(RenderMode.Plain),
            KustomizeRecord => new(RenderMode.KustomizeV2),
            RemovedModeRecord => new(PreviousMode: null),
            _ => null,
        };
        _isDecided = true;
    }

    /// <summary>
    /// Stores the current render mode in the repository records ConfigMap. If the mode has changed, call this method only after a revision
    /// was applied in the new mode.
    /// </summary>
    /// <exception cref="IOException">The API server does not respond.</exception>
    public async Task StoreModeAsync(CancellationToken cancellationToken)
    {
        if (_isDecided && await records.WriteOptionalAsync(RecordKey, CurrentRecord, cancellationToken))
        {
            PendingSwitch = null;
        }
    }

    public IEnumerable<Finding> ListWarnings()
    {
        if (_isPlainKept)
        {
            var location = new SourceLocation(mirror.Options.Path.Length == 0 ? "." : mirror.Options.Path, Line: 1, Column: 1);
            yield return new(FindingSeverity.Warning, location, Field: "", PlainModeWarning, RepositoryValidationRules.PlainReadingKept.Id);
        }
    }
}
