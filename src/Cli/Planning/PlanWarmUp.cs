using System.Security.Cryptography.X509Certificates;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Plans.Text;

namespace GitOpsOperator.Cli.Planning;

/// <summary>
/// Runs the slowest one-time initializations of a plan on another CPU, in the order in which the plan needs them. The command does not wait
/// for the result, because the plan repeats any initialization that has failed, and reports the error.
/// </summary>
internal static class PlanWarmUp
{
    public static Task RunAsync(ModuleFactory modules) =>
        Task.Run(() =>
        {
            LoadSystemAuthorities();
            KubernetesJson.Deserialize<V1PodList>("{}");
            KubernetesJson.Deserialize<V1StatefulSetList>("{}");
            KubernetesJson.Deserialize<V1ServiceList>("{}");
            foreach (var module in modules())
            {
                module.PrepareSerializers();
            }

            KubernetesJson.Deserialize<V1Node>("{}");
            PlanJson.Render(PlanForecast.CreateEmpty(new("", "", ""), source: "", commit: "", noun: ""));
        });

    /// <summary>On Linux, .NET parses the system's CAs in the first TLS handshake, even if the client trusts only other CAs.</summary>
    private static void LoadSystemAuthorities()
    {
        using var store = new X509Store(StoreName.Root, StoreLocation.LocalMachine, OpenFlags.ReadOnly);
        _ = store.Certificates;
    }
}
