using System.Globalization;

namespace GitOpsOperator.Bench;

/// <summary>The project's performance targets, which form the summary table of a run.</summary>
internal static class Targets
{
    public static readonly Target Memory = new("Memory, 1,000 running clusters", 400, "0", "MiB");
    public static readonly Target IdleCpu = new("Idle CPU, 1,000 running clusters", 100, "0", "millicores");
    public static readonly Target Scaling = new("Cost of 1,000 clusters compared with 100", 10, "0.0", "times");
    public static readonly Target Commit = new("Commit to every first member, compared with `kubectl apply`", 1.2, "0.00", "times");
    public static readonly Target Upgrade = new("Rolling upgrade of five members, compared with `etcdctl`", 2, "0.00", "times");

    private static IEnumerable<Target> Measured =>
        new[] { Memory, IdleCpu, Scaling, Commit, Upgrade }.Where(target => target.Row is not null);

    public static void Print()
    {
        if (Measured.Any())
        {
            Console.WriteLine("\n### Summary\n\n| Measurement | Result | Target | Met |\n|---|--:|--:|---|");
            Console.WriteLine(string.Join('\n', Measured.Select(target => target.Row)));
        }
    }

    internal sealed class Target(string name, double limit, string format, string unit)
    {
        /// <summary>The row of the summary table, or null if the target has not been measured.</summary>
        public string? Row { get; private set; }

        public void Record(double value) =>
            Row = string.Create(
                CultureInfo.InvariantCulture,
                $"| {name} | {value.ToString(format, CultureInfo.InvariantCulture)} {unit} | at most {limit} {unit} | "
                    + $"{(value <= limit ? "yes" : "no")} |"
            );
    }
}
