using System.Runtime.Versioning;

[assembly: SupportedOSPlatform("linux")]

// Git runs as a child process for HTTP and SSH, so almost every test in this project starts a process.
[assembly: Tier(Tier.Test)]
