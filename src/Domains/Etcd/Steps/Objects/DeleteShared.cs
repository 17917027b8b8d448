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

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            if (DeletesPeerObjects)
            {
                await DeletePeerObjectsAsync(execution, cancellationToken);
            }
            else
            {
                await DeleteClientServiceAndBudgetAsync(execution, cancellationToken);
            }

            return Done;
        }

        private static async Task DeleteClientServiceAndBudgetAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            var objects = execution.Objects;
            var clientServiceKey = execution.GetKey(execution.Names.ClientService);
            await objects.DeleteAsync(objects.Kinds.Services, clientServiceKey, execution.Owner, uid: null, cancellationToken);
            if (execution.Live.ServesDisruptionBudgets)
            {
                var budgetKey = execution.GetKey(execution.Names.DisruptionBudget);
                await objects.DeleteAsync(objects.Kinds.DisruptionBudgets, budgetKey, execution.Owner, uid: null, cancellationToken);
            }
        }

        private static async Task DeletePeerObjectsAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            var objects = execution.Objects;
            if (execution.Live.NetworkPolicy is not null)
            {
                var policyKey = execution.GetKey(execution.Names.NetworkPolicy);
                await objects.DeleteAsync(objects.Kinds.NetworkPolicies, policyKey, execution.Owner, uid: null, cancellationToken);
            }

            await DeleteCertificatesAsync(execution, cancellationToken);

            // Delete the peer Service last, because the planner repeats this step for as long as that Service exists.
            var peerServiceKey = execution.GetKey(execution.Names.PeerService);
            await objects.DeleteAsync(objects.Kinds.Services, peerServiceKey, execution.Owner, uid: null, cancellationToken);
        }

        /// <summary>
        /// Deletes the certificate Secrets. This method runs after the last member is deleted, when the private keys are no longer needed.
        /// </summary>
        private static async Task DeleteCertificatesAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            // A release that is installed again must still accept the certificates that its applications have loaded.
            var mayResume = execution is { Accepted.Repository: AppliedSource.Url, Live.Record.Deleted.Volumes.Count: 0 };
            if (mayResume || execution.Live.Certificates is not { } certificates)
            {
                return;
            }

            var objects = execution.Objects;
            var names = execution.Names;
            string[] secretNames =
            [
                .. certificates.Members.Keys.Select(names.GetMemberSecretName),
                .. certificates.Users.Keys.Select(names.GetUserSecretName),
                names.ClientCertificate,
                names.OperatorCertificate,
                names.Authority,
            ];
            foreach (var secretName in secretNames)
            {
                await objects.DeleteAsync(
                    objects.Kinds.Secrets,
                    execution.GetKey(secretName),
                    execution.Owner,
                    uid: null,
                    cancellationToken
                );
            }
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model)
        {
            if (!DeletesPeerObjects)
            {
                return live with { Shared = live.Shared with { ClientServiceHash = null, DisruptionBudgetHash = null } };
            }

            return live with
            {
                NetworkPolicy = live.NetworkPolicy is null ? null : new(null),
                Certificates = live.Certificates is null ? null : new(),
                Shared = live.Shared with { PeerServiceHash = null },
            };
        }
    }
}
