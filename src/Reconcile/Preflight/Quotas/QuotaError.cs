using System.Text.RegularExpressions;

namespace GitOpsOperator.Reconcile.Preflight.Quotas;

/// <summary>
/// The figures in the API server's quota error. They cover the exceeded resources of one quota, and need no permission to read it.
/// </summary>
internal sealed partial record QuotaError(V1ResourceQuota Quota, Dictionary<string, decimal> Requested)
{
    public static QuotaError? Parse(string message)
    {
        var match = Pattern().Match(message);
        if (!match.Success)
        {
            return null;
        }

        Dictionary<string, ResourceQuantity> ReadAmounts(string group) =>
            match
                .Groups[group]
                .Value.Split(',')
                .Select(pair => pair.Split('='))
                .ToDictionary(pair => pair[0], pair => new ResourceQuantity(pair[^1]));

        var quota = new V1ResourceQuota
        {
            Metadata = new() { Name = match.Groups["name"].Value },
            Spec = new() { Hard = ReadAmounts("limited") },
            Status = new() { Used = ReadAmounts("used") },
        };
        return new(quota, ReadAmounts("requested").ToDictionary(amount => amount.Key, amount => amount.Value.ToDecimal()));
    }

    [GeneratedRegex(
        @"is forbidden: exceeded quota: (?<name>\S+), requested: (?<requested>\S+), used: (?<used>\S+), limited: (?<limited>\S+)$"
    )]
    private static partial Regex Pattern();
}
