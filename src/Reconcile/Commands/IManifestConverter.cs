using System.CommandLine;
using GitOpsOperator.Drift.Cache.Api;

namespace GitOpsOperator.Reconcile.Commands;

/// <summary>Handles one kind of input for the <c>convert</c> command. Each instance belongs to one command.</summary>
public interface IManifestConverter
{
    /// <summary>The converter's paragraphs in the help text.</summary>
    string Help { get; }

    /// <summary>The input that the converter accepts, as a noun phrase that can follow "contains no".</summary>
    string ExpectedInput { get; }

    IEnumerable<Option> Options => [];

    /// <returns>The verdict, or null if the request contains nothing for this converter.</returns>
    /// <exception cref="CommandException">The converter recognizes the input but cannot convert it.</exception>
    Task<Verdict?> ConvertAsync(ConversionRequest request, CancellationToken cancellationToken);
}

/// <param name="File">The input, or null if the user specified no file.</param>
/// <param name="Kubeconfig">The value of <c>--kubeconfig</c>, or null if the option is not set.</param>
/// <param name="Context">The value of <c>--context</c>, or null if the option is not set.</param>
public sealed record ConversionRequest(
    SourceFile? File,
    ParseResult Parsed,
    Terminal Terminal,
    ProgramAccess Program,
    string? Kubeconfig,
    string? Context
)
{
    /// <summary>Connects to the API server. The caller disposes of the connection.</summary>
    public ApiConnection Connect() => Program.Connect(Kubeconfig, Context);
}
