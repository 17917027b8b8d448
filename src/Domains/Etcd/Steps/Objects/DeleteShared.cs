namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Deletes the Kubernetes objects that all members share, as part of deleting the cluster. The step runs twice. The first run deletes
    /// the client Service and the PodDisruptionBudget. The second run has <c>DeletesPeerObjects</c> set, and deletes the NetworkPolicy, the
    /// certificates and the peer Service.
    /// </summary>
    public sealed record DeleteShared(bool DeletesPeerObjects) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Remove,
                Subject = liveBefore.Cluster.Name,
                Sentence = DeletesPeerObjects
                    ? $"delete Service {GetNames(liveBefore).PeerService}"
                    : $"delete Service {GetNames(liveBefore).ClientService} and the PodDisruptionBudget to stop client traffic",
                ClientImpact = DeletesPeerObjects ? "" : "clients can no longer reach the cluster",
                Risk = DeletesPeerObjects ? RiskClass.None : RiskClass.Outage,
                Undo = "reapply the previous Kubernetes objects",
                IsMinor = DeletesPeerObjects,
                IsDisruptive = false,
            };

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs)
        {
            var (live, names) = (inputs.Live, inputs.Names);
            if (!DeletesPeerObjects)
            {
                Write[] budget = live.ServesDisruptionBudgets
                    ? [new Write.Delete(V1PodDisruptionBudget.KubeKind, names.DisruptionBudget)]
                    : [];
                return [new Write.Delete(V1Service.KubeKind, names.ClientService), .. budget];
            }

            // Delete the peer Service last, because the planner repeats this step for as long as that Service exists.
            Write[] policy = live.NetworkPolicy is null ? [] : [new Write.Delete(V1NetworkPolicy.KubeKind, names.NetworkPolicy)];
            var secrets = ListSecretNames(inputs).Select(name => new Write.Delete(V1Secret.KubeKind, name));
            return [.. policy, .. secrets, new Write.Delete(V1Service.KubeKind, names.PeerService)];
        }

        /// <summary>Lists the certificate Secrets, whose private keys are no longer needed after the last member is deleted.</summary>
        private static string[] ListSecretNames(StepInputs inputs)
        {
            // A release that is installed again must still accept the certificates that its applications have loaded.
            var mayResume = inputs is { Accepted.Repository: AppliedSource.Url, Live.Record.Deleted.Volumes.Count: 0 };
            if (mayResume || inputs.Live.Certificates is not { } certificates)
            {
                return [];
            }

            var names = inputs.Names;
            return
            [
                .. certificates.Members.Keys.Select(names.GetMemberSecretName),
                .. certificates.Users.Keys.Select(names.GetUserSecretName),
                names.ClientCertificate,
                names.OperatorCertificate,
                names.Authority,
            ];
        }
    }
}
