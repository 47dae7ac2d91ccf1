using System.Runtime.Versioning;

// The tests send signals to processes, and use network namespaces and mounts.
[assembly: SupportedOSPlatform("linux")]
