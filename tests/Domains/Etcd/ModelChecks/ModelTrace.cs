using System.Collections.Immutable;
using System.Globalization;

namespace GitOpsOperator.Domains.Etcd.Tests.ModelChecks;

/// <summary>
/// A trace through the model. The text format has one line for each turn, which names an actor or an event. <c>ModelChecks/ways</c> holds
/// the traces that the tests replay.
/// </summary>
/// <param name="Ephemeral">Whether the members use ephemeral storage instead of PVCs.</param>
internal sealed record ModelTrace(Scope Scope, bool Ephemeral, ImmutableArray<string> Turns)
{
    private const char Comment = '#';

    /// <summary>Parses the format that <see cref="ToString"/> writes. Empty lines and lines that start with # are ignored.</summary>
    public static ModelTrace Parse(string text)
    {
        var lines = text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Where(line => line[0] != Comment)
            .ToArray();
        var first = lines[0].Split(' ').Select(word => word.Split('=')).ToDictionary(pair => pair[0], pair => pair[1]);
        return new(
            new(Number("members"), Number("versions"), bool.Parse(first["resizing"]), Number("faults"), Number("first"), Number("foreign")),
            bool.Parse(first["ephemeral"]),
            [.. lines.Skip(1)]
        );

        int Number(string name) => int.Parse(first[name], CultureInfo.InvariantCulture);
    }

    public override string ToString() =>
        $"members={Scope.Largest} versions={Scope.Versions} resizing={Scope.Resizing} faults={Scope.Faults} first={Scope.First} "
        + $"foreign={Scope.Foreign} ephemeral={Ephemeral}\n{string.Join('\n', Turns)}\n";
}
