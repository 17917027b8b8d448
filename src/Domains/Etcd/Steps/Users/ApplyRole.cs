namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Creates or updates an etcd role so that it has exactly the desired permissions.</summary>
    public sealed record ApplyRole(EtcdRole Role) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore)
        {
            var liveRole = liveBefore.Auth?.UsersAndRoles.Roles.FirstOrDefault(role => role.Name == Role.Name);
            var revokedPermissions = liveRole is null
                ? []
                : liveRole.Permissions.Select(FindRevokedPart).OfType<EtcdPermission>().ToArray();
            return new()
            {
                Symbol = liveRole is null ? StepSymbol.Add : StepSymbol.Change,
                Subject = liveBefore.Cluster.Name,
                Sentence = $"grant role {Role.Name} {PermissionText}",
                ClientImpact =
                    revokedPermissions.Length == 0 ? "" : $"users with role {Role.Name} can no longer {Describe(revokedPermissions)}",
                Risk = RiskClass.None,
                Undo = "restore the previous permissions",
                IsMinor = false,
                IsDisruptive = false,
            };
        }

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) => [new EtcdWrite.ApplyRole(Role)];

        /// <summary>Returns null if the new permissions still cover the old one, for example with a shorter prefix.</summary>
        private EtcdPermission? FindRevokedPart(EtcdPermission old)
        {
            var keptTypes = Role.Permissions.Where(permission => permission.Keys.Contains(old.Keys)).Select(permission => permission.Type);
            var losesRead = old.Type != PermissionType.Write && keptTypes.All(type => type == PermissionType.Write);
            var losesWrite = old.Type != PermissionType.Read && keptTypes.All(type => type == PermissionType.Read);
            return (losesRead, losesWrite) switch
            {
                (false, false) => null,
                (true, true) => old,
                _ => old with { Type = losesRead ? PermissionType.Read : PermissionType.Write },
            };
        }

        private string PermissionText => Role.Permissions is [] ? "no permissions" : $"permission to {Describe(Role.Permissions)}";

        private static string Describe(IEnumerable<EtcdPermission> permissions) =>
            string.Join(", ", permissions.Select(permission => $"{DescribeAccess(permission.Type)} {permission.Keys.Display}"));

        private static string DescribeAccess(PermissionType type) =>
            type switch
            {
                PermissionType.Read => "read",
                PermissionType.Write => "write",
                _ => "read and write",
            };
    }
}
