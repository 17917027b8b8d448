using System.Runtime.CompilerServices;

[assembly: InternalsVisibleTo("gitops-operator")]
[assembly: InternalsVisibleTo("GitOpsOperator.Operator.Tests")]
[assembly: InternalsVisibleTo("GitOpsOperator.EndToEnd.Tests")]
[assembly: InternalsVisibleTo("GitOpsOperator.Forge.Tests")]
[assembly: InternalsVisibleTo("GitOpsOperator.Bench")]
