[assembly: AssemblyFixture(typeof(OperatorPermissionAudit))]
[assembly: RunFolderCleanup]
[assembly: Tier(Tier.Long)]
