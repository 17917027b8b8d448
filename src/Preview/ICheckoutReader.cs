using System.CommandLine;
using GitOpsOperator.Specs.Checkouts;

namespace GitOpsOperator.Preview;

/// <summary>The settings of one run of <c>preview</c>.</summary>
/// <param name="IsOffline">True if the readers must only validate, and send no request.</param>
/// <param name="ChangesRoutes">The result of the route reader, which runs before the rule reader.</param>
public sealed record PreviewRun(
    ParseResult Parsed,
    bool IsOffline,
    TimeSpan RequestTimeout,
    IgnoreList Ignored,
    bool ChangesRoutes = false
);

/// <summary>Reads rules or routes for the <c>preview</c> command. Each instance belongs to one run of the command.</summary>
public interface ICheckoutReader<TChange> : IDisposable
{
    IEnumerable<Option> Options { get; }

    Task<(TChange Change, CheckoutReport Report)> ReadAsync(RenderedChange checkout, PreviewRun run, CancellationToken cancellationToken);
}

public interface ICheckoutRuleReader : ICheckoutReader<RuleChange>
{
    /// <summary>Omits the monitors and routes of environments that the server does not belong to. It must precede all reads.</summary>
    Task<(RenderedChange Checkout, CheckoutReport Report)> SelectEnvironmentAsync(
        RenderedChange checkout,
        PreviewRun run,
        CancellationToken cancellationToken
    );
}
