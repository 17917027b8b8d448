using GitOpsOperator.Reconcile.Members.Settings;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Reconcile.Members.Hibernation;

/// <summary>Reads <c>spec.hibernate</c>.</summary>
public static class HibernateField
{
    public static readonly Rule Rule = new("hibernate", "Only a cluster with persistent storage can hibernate.");

    public static bool Read(SpecSection spec, MemberStorage? storage)
    {
        var hibernate = spec["hibernate"].Boolean ?? false;
        if (hibernate && storage is MemberStorage.Ephemeral)
        {
            spec.AddError("hibernate", "cannot hibernate a cluster with ephemeral storage, because all data would be lost", Rule);
        }

        return hibernate;
    }
}
