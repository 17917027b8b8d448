using System.Collections.Concurrent;
using System.Net;
using GitOpsOperator.Operator.Configuration;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Operator.Commands.Checking;

/// <summary>Asks the API server for each right that the roles of deploy/ give, whether an account has it.</summary>
/// <param name="home">Namespace and name of the operator's Lease.</param>
/// <param name="account">As <c>NAMESPACE/NAME</c>; null for whoever asks.</param>
internal sealed class RightsCheck(
    IKubernetes client,
    OperatorConfiguration configuration,
    (string Namespace, string Name) home,
    string? account
)
{
    private const string Check = "rights";
    private const int AtOnce = 8;

    /// <summary>
    /// Returns whether the operator works without a right: those outside namespaces, and those for the objects that show clusters.
    /// </summary>
    private static bool IsOptional(V1ResourceAttributes right) =>
        right is { Resource: "nodes" or "namespaces" } or { Group: "gitops-operator.dev" };

    private string Who => account is null ? "this account" : $"the service account {account}";

    public async Task<IReadOnlyList<CheckResult>> RunAsync(CancellationToken cancellationToken)
    {
        var files = configuration
            .Modules.Where(module => module.IsEnabled)
            .SelectMany(module =>
                module.Options is { } options ? options.FurtherRoles().Prepend($"deploy/{options.Section}/rbac.yaml") : []
            )
            .Prepend("deploy/rbac.yaml")
            .Where(file => typeof(RightsCheck).Assembly.GetManifestResourceInfo(file) is not null)
            .ToList();
        var denied = new ConcurrentBag<(string File, V1ResourceAttributes Right)>();
        var asked = files.SelectMany(file => RightsIn(file).Select(right => (File: file, Right: right))).ToList();
        try
        {
            await Parallel.ForEachAsync(
                asked,
                new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken },
                async (one, token) =>
                {
                    if (!await IsAllowedAsync(one.Right, token))
                    {
                        denied.Add(one);
                    }
                }
            );
        }
        catch (HttpOperationException e) when (e.Response.StatusCode is HttpStatusCode.Forbidden or HttpStatusCode.NotFound)
        {
            return
            [
                CheckResult.Warning(
                    Check,
                    $"the API server does not say what {Who} may do ({(int)e.Response.StatusCode})",
                    "Ask as somebody who may, or compare its roles with deploy/rbac.yaml"
                ),
            ];
        }

        return denied.IsEmpty
            ? [CheckResult.Ok(Check, $"{Who} has all {asked.Count} of {string.Join(" and ", files)}")]
            :
            [
                .. denied
                    .GroupBy(one => (one.File, one.Right.Group, Resource: ResourceOf(one.Right), one.Right.NamespaceProperty))
                    .OrderBy(group => group.Key)
                    .Select(group => new CheckResult(
                        IsOptional(group.First().Right) ? CheckSeverity.Warning : CheckSeverity.Error,
                        Check,
                        $"{Who} may not {string.Join(", ", group.Select(one => one.Right.Verb).Order(StringComparer.Ordinal))} "
                            + $"{group.Key.Resource}{(group.Key.Group.Length > 0 ? $".{group.Key.Group}" : "")} "
                            + (group.Key.NamespaceProperty is { } space ? $"in {space}" : "in all namespaces"),
                        RemedyFor(group.Key.File, group.Key.NamespaceProperty)
                    )),
            ];
    }

    /// <summary>An operator that is kept to namespaces is given the rules of a file in each of them.</summary>
    private string RemedyFor(string file, string? @namespace)
    {
        var remedy = $"Apply {file}, which says what for";
        if (@namespace is null || !configuration.Namespaces.Contains(@namespace))
        {
            return remedy;
        }

        var part = file.Split('/') is [_, var folder, _] ? $"-{folder}" : "";
        return $"{remedy}, and deploy/namespaced/access{part}.yaml in {@namespace}";
    }

    private static string ResourceOf(V1ResourceAttributes right) =>
        string.IsNullOrEmpty(right.Subresource) ? right.Resource : $"{right.Resource}/{right.Subresource}";

    private async Task<bool> IsAllowedAsync(V1ResourceAttributes right, CancellationToken cancellationToken)
    {
        if (account?.Split('/') is not [var @namespace, var name])
        {
            var own = new V1SelfSubjectAccessReview { Spec = new() { ResourceAttributes = right } };
            return (await client.AuthorizationV1.CreateSelfSubjectAccessReviewAsync(own, cancellationToken: cancellationToken))
                .Status
                .Allowed;
        }

        var review = new V1SubjectAccessReview
        {
            Spec = new()
            {
                ResourceAttributes = right,
                User = $"system:serviceaccount:{@namespace}:{name}",
                Groups = ["system:serviceaccounts", $"system:serviceaccounts:{@namespace}", "system:authenticated"],
            },
        };
        return (await client.AuthorizationV1.CreateSubjectAccessReviewAsync(review, cancellationToken: cancellationToken)).Status.Allowed;
    }

    /// <summary>What a file of roles gives: a cluster's role where the operator looks, a namespace's in its own.</summary>
    private IEnumerable<V1ResourceAttributes> RightsIn(string file)
    {
        string?[] all = [null];
        IEnumerable<string?> seen = configuration.Namespaces.Count == 0 ? all : [.. configuration.Namespaces];
        IEnumerable<string?> own = [home.Namespace];
        using var reader = new StreamReader(typeof(RightsCheck).Assembly.GetManifestResourceStream(file)!);
        foreach (var role in KubernetesYaml.LoadAllFromString(reader.ReadToEnd()))
        {
            var (rules, namespaces) = role switch
            {
                V1ClusterRole everywhere => (everywhere.Rules, seen),
                V1Role here => (here.Rules, own),
                _ => ([], []),
            };
            foreach (var right in rules.SelectMany(RightsOf))
            {
                foreach (var @namespace in namespaces.Where(space => space is null || right.Resource is not ("nodes" or "namespaces")))
                {
                    yield return new()
                    {
                        Group = right.Group,
                        Resource = right.Resource,
                        Subresource = right.Subresource,
                        Verb = right.Verb,
                        Name = right.Name,
                        NamespaceProperty = @namespace,
                    };
                }
            }
        }
    }

    private IEnumerable<V1ResourceAttributes> RightsOf(V1PolicyRule rule) =>
        from @group in rule.ApiGroups
        from resource in rule.Resources
        from verb in rule.Verbs
        from name in NamesOf(rule)
        select new V1ResourceAttributes
        {
            Group = @group,
            Resource = resource.Split('/')[0],
            Subresource = resource.Split('/') is [_, var part] ? part : null,
            Verb = verb,

            // The Lease's name ends in the operator's id.
            Name = rule.ApiGroups.Contains("coordination.k8s.io") && name is not null ? home.Name : name,
        };

    /// <summary>Null where the rule is about any object.</summary>
    private static IEnumerable<string?> NamesOf(V1PolicyRule rule)
    {
        string?[] any = [null];
        return rule.ResourceNames is { Count: > 0 } names ? names : any;
    }
}
