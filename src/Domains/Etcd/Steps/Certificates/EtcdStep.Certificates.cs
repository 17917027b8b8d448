using GitOpsOperator.Domains.Etcd.Steps.Certificates;

namespace GitOpsOperator.Domains.Etcd.Steps;

/// <summary>Lists the writes of the certificate steps, which still send and predict their Secrets themselves.</summary>
public abstract partial record EtcdStep
{
    private static readonly StepOutcome Done = new StepOutcome.Done();

    internal virtual ImmutableArray<Write> ListWrites(StepInputs inputs)
    {
        Write Announce(string name, int? index) => new Write.Announce(new Write.Apply(new StoredSecret(name, index)));
        Write[] source =
            this is IssueCertificate && inputs.Accepted.Spec.Tls?.ExternalSecret is { } name ? [new Write.UseSecret(name)] : [];
        Write[] announcements = this switch
        {
            CreateAuthority => [Announce(inputs.Names.Authority, index: null)],
            IssueCertificate(var holder) => [Announce(holder.GetSecretName(inputs.Names), (holder as CertificateHolder.Member)?.Index)],
            DeleteCertificate(var holder) => [new Write.Announce(new Write.Delete(V1Secret.KubeKind, holder.GetSecretName(inputs.Names)))],
            RotateAuthority or RetireAuthority => [],
            _ => throw new NotSupportedException($"{GetType().Name} does not list its writes"),
        };
        return [.. source, .. announcements, new EtcdWrite.RunCertificateStep(this)];
    }

    internal virtual Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    internal virtual EtcdLive ApplyTo(EtcdLive live, EtcdModel model) => throw new NotSupportedException();

    private sealed record StoredSecret(string Name, int? Index) : EtcdObject
    {
        public override V1Secret Render(StepInputs inputs) => EtcdRendering.RenderSecret(inputs.Accepted, Name, Index);
    }
}
