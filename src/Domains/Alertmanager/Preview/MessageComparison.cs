using GitOpsOperator.Preview.Impact;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>
/// Finds the messages that an alert loses, because a template fails, is empty, or yields a value that the service rejects. Alertmanager
/// loads such a template without an error, and renders it only when it sends a notification.
/// </summary>
internal sealed partial class MessageComparison(RoutingTree before, RoutingTree after)
{
    private const string Harm = "would lose a message";
    private const string Advice = "Try amtool template render";
    private const string Empty = "is empty";

    private bool ChangesFiles => before.Renderer.Digest != after.Renderer.Digest;

    public async Task<List<AlertLoss>> FindLossesAsync(SentAlert oldAlert, SentAlert newAlert, CancellationToken cancellationToken)
    {
        var (oldMessages, newMessages) = (before.ListMessages(oldAlert), after.ListMessages(newAlert));
        if (ChangesFiles && newMessages.Count > 0 && await FindFileLossAsync(cancellationToken) is { } fileLoss)
        {
            return [fileLoss];
        }

        var certainReceivers = after.Route(newAlert.Labels).Receivers;
        var losses = new List<AlertLoss>();
        var oldMessagesByDestination = oldMessages.ToLookup(message => message.Integration.Id);
        foreach (var message in newMessages)
        {
            var predecessor = FindPredecessor(message, oldMessagesByDestination);
            foreach (var field in message.Templates.Keys)
            {
                if (await FindProblemAsync(field, predecessor, message, cancellationToken) is { } problem)
                {
                    var receiver = message.Notification.Receiver;
                    var cause = $"the {message.Integration.Type} field \"{field}\" of {receiver.Name} {problem.Text}";
                    var isCertain = problem.IsCertain && certainReceivers.Contains(receiver);
                    losses.Add(new(isCertain ? AlertLossKind.AtRisk : AlertLossKind.Undecided, Harm, cause));
                }
            }
        }

        return losses;
    }

    private async Task<AlertLoss?> FindFileLossAsync(CancellationToken cancellationToken)
    {
        Task<RenderedText> LoadAsync(RoutingTree routes) => routes.Renderer.RenderAsync("{{ 1 }}", "{}", isHtml: false, cancellationToken);

        return await LoadAsync(after) switch
        {
            { Obstacle: { } obstacle } => new(AlertLossKind.Undecided, Harm, $"a template file changes, and {obstacle}"),
            { Error: null } => null,
            _ => new(
                (await LoadAsync(before)).Error is null ? AlertLossKind.AtRisk : AlertLossKind.Undecided,
                Harm,
                $"a template file is invalid. {Advice}"
            ),
        };
    }

    private static SampleMessage? FindPredecessor(SampleMessage message, ILookup<string, SampleMessage> oldMessagesByDestination)
    {
        var candidates = oldMessagesByDestination.Contains(message.Integration.Id)
            ? oldMessagesByDestination[message.Integration.Id]
            : oldMessagesByDestination
                .SelectMany(messages => messages)
                .Where(candidate => candidate.Notification.Receiver.Name == message.Notification.Receiver.Name)
                .Where(candidate => candidate.Integration.Type == message.Integration.Type);
        return candidates.MaxBy(candidate =>
            (
                candidate.Templates.SequenceEqual(message.Templates),
                candidate.Notification.Times.GroupBy == message.Notification.Times.GroupBy
            )
        );
    }

    /// <summary>For a template that is in use already, an uncertain problem counts only if the template reads a changed input.</summary>
    private async Task<Problem?> FindProblemAsync(
        string field,
        SampleMessage? predecessor,
        SampleMessage message,
        CancellationToken cancellationToken
    )
    {
        var (template, oldTemplate) = (message.Templates[field], predecessor?.Templates.GetValueOrDefault(field));
        var callsEditedFile = ChangesFiles && template.Contains("template", StringComparison.Ordinal);
        var isEdited = callsEditedFile || (template != oldTemplate && !before.Uses(message.Integration.Type, field, template));
        var hasAcceptedValues = message.Integration.FindAcceptedValues(field) is not null;
        var oldInputs = predecessor?.Inputs ?? message.Inputs;
        List<TemplateInput> changedInputs =
        [
            .. oldInputs.Except(message.Inputs),
            .. hasAcceptedValues ? message.Inputs.Except(oldInputs) : [],
        ];
        var isUnaffected = !isEdited && template == oldTemplate && changedInputs is [];
        if (isUnaffected || (template is "" && (predecessor is null || message.HasAlternative(field))))
        {
            return null;
        }

        var problem = await CheckAsync(field, message, hasSeriesLabels: false, cancellationToken);
        if (problem is not null || hasAcceptedValues)
        {
            var problemWithLabels = await CheckAsync(field, message, hasSeriesLabels: true, cancellationToken);
            problem = problem == problemWithLabels ? problem : new("depends on a label that only the series can have", IsCertain: false);
        }

        if (problem is { IsCertain: true } && oldTemplate is not null)
        {
            problem = await CheckAsync(field, predecessor!, hasSeriesLabels: true, cancellationToken) switch
            {
                { IsCertain: true, Text: Empty } => problem.Text == Empty ? null : problem,
                { IsCertain: true } => problem with { IsCertain = false },
                _ => problem,
            };
        }

        // Telegram parses a message as HTML or Markdown, and rejects it if the markup is invalid.
        problem ??=
            isEdited && (message.Integration.Type, field) is ("telegram", "message")
                ? new("has markup that only Telegram can check", false)
                : null;
        return isEdited || problem?.IsCertain != false || changedInputs.Exists(input => message.MayDependOn(field, input)) ? problem : null;
    }

    private async Task<Problem?> CheckAsync(string field, SampleMessage message, bool hasSeriesLabels, CancellationToken cancellationToken)
    {
        var result = await message.RenderAsync(field, hasSeriesLabels, cancellationToken);
        if (result.Error is { } error)
        {
            return await DescribeErrorAsync(error, message.Renderer, cancellationToken);
        }

        var acceptedValues = message.Integration.FindAcceptedValues(field);
        return result.Text?.Trim() switch
        {
            null => new($"was not rendered, because {result.Obstacle}", IsCertain: false),
            "" => Integration.IsRequired(field) ? new(Empty, IsCertain: true) : null,
            var text when acceptedValues?.Contains(text) == false => new($"is not one of {string.Join(", ", acceptedValues)}", true),
            _ => null,
        };
    }

    private async Task<Problem> DescribeErrorAsync(string error, TemplateRenderer renderer, CancellationToken cancellationToken)
    {
        var missingName = MissingTemplateRegex().Match(error) is { Success: true } match ? match.Groups["name"].Value : null;
        if (
            missingName is not null
            && !before.Renderer.DefinedNames.Contains(missingName)
            && await renderer.MayDefineAsync(missingName, cancellationToken)
        )
        {
            return new("calls a template that the preview cannot read", IsCertain: false);
        }

        var failure = error switch
        {
            _ when error.Contains("can't evaluate field", StringComparison.Ordinal) => "reads a field that does not exist",
            _ when missingName is not null || error.Contains("not defined", StringComparison.Ordinal) => "calls an undefined name",
            _ => "fails",
        };
        return new($"{failure}. {Advice}", IsCertain: true);
    }

    [GeneratedRegex("""template "(?<name>[^"]*)" not defined|no such template "(?<name>[^"]*)["]""")]
    private static partial Regex MissingTemplateRegex();

    /// <param name="Text">A phrase that follows the field's name. It quotes neither the template nor its output.</param>
    private sealed record Problem(string Text, bool IsCertain);
}
