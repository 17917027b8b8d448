using System.Globalization;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>The commands of a <see cref="ScenarioScript"/> that delete PVCs and check what the operator reports.</summary>
/// <remarks>
/// <para><c>unclaim 0 1</c> deletes the PVCs of running members. <c>unclaim-forced 0 1</c> also removes their finalizers.</para>
/// <para><c>condition Spread False MajorityInOneZone</c> asserts a condition. <c>warned DataAtRisk</c> asserts a warning event.</para>
/// <para>After <c>tools hang</c>, no snapshot pod finishes.</para>
/// <para><c>plan Changes</c> asserts the verdict of a plan, which must then match the outcome.</para>
/// <para><c>no-drift 120</c> asserts for 120 seconds that the status lists no difference, not even a resolved one.</para>
/// </remarks>
internal static class ScenarioStorageCommands
{
    public static void Run(SimulatedScenario day, string verb, string[] words)
    {
        switch (verb)
        {
            case "unclaim" or "unclaim-forced":
                foreach (var index in words.Select(Number))
                {
                    day.Happen($"the PVC of {index} is deleted", () => day.Kubernetes.DeleteClaim(index, isForced: verb != "unclaim"));
                }

                break;
            case "tools":
                day.Kubernetes.AreToolsHung = words[0] == "hang";
                break;
            case "condition":
                var condition = day.Report!.Conditions.FirstOrDefault(candidate => candidate.Type == words[0]);
                Require(condition?.StatusText == words[1] && condition.Reason == words[2], $"{condition}");
                break;
            case "warned":
                Require(day.Report!.History.Count(entry => entry.IsWarning && entry.Reason == words[0]) == 1, "not exactly one event");
                break;
            case "plan":
                day.IsPredictable = true;
                day.NotePlan();
                Require($"{day.LastPlan!.Value.Plan.Verdict}" == words[0], $"{day.LastPlan.Value.Plan.Stop}");
                break;
            case "no-drift":
                for (var round = 0; round < Number(words[0]) && day.Broken is null; round++)
                {
                    day.Advance();
                    Require(
                        day.Report!.Drifts.All(entry => entry.Fact.IsNotChecked),
                        string.Join(", ", day.Report.Drifts.Select(entry => entry.Fact))
                    );
                }

                break;
            default:
                throw new FormatException($"'{verb}' is nothing that can happen in a day");
        }

        void Require(bool holds, string found)
        {
            if (!holds)
            {
                day.Break(verb, $"expected {string.Join(' ', words)}, but found: {found}");
            }
        }
    }

    private static int Number(string text) => int.Parse(text, NumberStyles.None, CultureInfo.InvariantCulture);
}
