[assembly: AssemblyFixture(typeof(OperatorRights))]
[assembly: Tier(Tier.Long)]
