using System.CommandLine;
using System.Globalization;
using GitOpsOperator.Operator.Hosting;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>Creates the <c>--timeout</c> option, which accepts a number of seconds or a duration.</summary>
internal static class TimeoutOption
{
    /// <summary>Creates the option for a command that only queries the operator.</summary>
    public static Option<TimeSpan> CreateForQuery() => Create(KubernetesAccess.Timeout, "How long to wait for a response");

    public static Option<TimeSpan> Create(TimeSpan otherwise, string meaning = "How long to wait") =>
        new("--timeout")
        {
            Description = $"{meaning}, in seconds or as a duration such as 90s or 15m",
            DefaultValueFactory = _ => otherwise,
            CustomParser = result =>
            {
                var text = result.Tokens[0].Value;
                var timeout = TimeSpan.Zero;
                if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds))
                {
                    timeout = TimeSpan.FromSeconds(seconds);
                }
                else
                {
                    _ = Duration.TryParse(text, out timeout);
                }

                if (timeout <= TimeSpan.Zero || timeout > TimeSpan.FromDays(1))
                {
                    result.AddError($"--timeout: invalid duration '{text}'. Use a positive value up to one day, such as 90, 90s or 15m");
                }

                return timeout;
            },
        };
}
