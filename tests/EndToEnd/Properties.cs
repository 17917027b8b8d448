[assembly: AssemblyFixture(typeof(OperatorRights))]
[assembly: RunFolderCleanup]
[assembly: Tier(Tier.Long)]
