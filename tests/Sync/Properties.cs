using System.Runtime.Versioning;

[assembly: SupportedOSPlatform("linux")]

// Git over http and ssh are processes: so is nearly every test here.
[assembly: Tier(Tier.Test)]
