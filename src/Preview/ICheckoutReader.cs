using System.CommandLine;
using GitOpsOperator.Specs.Checkouts;

namespace GitOpsOperator.Preview;

/// <summary>Reads rules or routes for the <c>preview</c> command. Each instance belongs to one run of the command.</summary>
public interface ICheckoutReader<TChange> : IDisposable
{
    IEnumerable<Option> Options { get; }

    Task<(TChange Change, CheckoutReport Report)> ReadAsync(
        RenderedChange checkout,
        ParseResult parsed,
        CancellationToken cancellationToken
    );
}

public interface ICheckoutRuleReader : ICheckoutReader<RuleChange>
{
    /// <summary>Omits the monitors and routes of environments that the server does not belong to. It must precede all reads.</summary>
    Task<(RenderedChange Checkout, CheckoutReport Report)> SelectEnvironmentAsync(
        RenderedChange checkout,
        ParseResult parsed,
        CancellationToken cancellationToken
    );
}
