using System.CommandLine.Parsing;

namespace GitOpsOperator.Cli.Parsing;

/// <summary>Declares a command's arguments, options and action. The help lists the options in the order in which they are added.</summary>
internal static class CommandBuilder
{
    public static Argument<T> AddArgument<T>(this Command command, string name, string description, bool isOptional = false)
    {
        var arity = isOptional ? ArgumentArity.ZeroOrOne : ArgumentArity.ExactlyOne;
        var argument = new Argument<T>(name) { Description = description, Arity = arity };
        command.Arguments.Add(argument);
        return argument;
    }

    public static Option<T> AddOption<T>(this Command command, string name, string description, params string[] aliases) =>
        command.AddOption(new Option<T>(name, aliases) { Description = description });

    public static T AddOption<T>(this Command command, T option)
        where T : Option
    {
        command.Options.Add(option);
        return option;
    }

    public static Option<T> WithDefault<T>(this Option<T> option, Func<T> getDefaultValue)
    {
        option.DefaultValueFactory = _ => getDefaultValue();
        return option;
    }

    /// <param name="describeError">Describes an invalid value and the fix.</param>
    public static Option<T> RequireValidValue<T>(this Option<T> option, Func<T, bool> isValid, Func<T, string> describeError)
    {
        option.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<T>() is { } value && !isValid(value))
            {
                result.AddError($"{option.Name}: {describeError(value)}");
            }
        });
        return option;
    }

    /// <summary>Returns whether the combination of arguments and options that the user set is invalid.</summary>
    public delegate bool CombinationPredicate(Func<Symbol, bool> isSet);

    public static void RejectCombination(this Command command, CombinationPredicate isInvalid, string error) =>
        command.Validators.Add(result =>
        {
            if (isInvalid(symbol => IsSetByUser(symbol, result)))
            {
                result.AddError(error);
            }
        });

    private static bool IsSetByUser(Symbol symbol, SymbolResult result) =>
        symbol is Option<bool> flag ? result.GetValue(flag) : result.GetResult(symbol.Name)?.Tokens.Count > 0;

    /// <summary>Sets the command's action. The verdict of the action determines the exit code.</summary>
    public static Command WithAction(this OperatorCommand command, Func<ParseResult, Terminal, CancellationToken, Task<Verdict>> run)
    {
        command.SetAction(async (parsed, terminal, cancellationToken) => ExitCodes.From(await run(parsed, terminal, cancellationToken)));
        return command;
    }

    /// <summary>Sets an action that prints a file that is part of the program, such as a template. The text is not filtered.</summary>
    public static Command WithPrintAction(this OperatorCommand command, Func<ParseResult, string> render) =>
        command.WithAction(
            async (parsed, _, cancellationToken) =>
            {
                await parsed.InvocationConfiguration.Output.WriteAsync(render(parsed).AsMemory(), cancellationToken);
                return Verdict.Done;
            }
        );
}
